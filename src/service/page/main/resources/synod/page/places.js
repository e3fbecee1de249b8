// The place that the table of keys shows: its prefix, its page and the selected key. Each place has an entry in the browser's history.
//
// Without a sign-in, the URL names the place. A page cannot erase its history, so with a sign-in an entry holds only a random ID, whose place
// is forgotten at the sign-out.

import { percentDecoded, percentEncoded } from './bytes.js';
import { listen } from './lifetime.js';
import { folderOf } from './store.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** `first` is the key at which the page begins. @typedef {{ prefix: Bytes, first: Bytes, key: Bytes }} Place */

const VIEW = '#/keys';

/** More than the entries of a browser's history. */
const KEPT = 200;

/** @param {Partial<Place>} place */
function linkTo(place) {
  const query = Object.entries(place).filter(([, bytes]) => bytes).map(([name, bytes]) => `${name}=${percentEncoded(bytes)}`).join('&');
  return query ? `${VIEW}?${query}` : VIEW;
}

/** @param {Bytes} key */
export const linkToKey = (key) => linkTo({ prefix: folderOf(key), key });

/** @type {(hash: string) => Place} */
function placeOf(hash) {
  /** @param {string} name */
  const parameter = (name) => percentDecoded(hash.match(`[?&]${name}=([^&]*)`)?.[1] ?? '');
  return { prefix: parameter('prefix'), first: parameter('first'), key: parameter('key') };
}

export class Places {
  /**
   * @param {boolean} isPrivate whether the page is signed in
   * @param {() => void} onChange called when a link or the history has led to another place
   */
  constructor(isPrivate, onChange) {
    this.isPrivate = isPrivate;
    /** The places of a private history, by their IDs. @type {Map<string, Place>} */
    this.known = new Map();
    listen(window, 'hashchange', onChange);
    if (isPrivate) {
      listen(window, 'popstate', onChange);
      listen(document, 'click', (event) => this.followLink(event));
    }
  }

  /**
   * Keeps a link's URL out of the history.
   *
   * @param {Event} event
   */
  followLink(event) {
    const link = event.target instanceof Element ? event.target.closest(`a[href^="${VIEW}"]`) : null;
    if (link instanceof HTMLAnchorElement && event instanceof MouseEvent && !(event.ctrlKey || event.metaKey || event.shiftKey)) {
      event.preventDefault();
      this.enter(placeOf(link.hash), 'pushState');
      dispatchEvent(new HashChangeEvent('hashchange'));
    }
  }

  /** @returns {Place} */
  current() {
    if (this.isPrivate && location.hash.startsWith(`${VIEW}?`)) {
      this.enter(placeOf(location.hash), 'replaceState');
    }
    return this.known.get(history.state) ?? placeOf(location.hash);
  }

  /**
   * @param {Place} place
   * @param {'pushState' | 'replaceState'} how
   */
  enter(place, how) {
    if (!this.isPrivate) {
      history[how](null, '', linkTo(place));
      return;
    }
    const id = how === 'replaceState' && this.known.has(history.state) ? history.state : crypto.getRandomValues(new Uint32Array(2)).join();
    this.known = new Map([...this.known.set(id, place)].slice(-KEPT));
    history[how](id, '', VIEW);
  }
}
