// The leaders and stopped roles of the last two minutes, as bars and as text.

import { byId, clock, duration, el, list, svg } from './dom.js';
import { ROLES, ballotOf, isAbove } from './model.js';
import { isSeen } from './seen.js';

const SPAN = 120000;
const LABEL = 56;
const LANE = 34;
const TRACK = 4;
const LINES = 40;

/** Interval at which the timeline moves while nothing happens; a step is hardly visible. */
const STEP_MILLIS = 2000;

/** Describes an event in a sentence without its full stop. */
export function words(event) {
  const { ballot } = event;
  switch (event.kind) {
    case 'prepare': return `${event.node} prepares ballot ${ballot} from slot ${event.fromSlot}`;
    case 'promised': return `${event.node} promises to accept nothing below ballot ${ballot}`;
    case 'rejected': return `${event.node} rejects ballot ${ballot}, because it has promised ${event.promised}`;
    case 'accepted': return `${event.node} accepts the value for slot ${event.slot} at ballot ${ballot}`;
    case 'chosen': return `${event.node} learns that slot ${event.slot} is chosen, by the votes of ${list(event.acceptedBy)}`;
    case 'applied': return `${event.node} applies ${event.upTo ? `slots ${event.slot} to ${event.upTo}` : `slot ${event.slot}`}`;
    case 'elected': return `${event.node} leads at ballot ${ballot}, promised by ${event.promisedBy.join(', ')}`;
    case 'stepped-down': return `${event.node} steps down from ballot ${ballot}: ${event.reason}`;
    case 'leader-missed': return `${event.node} hears from no leader`;
    case 'role-stopped': return `${event.role} of ${event.node} stopped for ${duration(event.downtimeMillis)}`;
    case 'role-failed': return `${event.role} of ${event.node} failed: ${event.reason}`;
    case 'role-failed-permanently': return `${event.role} of ${event.node} failed permanently: ${event.reason}`;
    case 'role-up': return `${event.role} of ${event.node} is up`;
    case 'silent': return `${event.node} has stopped reporting`;
    case 'down': return `${event.node} is unreachable: no reporting node has a connection to it`;
    case 'heard': return `${event.node} is reporting again`;
    case 'space': return event.low ? `the disk of ${event.node} is nearly full` : `the disk of ${event.node} has free space again`;
    case 'quota': return event.at.length ? `${event.node} refuses puts: the quota of ${event.at.join(', ')} is exceeded` : `${event.node} accepts puts again`;
    case 'formed': return `${event.node} joined the cluster`;
    case 'repaired': return event.repair === 'disk_replaced' ? `${event.node} was repaired, and votes again with its new disk` : `${event.node} was added, and votes`;
    default: return event.detail ?? event.kind;
  }
}

/** Returns the states with their time spans: { lane, from, to, label, kind }. */
export function bars(news, now) {
  const all = [];
  const open = new Map();
  const end = (key, at) => {
    if (open.has(key)) {
      open.get(key).to = at;
      open.delete(key);
    }
  };
  const begin = (key, bar) => {
    end(key, bar.from);
    const whole = { ...bar, to: now };
    open.set(key, whole);
    all.push(whole);
  };
  for (const event of news) {
    const role = `${event.node} ${event.role}`;
    if (event.kind === 'elected') {
      const ballot = ballotOf(event.ballot);
      // The loser of an election may collect its promises later than the winner does.
      if (!open.has('leader') || isAbove(ballot, open.get('leader').ballot)) {
        begin('leader', { lane: 'leader', from: event.at, label: `${event.node} at ${event.ballot}`, kind: 'reign', node: event.node, ballot });
      }
    } else if (event.kind === 'stepped-down' && open.get('leader')?.node === event.node) {
      end('leader', event.at);
    } else if (event.kind.startsWith('role-') && event.kind !== 'role-up') {
      begin(role, { lane: event.node, from: event.at, label: `${event.role} down`, kind: event.role });
    } else if (event.kind === 'role-up') {
      end(role, event.at);
    } else if (event.kind === 'silent') {
      begin(`${event.node} contact`, { lane: event.node, from: event.at, label: 'no report', kind: 'silent' });
    } else if (event.kind === 'down') {
      begin(`${event.node} contact`, { lane: event.node, from: event.at, label: 'unreachable', kind: 'unreachable' });
    } else if (event.kind === 'heard') {
      end(`${event.node} contact`, event.at);
    }
  }
  return all;
}

export class Timeline {
  constructor(model) {
    this.model = model;
    this.newest = null;
    this.drawnAt = 0;
    this.windowWidth = 0;
  }

  draw() {
    const newest = this.model.news.at(-1);
    const isNew = newest !== this.newest;
    if (isNew) {
      this.newest = newest;
      this.drawList();
    }
    const now = this.model.now();
    if ((isNew || this.windowWidth !== innerWidth || Math.abs(now - this.drawnAt) >= STEP_MILLIS) && isSeen(byId('timeline')) && byId('timeline').clientWidth > 0) {
      this.drawnAt = now;
      this.windowWidth = innerWidth;
      this.drawPicture(now);
    }
  }

  drawList() {
    byId('news').replaceChildren(...this.model.news.slice(-LINES).reverse().map((event) =>
      el('li', {}, el('time', { datetime: new Date(event.at).toISOString() }, clock(event.at)), words(event))));
  }

  drawPicture(now) {
    const lanes = ['leader', ...this.model.config.nodes.map((node) => node.name)];
    const width = byId('timeline').clientWidth;
    const height = lanes.length * LANE + 20;
    const x = (at) => LABEL + ((Math.max(at, now - SPAN) - now + SPAN) / SPAN) * (width - LABEL);
    const picture = svg('svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': 'Leaders and stopped roles, also listed below' });
    lanes.forEach((lane, row) => picture.append(
      svg('text', { x: 0, y: row * LANE + 14 }, lane),
      svg('line', { class: 'lane', x1: LABEL, x2: width, y1: (row + 1) * LANE, y2: (row + 1) * LANE })));
    const labelled = new Map();
    for (const bar of bars(this.model.news, now).filter((each) => each.to > now - SPAN && lanes.includes(each.lane)).reverse()) {
      const y = lanes.indexOf(bar.lane) * LANE;
      // Each role has its own track, so that simultaneous failures do not cover each other.
      const top = y + 17 + TRACK * Math.max(0, ROLES.indexOf(bar.kind));
      picture.append(svg('rect', { class: bar.kind, x: x(bar.from), y: top, width: Math.max(3, x(bar.to) - x(bar.from) - 2), height: TRACK }, svg('title', {}, bar.label)));
      const left = Math.min(x(bar.from) + 2, width - 8 * bar.label.length);
      // A label that would cover a later one is omitted; the list below contains it.
      if (left + 8 * bar.label.length <= (labelled.get(bar.lane) ?? Infinity)) {
        labelled.set(bar.lane, left);
        picture.append(svg('text', { x: left, y: y + 14 }, bar.label));
      }
    }
    picture.append(svg('text', { class: 'soft', x: LABEL, y: height - 4 }, '2 min ago'),
      svg('text', { class: 'soft', x: width, y: height - 4, 'text-anchor': 'end' }, 'now'));
    byId('timeline').replaceChildren(picture);
  }
}
