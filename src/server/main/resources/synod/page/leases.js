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
const time = (millis) => (millis < 180000 ? `${Math.round(millis / 1000)} s` : duration(millis));

const fill = (id, rows) => byId(id).tBodies[0].replaceChildren(...rows.map((cells) => el('tr', {}, ...cells.map((text) => el('td', {}, text)))));

/** The name of the queue that a key is in; undefined for other keys. */
const queueOf = (key, lease) => (key?.endsWith(`/${lease}`) ? key.slice(0, -lease.length - 1) : undefined);

export class Leases {
  constructor(api) {
    this.read = (target) => api.json('GET', `/v1/${target}&consistency=stale`);
    this.dueAt = 0;
    this.after = '';
    byId('leases-next').addEventListener('click', () => { this.after = this.next; this.dueAt = 0; });
  }

  /** Shows a page of leases and their queues, read from the node's local replica. */
  async refresh() {
    if (!isSeen(byId('locks').closest('[data-views]')) || Date.now() < this.dueAt) {
      return;
    }
    this.dueAt = Infinity;
    try {
      const page = await this.read(`leases?limit=${LEASES}${this.after}`);
      const leases = (await Promise.all(page.leases.map((lease) => this.withKeys(lease)))).flat();
      const names = new Set(leases.flatMap(({ lease, keys }) => keys.flatMap((key) => queueOf(key, lease) ?? [])));
      fill('locks', (await Promise.all([...names].sort().map((name) => this.queue(name)))).filter(Boolean));
      fill('leases', leases.map(({ lease, keys, more, remainingMillis, ttlMillis }) =>
        [lease, keys.join(', ') + (more ? ' and more' : '') || '–', time(remainingMillis), time(ttlMillis)]));
      this.next = page.more ? `&after=${page.next}` : '';
      byId('leases-next').hidden = !page.more && !this.after;
      setText(byId('leases-next'), page.more ? 'Next page' : 'First page');
      setText(byId('locks-note'), page.more || this.after ? 'Only the locks and elections of the leases below are shown.' : '');
    } catch (error) {
      setText(byId('locks-note'), `Cannot read the leases: ${error.message}`);
    }
    this.dueAt = Date.now() + REFRESH_MILLIS;
  }

  /** Adds a lease's first keys; returns an empty list if the lease has just expired. */
  async withKeys(lease) {
    const found = await this.read(`leases/${lease.lease}?limit=${KEYS}`).catch((error) => (error.status === 404 ? null : Promise.reject(error)));
    return found ? { ...lease, more: found.more, keys: found.keys.map((key) => shown(fromBase64(key.key64), Infinity)) } : [];
  }

  async queue(name) {
    const { entries, more } = await this.read(`kv?limit=${QUEUE}&prefix=${encodeURIComponent(`${name}/`)}`);
    const [first, ...waiting] = entries.filter(({ key, lease }) => queueOf(key, lease) === name).sort((a, b) => a.createRevision - b.createRevision);
    if (more) {
      return [name, '–', 'Too many keys to read', '–', '–'];
    }
    return first && [name, first.value64 ? 'Election' : 'Lock', shown(fromBase64(first.value64)) || `lease ${first.lease}`, number(first.createRevision), number(waiting.length)];
  }
}
