// Signing in and out, and what the caller may see.
//
// Invariant: a document shows data of only one credential. When that credential ends, or loses keys, the page is loaded again, so no view,
// recording or late response can keep anything.

import { messageOf } from './api.js';
import { NO_END, bytesOf } from './bytes.js';
import { setAttribute, setHidden, setText } from './dom.js';
import { part, partOf } from './parts.js';

/**
 * @typedef {object} Caller
 * @property {string} [user]
 * @property {boolean} mayInspect whether the caller may read the status and the events
 * @property {boolean} mayWrite
 * @property {{ from: string, to: string }[]} readable sorted and disjoint ranges of keys
 */

/** Carries the reason for a reload to the next document. */
const NOTICE = 'synod-notice';

/** A stream of events does not end when a user's roles change, so the caller is read at this interval. */
const CHECK_MILLIS = 1000;
const ANSWER_MILLIS = 3000;

/** The syntax of a bearer token (RFC 6750). A browser refuses to send some other characters. */
const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;

/** @param {string} id */
const field = (id) => partOf(id, HTMLInputElement);

export class Session {
  /**
   * @param {import('./api.js').Api} api
   * @param {() => void} onSignIn called when a token has been accepted
   * @param {(caller: Caller) => void} onCaller called once, when the caller is known
   */
  constructor(api, onSignIn, onCaller) {
    this.api = api;
    this.onSignIn = onSignIn;
    this.onCaller = onCaller;
    /** @type {Caller | null} */
    this.caller = null;
    /** Whether any node has answered this document with data. */
    this.hasData = false;
    this.checkAt = 0;
    this.isEnding = false;
    api.onAuthorized = () => { this.hasData = true; };
    api.onUnauthorized = () => this.refused();
    part('sign-out').addEventListener('click', () => {
      api.token = '';
      this.startOver('');
    });
    // The credential may end while the document waits in the browser's history.
    addEventListener('pagehide', () => { document.body.hidden = true; });
    addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
    this.offer('password-form', () => this.logIn(field('user').value, field('password').value));
    this.offer('token-form', async () => field('token').value.trim());
    setText(part('sign-in-note'), sessionStorage.getItem(NOTICE) ?? '');
    sessionStorage.removeItem(NOTICE);
  }

  /**
   * Keeps the token that a form yields, but only if the node accepts it.
   *
   * @param {string} id
   * @param {() => Promise<string>} tokenOf
   */
  offer(id, tokenOf) {
    part(id).addEventListener('submit', async (event) => {
      event.preventDefault();
      setText(part('sign-in-note'), '');
      try {
        const token = await tokenOf();
        if (!TOKEN.test(token)) {
          throw new Error('a token has only ASCII letters, digits and - . _ ~ + / =. Remove any quotation marks and spaces');
        }
        await this.api.request('GET', '/v1/caller', { authorization: `Bearer ${token}` });
        this.api.token = token;
        ['password', 'token'].forEach((secret) => { field(secret).value = ''; });
        this.ask(false);
        this.onSignIn();
      } catch (error) {
        setText(part('sign-in-note'), `Cannot sign in: ${messageOf(error)}.`);
      }
    });
  }

  /**
   * @param {string} user
   * @param {string} password
   */
  async logIn(user, password) {
    return (await this.api.request('POST', '/v1/token', { authorization: `Basic ${btoa(bytesOf(`${user}:${password}`))}` })).text();
  }

  /** @param {boolean} isAsking */
  ask(isAsking) {
    setHidden(part('sign-in'), !isAsking);
    setAttribute(document.body, 'data-signing-in', String(isAsking));
  }

  refused() {
    const notice = this.api.token ? 'Your sign-in has expired or was withdrawn.' : '';
    this.api.token = '';
    if (this.hasData) {
      this.startOver(notice);
    } else {
      this.ask(true);
      if (notice) {
        setText(part('sign-in-note'), notice);
      }
    }
  }

  /**
   * Empties the page at once, and loads it again from a node that answers. The URL loses its folder and its key.
   *
   * @param {string} notice
   */
  startOver(notice) {
    if (this.isEnding) {
      return;
    }
    this.isEnding = true;
    document.body.hidden = true;
    document.title = 'Synod';
    sessionStorage.setItem(NOTICE, notice);
    const view = `/${location.hash.split('?')[0]}`;
    history.replaceState(null, '', view);
    if (this.api.base) {
      // Each node's address has its own storage, so signing out there could not remove this token.
      this.api.token = '';
      location.replace(this.api.base + view);
    } else {
      location.reload();
    }
  }

  /** Reads the caller. Throws if the node does not answer. */
  async check() {
    /** @type {Omit<Caller, 'readable'> & { readable: { from64: string, to64?: string }[] }} */
    const answer = await this.api.json('GET', '/v1/caller', undefined, { millis: ANSWER_MILLIS }).catch((error) => {
      if (error.status === 403 && this.api.token) {
        this.refused();
      }
      throw error;
    });
    const caller = { ...answer, readable: answer.readable.map(({ from64, to64 }) => ({ from: atob(from64), to: to64 ? atob(to64) : NO_END })) };
    if (!this.caller) {
      this.caller = caller;
      setText(part('caller'), caller.user ?? '');
      setHidden(part('sign-out'), !this.api.token);
      this.onCaller(caller);
    } else if (JSON.stringify(caller) !== JSON.stringify(this.caller)) {
      this.startOver('Your permissions have changed.');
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
