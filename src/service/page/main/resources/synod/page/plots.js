// Plots of throughput and latency over the last two minutes.

import uPlot from './uPlot.esm.js';
import { byId, clock, duration, number, setText } from './dom.js';
import { isSeen } from './seen.js';

const HEIGHT = 150;
const SECONDS = 120;

const total = (events, field) => events.reduce((sum, event) => sum + event[field], 0);

/** The latency in milliseconds at a quantile, over the load events of all nodes; null without requests. */
function percentile(events, share) {
  let rest = share * total(events, 'requests');
  const buckets = events.flatMap((event) => Object.entries(event.requestMicros)).sort((a, b) => a[0] - b[0]);
  const found = buckets.find(([, count]) => (rest -= count) <= 0);
  return found ? 2 ** ((Number(found[0]) + 1) / 4) / 1000 : null;
}

export class Plots {
  constructor(model) {
    this.model = model;
    this.drawn = 0;
  }

  build() {
    const css = getComputedStyle(document.documentElement);
    const ink = css.getPropertyValue('--soft');
    const axis = { stroke: ink, grid: { stroke: css.getPropertyValue('--line'), width: 1 }, ticks: { show: false } };
    const make = (id, series, values) => new uPlot({
      width: byId(id).clientWidth, height: HEIGHT, cursor: { show: false }, legend: { show: false },
      scales: { x: { range: (plot, low, high) => [Math.max(low, high - SECONDS), high] }, y: { range: (plot, low, high) => [0, Math.max(1, high * 1.1)] } },
      axes: [{ ...axis, grid: { show: false }, gap: 10, space: 90, incrs: [1, 2, 5, 10, 15, 30, 60], values: (plot, ticks) => ticks.map((second) => clock(second * 1000)), size: 30 }, { ...axis, size: 56, values: (plot, ticks) => ticks.map((tick) => (tick ? values(tick) : 0)) }],
      series: [{}, ...series],
    }, [[], [], []], byId(id));
    const first = css.getPropertyValue('--accent');
    const second = css.getPropertyValue('--chosen');
    this.rate = make('rate-plot', [{ stroke: first, width: 2, fill: `${first}22` }, { stroke: second, width: 2, dash: [6, 4] }], number);
    // A value without neighbours is drawn as a point.
    const points = { show: true, size: 3 };
    this.latency = make('latency-plot', [{ stroke: first, width: 2, points }, { stroke: second, width: 2, dash: [6, 4], points }], duration);
  }

  /** Creates the plots again, because their colours and widths cannot be changed. */
  rebuild() {
    this.rate?.destroy();
    this.latency?.destroy();
    this.rate = null;
    this.drawn = 0;
  }

  draw() {
    // Some nodes may not have reported the latest second yet.
    const x = [...this.model.load.keys()].sort((a, b) => a - b).slice(0, -1);
    if ((x.at(-1) ?? 0) === this.drawn || !isSeen(byId('rate-plot').closest('.pair'))) {
      return;
    }
    if (!this.rate) {
      this.build();
    }
    this.drawn = x.at(-1) ?? 0;
    const series = (figure, of) => x.map((second) => figure([...this.model.load.get(second).values()], of));
    const [requests, slots, p50, p99] = [series(total, 'requests'), series(total, 'chosen'), series(percentile, 0.5), series(percentile, 0.99)];
    this.rate.setData([x, requests, slots]);
    this.latency.setData([x, p50, p99]);
    setText(byId('requests'), x.length === 0 ? '–' : number(requests.at(-1)));
    setText(byId('slots'), x.length === 0 ? '–' : number(slots.at(-1)));
    setText(byId('median'), p50.at(-1) ? duration(p50.at(-1)) : '–');
    setText(byId('tail'), p99.at(-1) ? duration(p99.at(-1)) : '–');
  }
}
