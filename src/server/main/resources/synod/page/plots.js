// Plots of throughput and latency over the last two minutes.

import uPlot from './uPlot.esm.js';
import { byId, clock, duration, number, setText } from './dom.js';
import { percentile } from './model.js';
import { isSeen } from './seen.js';

const HEIGHT = 170;
const SECONDS = 120;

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
      scales: { x: { range: (plot, low, high) => [high - SECONDS, high] }, y: { range: (plot, low, high) => [0, Math.max(1, high * 1.1)] } },
      axes: [{ ...axis, grid: { show: false }, gap: 10, space: 70, values: (plot, ticks) => ticks.map((second) => clock(second * 1000)), size: 30 }, { ...axis, size: 56, values: (plot, ticks) => ticks.map(values) }],
      series: [{}, ...series],
    }, [[], [], []], byId(id));
    const first = css.getPropertyValue('--accent');
    const second = css.getPropertyValue('--chosen');
    this.rate = make('rate-plot', [{ stroke: first, width: 2 }, { stroke: second, width: 2, dash: [6, 4] }], number);
    // A value without neighbours is drawn as a point.
    const points = { show: true, size: 3 };
    this.latency = make('latency-plot', [{ stroke: first, width: 2, points }, { stroke: second, width: 2, dash: [6, 4], points }], duration);
  }

  /** Creates the plots again, because their colours and widths can't be changed. */
  rebuild() {
    this.rate?.destroy();
    this.latency?.destroy();
    this.rate = null;
    this.drawn = 0;
  }

  draw() {
    // The current second is incomplete.
    const rates = this.model.rates.slice(0, -1);
    const last = rates.at(-1);
    if (!last || last.second === this.drawn || !isSeen(byId('rate-plot').closest('.pair'))) {
      return;
    }
    if (!this.rate) {
      this.build();
    }
    this.drawn = last.second;
    const x = rates.map((each) => each.second);
    const p50 = rates.map((each) => percentile(each.requestMicros, 0.5));
    const p99 = rates.map((each) => percentile(each.requestMicros, 0.99));
    this.rate.setData([x, rates.map((each) => each.requests), rates.map((each) => each.chosen)]);
    this.latency.setData([x, p50, p99]);
    setText(byId('requests'), number(Math.round(last.requests)));
    setText(byId('slots'), number(Math.round(last.chosen)));
    setText(byId('median'), p50.at(-1) === null ? 'idle' : duration(p50.at(-1)));
    setText(byId('tail'), p99.at(-1) === null ? 'idle' : duration(p99.at(-1)));
  }
}
