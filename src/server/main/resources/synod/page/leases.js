// The table of leases and their keys. It is shown only while the store has leases.

import { fromBase64 } from './api.js';
import { byId, duration, el, setHidden, setText } from './dom.js';
import { shown } from './keys.js';
import { isSeen } from './seen.js';

const PAGE = 10;
const KEYS = 3;

/** Minimum interval between updates of the table, and between updates of a lease's keys. */
const REFRESH_MILLIS = 3000;
const KEYS_MILLIS = 15000;

/** Shows times below three minutes in seconds. */
const time = (millis) => (millis < 180000 ? `${Math.round(millis / 1000)} s` : duration(millis));

export class Leases {
  constructor(api) {
    this.api = api;
    this.readAt = 0;
    this.keys = new Map();
  }

  /** Shows the first leases, read from the node's local replica. */
  async refresh() {
    const isNear = isSeen(byId('leases').closest('section')) || isSeen(byId('keys').closest('section'));
    if (!isNear || Date.now() - this.readAt < REFRESH_MILLIS) {
      return;
    }
    this.readAt = Date.now();
    try {
      const page = await this.api.json('GET', `/v1/leases?limit=${PAGE}&consistency=stale`);
      const rows = await Promise.all(page.leases.map(async (lease) => this.row(lease, await this.keysOf(lease.lease))));
      const open = new Set(page.leases.map(({ lease }) => lease));
      [...this.keys.keys()].filter((lease) => !open.has(lease)).forEach((lease) => this.keys.delete(lease));
      byId('leases').tBodies[0].replaceChildren(...rows);
      setText(byId('leases-note'), `${page.more ? `The first ${PAGE}. ` : ''}A lease ends unless its client renews it, and its keys are deleted with it.`);
      setHidden(byId('leases').closest('section'), page.leases.length === 0);
    } catch (error) {
      setText(byId('leases-note'), `Not read: ${error.message}`);
    }
  }

  /** Describes a lease's first keys. */
  async keysOf(lease) {
    const known = this.keys.get(lease);
    if (known && Date.now() - known.readAt < KEYS_MILLIS) {
      return known.text;
    }
    try {
      const { keys, more } = await this.api.json('GET', `/v1/leases/${lease}?limit=${KEYS}&consistency=stale`);
      const text = keys.length === 0 ? 'none' : keys.map((key) => shown(fromBase64(key.key64))).join(', ') + (more ? ' and more' : '');
      this.keys.set(lease, { text, readAt: Date.now() });
      return text;
    } catch (error) {
      return error.status === 404 ? 'ended' : '–';
    }
  }

  row({ lease, ttlMillis, remainingMillis }, keys) {
    return el('tr', {}, el('td', {}, lease), el('td', {}, keys), el('td', {}, time(remainingMillis)), el('td', {}, time(ttlMillis)));
  }
}
