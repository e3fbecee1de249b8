// The page's token, and what its owner may see.

import { Api } from './api.js';
import { NO_END } from './bytes.js';
import { duration } from './dom.js';

/**
 * @typedef {object} Caller
 * @property {string} [user]
 * @property {boolean} mayInspect whether the caller may read the status and the events
 * @property {boolean} mayWrite
 * @property {{ from: string, to: string }[]} readable sorted and disjoint ranges of keys
 */

/**
 * @typedef {object} Listener
 * @property {(caller: Caller) => void} onCaller called once, when the caller is known
 * @property {(caller: Caller) => void} onChange the caller's permissions are no longer those under which the page has read
 * @property {() => void} onAsked a node asks for a sign-in, and the page has neither a token nor data
 * @property {(reason: string) => void} onEnd the page has lost its access
 */

/** A stream of events does not end when a user's roles change, so the caller is read at this interval. */
const CHECK_MILLIS = 1000;
const ANSWER_MILLIS = 3000;

/** How often a user's token is renewed within its TTL. The rest of the TTL is left for a failover. */
const RENEWALS = 5;

/**
 * @param {Api} api
 * @returns {Promise<Caller>}
 */
export async function readCaller(api) {
  /** @type {Omit<Caller, 'readable'> & { readable: { from64: string, to64?: string }[] }} */
  const answer = await api.json('GET', '/v1/caller', undefined, { millis: ANSWER_MILLIS });
  return { ...answer, readable: answer.readable.map(({ from64, to64 }) => ({ from: atob(from64), to: to64 ? atob(to64) : NO_END })) };
}

/**
 * Whether a caller may read a key or, given an end, any key of a range.
 *
 * @param {Caller} caller
 * @param {string} key
 */
export const mayRead = ({ readable }, key, end = `${key}\0`) => readable.some(({ from, to }) => from < end && key < to);

export class Session {
  /**
   * @param {string} token empty if the page has none
   * @param {Listener} listener
   */
  constructor(token, listener) {
    this.token = token;
    this.listener = listener;
    /** @type {Api} */
    this.api = new Api(() => this.token);
    /** @type {Caller | null} */
    this.caller = null;
    /** Whether any node has answered this page with data. */
    this.hasData = false;
    this.checkAt = 0;
    this.renewAt = 0;
    /** The last renewal of a user's token. @type {{ at: number, ttlMillis: number } | null} */
    this.renewal = null;
    this.api.onAuthorized = () => { this.hasData = true; };
    this.api.onUnauthorized = () => this.refused();
  }

  refused() {
    if (this.token || this.hasData) {
      this.listener.onEnd(this.explainRefusal());
    } else {
      this.listener.onAsked();
    }
  }

  /** A node does not say why it refuses a token, but the token's age does. */
  explainRefusal() {
    if (!this.token) {
      return 'The cluster now asks for a sign-in.';
    }
    if (!this.renewal) {
      return this.caller && !this.caller.user ? 'Your token was withdrawn, or this node does not know it.' : 'Your sign-in has expired or was withdrawn.';
    }
    return Date.now() - this.renewal.at >= this.renewal.ttlMillis
      ? `Your sign-in has expired, because the page was hidden or offline for about ${duration(this.renewal.ttlMillis)}.`
      : 'Your sign-in was withdrawn: your user, your password or the cluster has changed.';
  }

  /** Reads the caller. Throws if the node does not answer. */
  async check() {
    const caller = await readCaller(this.api).catch((error) => {
      if (error.status === 403 && this.token) {
        this.refused();
      }
      throw error;
    });
    if (!this.caller) {
      this.accept(caller);
    } else if (JSON.stringify(caller) !== JSON.stringify(this.caller)) {
      this.listener.onChange(caller);
    } else {
      this.renew();
    }
  }

  /** @param {Caller} caller */
  accept(caller) {
    this.caller = caller;
    this.listener.onCaller(caller);
    this.renew();
  }

  /** A use extends a token only on the node that sees it. Every other node goes by the time of issue, so the token must stay young. */
  async renew() {
    const at = Date.now();
    if (!this.caller?.user || at < this.renewAt) {
      return;
    }
    this.renewAt = at + ANSWER_MILLIS;
    const renewed = await this.api.json('POST', '/v1/token/renew', undefined, { millis: ANSWER_MILLIS }).catch(() => null);
    if (renewed) {
      this.token = renewed.token;
      this.renewal = { at, ttlMillis: renewed.ttlMillis };
      this.renewAt = at + renewed.ttlMillis / RENEWALS;
    }
  }

  /** Reads the caller if that is due. The stream of events reports a node that does not answer. */
  async refresh() {
    if (Date.now() >= this.checkAt) {
      this.checkAt = Infinity;
      await this.check().catch(() => {});
      this.checkAt = Date.now() + CHECK_MILLIS;
    }
  }

  /** Whether the caller may read all keys. */
  readsAll() {
    return this.caller?.readable.some(({ from, to }) => from === '\0' && to === NO_END) ?? false;
  }
}
