// The leaders and stopped roles of the last two minutes, as bars and as text.

import { byId, clock, duration, el, list, svg } from './dom.js';
import { isSeen } from './seen.js';

const SPAN = 120000;
const LABEL = 56;
const TRACK = 19;
const BAR = 16;
const LINES = 40;

/** Every lane has room for two simultaneous bars, so that the timeline seldom changes its height. */
const MIN_TRACKS = 2;

/** An upper estimate of a label's width per character, and the space on each side of a label. */
const CHARACTER_PIXELS = 7.5;
const PADDING_PIXELS = 4;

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
    case 'formed': return `${event.node} has started as a member of the cluster`;
    case 'repaired': return event.repair === 'disk_replaced' ? `${event.node} was repaired, and votes again with its new disk` : `${event.node} was added, and votes`;
    default: return event.detail ?? event.kind;
  }
}

/**
 * Distributes bars, ordered by their start, over tracks. Each takes the track that has been free for longest, so that bars do not cover
 * each other, and a label is not mistaken for that of the next bar.
 */
function tracksOf(laneBars) {
  const tracks = Array.from({ length: MIN_TRACKS }, () => []);
  const endOf = (track) => track.at(-1)?.to ?? -Infinity;
  for (const bar of laneBars) {
    const earliest = tracks.reduce((best, track) => (endOf(track) < endOf(best) ? track : best));
    if (endOf(earliest) <= bar.from) {
      earliest.push(bar);
    } else {
      tracks.push([bar]);
    }
  }
  return tracks;
}

/** Draws the bars of a track. A label is inside its bar or else beside it. Without room, it is shortened or omitted; the list of events contains it. */
function drawTrack(track, y, x, width) {
  const boxes = track.map((bar) => {
    const left = Math.min(x(bar.from), width - 3);
    return { bar, left, right: Math.max(left + 3, x(bar.to) - 2) };
  });
  const taken = [...boxes];
  const isFree = (room) => room.left >= LABEL && room.right <= width && taken.every((other) => other.right <= room.left || other.left >= room.right);
  const place = (text, { left, right }) => {
    const label = (at, anchor) => svg('text', { x: at, y: y + 12, 'text-anchor': anchor }, text);
    const size = CHARACTER_PIXELS * text.length + 2 * PADDING_PIXELS;
    if (size <= right - left) {
      return label(left + PADDING_PIXELS, 'start');
    }
    const room = [{ left: right, right: right + size }, { left: left - size, right: left }].find(isFree);
    if (!room) {
      return null;
    }
    taken.push(room);
    return room.left === right ? label(right + PADDING_PIXELS, 'start') : label(left - PADDING_PIXELS, 'end');
  };
  return boxes.reverse().flatMap((box) => {
    const { bar, left, right } = box;
    const rect = svg('rect', { class: bar.kind, x: left, y, width: right - left, height: BAR, rx: 2 }, svg('title', {}, bar.label));
    return [rect, place(bar.label, box) ?? place(bar.node ?? bar.kind, box)].filter(Boolean);
  });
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
    const x = (at) => LABEL + ((Math.max(at, now - SPAN) - now + SPAN) / SPAN) * (width - LABEL);
    const picture = svg('svg', { role: 'img', 'aria-label': 'Leaders and stopped roles, also listed below' });
    const all = this.model.barsOf(this.model.news, now);
    let y = 0;
    for (const lane of lanes) {
      // Old bars are dropped last, so that the others keep their tracks.
      const tracks = tracksOf(all.filter((bar) => bar.lane === lane)).map((track) => track.filter((bar) => bar.to > now - SPAN))
        .filter((track, at) => at < MIN_TRACKS || track.length > 0);
      const top = y + 3;
      y = top + TRACK * tracks.length;
      picture.append(svg('text', { x: 0, y: top + 12 }, lane), svg('line', { class: 'lane', x1: 0, x2: width, y1: y, y2: y }),
        ...tracks.flatMap((track, at) => drawTrack(track, top + at * TRACK, x, width)));
    }
    const height = y + 20;
    picture.setAttribute('viewBox', `0 0 ${width} ${height}`);
    picture.append(svg('text', { class: 'soft', x: LABEL, y: height - 4 }, '2 min ago'),
      svg('text', { class: 'soft', x: width, y: height - 4, 'text-anchor': 'end' }, 'now'));
    byId('timeline').replaceChildren(picture);
  }
}
