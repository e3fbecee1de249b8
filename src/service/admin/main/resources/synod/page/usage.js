// The table of what fills the store, by prefix. The node scans every key with the prefix, so the table is read only when the user asks for it.

import { encoded, fromBase64, retryTime } from './api.js';
import { byId, bytes, el, number, setHidden, setText } from './dom.js';
import { shown } from './keys.js';
import { isSeen } from './seen.js';

const ROWS = 50;
const SCAN_MILLIS = 60000;

const sum = (size) => size.bytes + size.historyBytes;

function row(name, size, total) {
  const share = sum(size) / Math.max(1, sum(total));
  const cells = [number(size.keys), bytes(size.bytes), number(size.oldVersions), bytes(size.historyBytes)];
  return el('tr', {}, el('td', {}, name), ...cells.map((text) => el('td', {}, text)),
    el('td', {}, el('meter', { value: share, 'aria-hidden': 'true' }), `${Math.round(100 * share)}%`));
}

export class Usage {
  constructor(api) {
    this.api = api;
    /** The prefixes that the user has opened, as bytes; the last one is shown. */
    this.path = [new Uint8Array()];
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
      const usage = await this.api.json('GET', `/v1/usage?consistency=stale&limit=${ROWS}&prefix=${encoded(prefix)}`, undefined, { signal, millis: SCAN_MILLIS });
      const { groups, otherGroups, others, total } = usage;
      this.path = path;
      byId('usage').tBodies[0].replaceChildren(
        ...groups.map((group) => row(this.name(group), group.size, total)),
        ...(otherGroups > 0 ? [row(`${number(otherGroups)} more`, others, total)] : []));
      byId('usage').tFoot.replaceChildren(row('Total', total, total));
      setHidden(byId('usage-up'), path.length === 1);
      setText(byId('usage-note'), `${prefix.length > 0 ? shown(prefix) : 'All keys'} at revision ${number(usage.revision)}`);
    } catch (error) {
      if (!signal.aborted) {
        setText(byId('usage-note'), `Cannot read the usage: ${error.message}`);
        // A scan that has timed out is too expensive to repeat unasked.
        this.retryAt = error.status === 504 || Date.now() - startedAt >= SCAN_MILLIS ? Infinity : retryTime(error);
      }
    }
  }

  /** The name of a single key, or a button that opens a folder. */
  name({ name64, folder }) {
    const whole = Uint8Array.from([...this.path.at(-1), ...fromBase64(name64)]);
    return folder ? el('button', { type: 'button', click: () => this.open([...this.path, whole]) }, shown(whole)) : shown(whole);
  }
}
