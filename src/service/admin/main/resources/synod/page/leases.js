// The tables of leases, and of the locks and elections that use them. A lock or election is a queue of keys NAME/LEASE, as in etcd. The
// oldest key is the holder, and only the keys of an election have values.

import { fromBase64 } from './api.js';
import { byId, duration, el, number, setText } from './dom.js';
import { shown } from './keys.js';
import { isSeen } from './seen.js';

const LEASES = 25;
const KEYS = 3;
const QUEUE = 1000;
const REFRESH_MILLIS = 3000;

/** Shows times below three minutes in seconds. */
const time = (seconds) => (seconds < 180 ? `${seconds} s` : duration(seconds * 1000));

const fill = (id, rows) => byId(id).tBodies[0].replaceChildren(...rows.map((cells) => el('tr', {}, ...cells.map((text) => el('td', {}, text)))));

/** The name of the queue that a key is in; undefined for other keys. */
const queueOf = (key, lease) => (key?.endsWith(`/${lease}`) ? key.slice(0, -lease.length - 1) : undefined);

export class Leases {
  constructor(api) {
    this.api = api;
    this.dueAt = 0;
    this.first = 0;
    byId('leases-next').addEventListener('click', () => { this.first = this.next; this.dueAt = 0; });
  }

  /** Shows a page of leases and their queues. */
  async refresh() {
    if (!isSeen(byId('locks').closest('[data-views]')) || Date.now() < this.dueAt) {
      return;
    }
    this.dueAt = Infinity;
    try {
      const { leases: all = [] } = await this.api.json('POST', '/v3/lease/leases', {});
      this.first = this.first < all.length ? this.first : 0;
      const leases = (await Promise.all(all.slice(this.first, this.first + LEASES).map(({ ID }) => this.withKeys(ID)))).flat();
      const names = new Set(leases.flatMap(({ lease, keys }) => keys.flatMap((key) => queueOf(key, lease) ?? [])));
      fill('locks', (await Promise.all([...names].sort().map((name) => this.queue(name)))).filter(Boolean));
      fill('leases', leases.map(({ lease, keys, more, remaining, ttl }) =>
        [lease, keys.join(', ') + (more ? ' and more' : '') || '–', time(remaining), time(ttl)]));
      this.next = this.first + LEASES < all.length ? this.first + LEASES : 0;
      byId('leases-next').hidden = all.length <= LEASES;
      setText(byId('leases-next'), this.next ? 'Next page' : 'First page');
      setText(byId('locks-note'), all.length > LEASES ? 'Only the locks and elections of the leases below are shown.' : '');
    } catch (error) {
      setText(byId('locks-note'), `Cannot read the leases: ${error.message}`);
    }
    this.dueAt = Date.now() + REFRESH_MILLIS;
  }

  /** Reads a lease and its first keys, given its decimal ID; returns an empty list if the lease has just expired. */
  async withKeys(ID) {
    const { TTL = 0, grantedTTL, keys = [] } = await this.api.json('POST', '/v3/lease/timetolive', { ID, keys: true });
    return TTL < 0 ? [] : {
      lease: BigInt(ID).toString(16),
      remaining: Number(TTL),
      ttl: Number(grantedTTL),
      more: keys.length > KEYS,
      keys: keys.slice(0, KEYS).map((key) => shown(fromBase64(key), Infinity)),
    };
  }

  async queue(name) {
    const { entries, more } = await this.api.json('GET', `/v1/kv?consistency=stale&limit=${QUEUE}&prefix=${encodeURIComponent(`${name}/`)}`);
    const [first, ...waiting] = entries.filter(({ key, lease }) => queueOf(key, lease) === name).sort((a, b) => a.createRevision - b.createRevision);
    if (more) {
      return [name, '–', 'Too many keys to read', '–', '–'];
    }
    return first && [name, first.value64 ? 'Election' : 'Lock', shown(fromBase64(first.value64)) || `lease ${first.lease}`, number(first.createRevision), number(waiting.length)];
  }
}
