// The table of what fills the store, by prefix. The node scans every key with the prefix, so the table is read only when the user asks for it.

import { retryTime } from './api.js';
import { endOf, escaped, percentEncoded } from './bytes.js';
import { byId, bytes, el, number, setHidden, setText } from './dom.js';
import { isSeen } from './seen.js';

const ROWS = 50;
const SCAN_MILLIS = 60000;

const sum = (size) => size.bytes + size.historyBytes;

/** @param {{ from: string, to: string }} range */
const isPrefix = ({ from, to }) => to === endOf(from);

/** @param {{ from: string }[]} uncounted the readable ranges that the node cannot count, because they are no prefixes */
function describePermitted(uncounted) {
  const starts = uncounted.map(({ from }) => escaped(from)).join(', ');
  return `The prefixes that you may read${starts && `. Your other keys are not counted: the ranges that begin at ${starts}`}`;
}

function row(name, size, total) {
  const share = sum(size) / Math.max(1, sum(total));
  const cells = [number(size.keys), bytes(size.bytes), number(size.oldVersions), bytes(size.historyBytes)];
  return el('tr', {}, el('td', {}, name), ...cells.map((text) => el('td', {}, text)),
    el('td', {}, el('meter', { value: share, 'aria-hidden': 'true' }), `${Math.round(100 * share)}%`));
}

export class Usage {
  constructor(api, session) {
    this.api = api;
    this.session = session;
    /** The prefixes that the user has opened, as bytes; the last one is shown. */
    this.path = [''];
    this.wasSeen = false;
    this.retryAt = Infinity;
    byId('usage-up').addEventListener('click', () => this.open(this.path.slice(0, -1)));
    byId('usage-refresh').addEventListener('click', () => this.open(this.path));
  }

  /** Reads the table when its view is opened, and after a failure. */
  refresh() {
    const seen = isSeen(byId('usage').closest('[data-views]'));
    if (seen && (!this.wasSeen || Date.now() >= this.retryAt)) {
      this.open(this.path);
    }
    this.wasSeen = seen;
  }

  async open(path) {
    this.retryAt = Infinity;
    this.reading?.abort();
    this.reading = new AbortController();
    const { signal } = this.reading;
    const prefix = path.at(-1);
    const startedAt = Date.now();
    setText(byId('usage-note'), 'Counting…');
    try {
      const isOfCaller = prefix === '' && !this.session.readsAll();
      const usage = await (isOfCaller ? this.readPermitted(signal) : this.read(prefix, signal));
      const { groups, otherGroups, others, total } = usage;
      this.path = path;
      byId('usage').tBodies[0].replaceChildren(
        ...groups.map((group) => row(this.name(group), group.size, total)),
        ...(otherGroups > 0 ? [row(`${number(otherGroups)} more`, others, total)] : []));
      const uncounted = isOfCaller ? this.session.caller.readable.filter((range) => !isPrefix(range)) : [];
      byId('usage').tFoot.replaceChildren(...(uncounted.length > 0 ? [] : [row('Total', total, total)]));
      setHidden(byId('usage-up'), path.length === 1);
      setText(byId('usage-note'), isOfCaller ? describePermitted(uncounted) : `${escaped(prefix) || 'All keys'} at revision ${number(usage.revision)}`);
    } catch (error) {
      if (!signal.aborted) {
        setText(byId('usage-note'), `Cannot read the usage: ${error.message}`);
        // A scan that has timed out is too expensive to repeat unasked.
        this.retryAt = error.status === 504 || Date.now() - startedAt >= SCAN_MILLIS ? Infinity : retryTime(error);
      }
    }
  }

  read(prefix, signal) {
    return this.api.json('GET', `/v1/usage?consistency=stale&limit=${ROWS}&prefix=${percentEncoded(prefix)}`, undefined, { signal, millis: SCAN_MILLIS });
  }

  /** Makes a group of each prefix that the caller may read. */
  async readPermitted(signal) {
    const usage = { groups: [], otherGroups: 0, total: { keys: 0, bytes: 0, oldVersions: 0, historyBytes: 0 } };
    for (const { from } of this.session.caller.readable.filter(isPrefix)) {
      const { total } = await this.read(from, signal);
      usage.groups.push({ name64: btoa(from), folder: true, size: total });
      Object.keys(usage.total).forEach((field) => { usage.total[field] += total[field]; });
    }
    return usage;
  }

  /** The name of a single key, or a button that opens a folder. */
  name({ name64, folder }) {
    const whole = this.path.at(-1) + atob(name64);
    return folder ? el('button', { type: 'button', click: () => this.open([...this.path, whole]) }, escaped(whole)) : escaped(whole);
  }
}
