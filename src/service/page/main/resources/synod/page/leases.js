// The table of leases, with their first keys and the time that they have left.

import { Refusal, messageOf } from './api.js';
import { escaped } from './bytes.js';
import { duration, el, number, setText } from './dom.js';
import { Pace } from './pace.js';
import { Pager } from './pager.js';
import { part, partOf } from './parts.js';

const LEASES = 25;
const KEYS = 3;

/**
 * Shows times below three minutes in seconds.
 *
 * @param {number} seconds
 */
const time = (seconds) => (seconds < 180 ? `${seconds} s` : duration(seconds * 1000));

export class Leases {
  /** @param {import('./api.js').Api} api */
  constructor(api) {
    this.api = api;
    this.body = partOf('leases', HTMLTableElement).tBodies[0];
    this.pace = new Pace(part('locks-view'), (outdated) => this.read(outdated));
    /** The position of this page's first lease. */
    this.first = 0;
    /** A refused request is not repeated, because each would add a line to the node's audit log. */
    this.isForbidden = false;
    this.pager = new Pager('leases-', (page) => {
      this.first = Number(page);
      this.pace.restart();
    });
  }

  refresh() {
    if (!this.isForbidden) {
      this.pace.refresh();
    }
  }

  /** @param {AbortSignal} outdated */
  async read(outdated) {
    try {
      /** @type {{ leases?: { ID: string }[] }} */
      const { leases = [] } = await this.api.json('POST', '/v3/lease/leases', {});
      const first = this.first < leases.length ? this.first : 0;
      const end = Math.min(first + LEASES, leases.length);
      const rows = await Promise.all(leases.slice(first, end).map(({ ID }) => this.row(ID)));
      outdated.throwIfAborted();
      this.body.replaceChildren(...rows.flat());
      this.pager.show(first > 0 ? String(first) : '', end < leases.length ? String(end) : '');
      setText(part('leases-note'), leases.length === 0 ? 'There are no leases.' : leases.length > LEASES ? `${number(first + 1)} to ${number(end)} of ${number(leases.length)}` : '');
    } catch (error) {
      if (!outdated.aborted) {
        this.isForbidden = error instanceof Refusal && error.status === 403;
        this.body.replaceChildren();
        this.pager.show('', '');
        setText(part('leases-note'), this.isForbidden ? 'Listing leases needs permission to read all of their keys.' : `Cannot read the leases: ${messageOf(error)}`);
      }
    }
  }

  /**
   * Returns the row of a lease, or no row if the lease has just expired.
   *
   * @param {string} ID in decimal
   * @returns {Promise<HTMLElement[]>}
   */
  async row(ID) {
    /** @type {{ TTL?: string, grantedTTL?: string, keys?: string[] }} */
    const { TTL = '0', grantedTTL, keys = [] } = await this.api.json('POST', '/v3/lease/timetolive', { ID, keys: true });
    const named = keys.slice(0, KEYS).map((key) => escaped(atob(key))).join(', ') + (keys.length > KEYS ? ` and ${number(keys.length - KEYS)} more` : '');
    const cells = [BigInt(ID).toString(16), named || '–', time(Number(TTL)), time(Number(grantedTTL))];
    return Number(TTL) < 0 ? [] : [el('tr', {}, ...cells.map((text) => el('td', {}, text)))];
  }
}
