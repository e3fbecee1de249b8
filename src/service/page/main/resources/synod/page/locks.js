// The table of locks, semaphores and elections. The node decides who holds and who waits, with the Java client's own rules. This file only
// puts its answer into words.

import { messageOf } from './api.js';
import { escaped } from './bytes.js';
import { el, list, number, setHidden, setText } from './dom.js';
import { Pace } from './pace.js';
import { Pager } from './pager.js';
import { part, partOf } from './parts.js';
import { linkToKey } from './places.js';
import { preview } from './value.js';

/**
 * @typedef {object} Request
 * @property {'holds' | 'waits' | 'unknown' | 'foreign'} state
 * @property {boolean} shared
 * @property {number} [permits]
 * @property {number} token
 * @property {string} [lease]
 * @property {string} key64
 * @property {string} [value64] absent if the value is large
 */

/** @typedef {{ kind: 'lock' | 'semaphore' | 'election' | 'etcd', namespace64: string, name64: string, requests: Request[], unlisted: number }} Lock */

const LOCKS = 100;

/** The number of requests that a cell shows before it is unfolded. */
const UNFOLDED = 5;

/** @param {Lock} lock */
const hasReaders = ({ requests }) => requests.some(({ shared }) => shared);

/** @param {Lock} lock */
function describeKind(lock) {
  const own = lock.requests.filter(({ state }) => state !== 'foreign');
  const permits = [...new Set(own.flatMap((request) => request.permits ?? []))].sort((a, b) => a - b).map(String);
  switch (lock.kind) {
    case 'lock': return hasReaders(lock) ? 'Read-write lock' : 'Lock';
    case 'semaphore': return permits.length === 0 ? 'Semaphore' : `Semaphore of ${list(permits)}`;
    case 'election': return 'Election';
    // A candidate without a value has the same key as a request for a lock.
    default: return own.some(({ value64 }) => value64 !== '') ? 'etcd election' : 'etcd lock or election';
  }
}

/**
 * @param {Lock} lock
 * @param {Request} request
 */
function describeRequest(lock, { state, shared, token, lease, key64, value64 }) {
  const href = linkToKey(atob(key64));
  if (state === 'foreign') {
    return el('li', {}, 'the key ', el('a', { href }, escaped(atob(key64))), lease ? ', which is no request' : ', which has no lease and stays until it is deleted');
  }
  const value = ['election', 'etcd'].includes(lock.kind) && value64 ? el('b', {}, `${preview(atob(value64))} `) : null;
  const mode = hasReaders(lock) ? `${shared ? 'reader' : 'writer'}, ` : '';
  return el('li', {}, value, mode, el('a', { href }, `lease ${lease}`), state === 'holds' ? el('span', { class: 'soft' }, `, token\u00a0${number(token)}`) : null);
}

export class Locks {
  /**
   * @param {import('./api.js').Api} api
   * @param {import('./session.js').Session} session
   */
  constructor(api, session) {
    this.api = api;
    this.session = session;
    this.body = partOf('locks', HTMLTableElement).tBodies[0];
    this.pace = new Pace(part('locks-view'), (outdated) => this.read(outdated));
    /** The parameter `after` of this page; empty for the first page. */
    this.after = '';
    /** The locks that are shown, as JSON. The table is left alone while they stay the same, so that it keeps its selection and focus. */
    this.shown = '';
    /** The cells whose lists the user has unfolded. @type {Set<string>} */
    this.unfolded = new Set();
    this.pager = new Pager('locks-', (after) => this.turnTo(after));
  }

  /** @param {string} after */
  turnTo(after) {
    this.after = after;
    this.pace.restart();
  }

  refresh() {
    this.pace.refresh();
  }

  /** @param {AbortSignal} outdated */
  async read(outdated) {
    try {
      /** @type {{ locks: Lock[], next: string | null, revision: number }} */
      const { locks, next, revision } = await this.api.json('GET', `/v1/locks?limit=${LOCKS}&after=${this.after}`);
      outdated.throwIfAborted();
      const scope = this.session.readsAll() ? '' : ' Only those whose keys you may read are shown.';
      this.draw(locks, next ?? '', `At revision ${number(revision)}.${scope}`);
      setHidden(part('locks-none'), locks.length > 0 || this.after !== '' || scope !== '');
    } catch (error) {
      if (!outdated.aborted) {
        this.draw([], '', `Cannot read the locks: ${messageOf(error)}`);
        setHidden(part('locks-none'), true);
      }
    }
  }

  /**
   * @param {Lock[]} locks
   * @param {string} next
   * @param {string} note
   */
  draw(locks, next, note) {
    const json = JSON.stringify(locks);
    if (json !== this.shown) {
      this.shown = json;
      this.body.replaceChildren(...locks.map((lock) => this.row(lock)));
    }
    this.pager.show(this.after, next);
    setText(part('locks-note'), note);
  }

  /** @param {Lock} lock */
  row(lock) {
    // A key that is no request matters only to the requests after it, unless it is among the Java client's own keys.
    const requests = lock.unlisted > 0 || lock.kind !== 'etcd' ? lock.requests : lock.requests.slice(0, lock.requests.findLastIndex(({ state }) => state !== 'foreign') + 1);
    /** @type {(state: Request['state'], title?: string) => HTMLElement[]} */
    const those = (state, title) => this.list(lock, requests.filter((request) => request.state === state), title);
    const namespace = lock.namespace64 ? el('small', {}, `in ${escaped(atob(lock.namespace64))}`) : null;
    const holders = [...those('holds'), ...those('unknown', 'May hold or wait, because the number of permits is unknown:')];
    const waiters = [...those('waits'), ...those('foreign', 'Later requests also wait for:')];
    const rest = lock.unlisted > 0 ? el('small', {}, `${number(lock.unlisted)} later keys are not shown.`) : null;
    return el('tr', {}, el('th', { scope: 'row' }, escaped(atob(lock.name64)), namespace), el('td', {}, describeKind(lock)),
      el('td', { 'data-title': 'Holds' }, ...(holders.length > 0 ? holders : ['–'])), el('td', { 'data-title': 'Waits' }, ...(waiters.length > 0 ? waiters : ['–']), rest));
  }

  /**
   * @param {Lock} lock
   * @param {Request[]} requests of one state
   * @param {string} [title]
   * @returns {HTMLElement[]}
   */
  list(lock, requests, title) {
    if (requests.length === 0) {
      return [];
    }
    const items = requests.map((request) => describeRequest(lock, request));
    const rest = items.splice(UNFOLDED);
    const cell = [lock.kind, lock.namespace64, lock.name64, requests[0].state].join();
    const toggle = () => (more.open ? this.unfolded.add(cell) : this.unfolded.delete(cell));
    /** @type {HTMLDetailsElement} */
    const more = el('details', { open: this.unfolded.has(cell), toggle }, el('summary', {}, `${number(rest.length)} more`), el('ul', {}, ...rest));
    return [...(title ? [el('small', {}, title)] : []), el('ul', {}, ...items), ...(rest.length > 0 ? [more] : [])];
  }
}
