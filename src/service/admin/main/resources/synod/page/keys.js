// The table of keys. Keys that share a prefix up to the next slash are grouped into one folder. The URL holds the prefix, the page and the
// selected key, so that they can be linked to, and the browser's history buttons work.

import { describeFailure, messageOf } from './api.js';
import { escaped, percentDecoded, percentEncoded, unescaped } from './bytes.js';
import { el, number, setHidden, setText } from './dom.js';
import { Editor } from './editor.js';
import { EntryPanel } from './entry.js';
import { Pace } from './pace.js';
import { part, partOf } from './parts.js';
import { change, folderOf, listFolder, readAll } from './store.js';
import { preview } from './value.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** `first` is the key at which the page begins. @typedef {{ prefix: Bytes, first: Bytes, key: Bytes }} Place */

const ROWS = 50;

/** Delay after the last keystroke before the keys are read. */
const TYPED_MILLIS = 150;

/** @param {Partial<Place>} place */
function linkTo(place) {
  const query = Object.entries(place).filter(([, bytes]) => bytes).map(([name, bytes]) => `${name}=${percentEncoded(bytes)}`).join('&');
  return query ? `#/keys?${query}` : '#/keys';
}

/** @param {Bytes} key */
export const linkToKey = (key) => linkTo({ prefix: folderOf(key), key });

/** @returns {Place} */
function placeInUrl() {
  /** @param {string} name */
  const parameter = (name) => percentDecoded(location.hash.match(`[?&]${name}=([^&]*)`)?.[1] ?? '');
  return { prefix: parameter('prefix'), first: parameter('first'), key: parameter('key') };
}

export class Keys {
  /**
   * @param {import('./api.js').Api} api
   * @param {import('./session.js').Session} session
   */
  constructor(api, session) {
    this.api = api;
    this.session = session;
    this.prefix = partOf('prefix', HTMLInputElement);
    this.body = partOf('keys', HTMLTableElement).tBodies[0];
    this.pace = new Pace(part('keys-view'), (outdated) => Promise.all([this.read(outdated), this.panel.read(outdated)]));
    this.panel = new EntryPanel(api);
    this.editor = new Editor(api, (key, outcome) => {
      this.go({ key });
      this.changed(outcome);
    });
    this.place = placeInUrl();
    /** The first key of the next page; empty on the last page. */
    this.next = '';
    /** The rows of the table. @type {Map<Bytes, { changed: number, row: HTMLTableRowElement }>} */
    this.rows = new Map();
    this.listen();
    this.follow();
  }

  listen() {
    let typing = 0;
    this.prefix.addEventListener('input', () => {
      clearTimeout(typing);
      typing = window.setTimeout(() => {
        history.replaceState(null, '', linkTo({ ...this.place, prefix: unescaped(this.prefix.value), first: '' }));
        this.follow();
      }, TYPED_MILLIS);
    });
    addEventListener('hashchange', () => this.follow());
    /** @type {(id: string, act: () => void) => void} */
    const onClick = (id, act) => part(id).addEventListener('click', act);
    onClick('up', () => this.go({ prefix: folderOf(this.place.prefix.replace(/\/$/, '')), first: '' }));
    onClick('first', () => this.go({ first: '' }));
    onClick('next', () => this.go({ first: this.next }));
    onClick('put-open', () => this.editor.open(folderOf(this.place.prefix), null));
    onClick('entry-edit', () => this.editor.open(this.panel.key, this.panel.entry));
    onClick('entry-delete', () => this.remove());
  }

  /** @param {Partial<Place>} changes */
  go(changes) {
    history.pushState(null, '', linkTo({ ...this.place, ...changes }));
    this.follow();
  }

  /** Shows the place that the URL names. */
  follow() {
    const [old, place] = [this.place, placeInUrl()];
    this.place = place;
    if (place.prefix !== old.prefix || place.first !== old.first) {
      this.draw(new Map(), '');
      setText(part('keys-note'), '');
    }
    if (unescaped(this.prefix.value) !== place.prefix) {
      this.prefix.value = escaped(place.prefix);
    }
    setHidden(part('first'), place.first === '');
    setHidden(part('up'), folderOf(place.prefix) === '');
    this.panel.select(place.key);
    this.markChosen();
    this.changed('');
  }

  /**
   * Reads everything again at once.
   *
   * @param {string} outcome of the write that was the cause, if any
   */
  changed(outcome) {
    setText(part('keys-outcome'), outcome);
    this.pace.restart();
    this.refresh();
  }

  refresh() {
    if (this.session.caller) {
      this.pace.refresh();
    }
  }

  /**
   * Reads the table, and only the values that have changed.
   *
   * @param {AbortSignal} outdated
   */
  async read(outdated) {
    const { prefix, first } = this.place;
    try {
      const { rows, next, revision } = await listFolder(this.api, this.session.caller?.readable ?? [], prefix, first, ROWS);
      const known = this.rows;
      const entries = await readAll(this.api, rows.filter(({ key, changed }) => changed > 0 && known.get(key)?.changed !== changed).map(({ key }) => key), revision);
      outdated.throwIfAborted();
      this.draw(new Map(rows.map(({ key, changed }) => [key, { changed, row: known.get(key)?.row ?? this.row(key, changed === 0) }])), next);
      entries.forEach(({ key, value }) => setText(this.rows.get(key)?.row.cells[1], preview(value)));
      const scope = this.session.readsAll() ? '' : 'Only the keys that you may read are shown.';
      setText(part('keys-note'), rows.length === 0 ? `No keys. ${scope}` : scope);
    } catch (error) {
      if (!outdated.aborted) {
        this.draw(new Map(), '');
        setText(part('keys-note'), `Cannot read: ${messageOf(error)}`);
      }
    }
  }

  /**
   * Leaves the rows that remain in their places, so that they keep the focus.
   *
   * @param {Keys['rows']} rows
   * @param {Bytes} next
   */
  draw(rows, next) {
    this.rows.forEach(({ row }, key) => rows.has(key) || row.remove());
    [...rows.values()].forEach(({ row }, at) => row.isConnected || this.body.insertBefore(row, this.body.rows[at] ?? null));
    this.rows = rows;
    this.next = next;
    setHidden(part('next'), next === '');
    this.markChosen();
  }

  /**
   * @param {Bytes} key
   * @param {boolean} isFolder
   * @returns {HTMLTableRowElement}
   */
  row(key, isFolder) {
    const click = () => this.go(isFolder ? { prefix: key, first: '' } : { key });
    const label = escaped(key.slice(folderOf(this.place.prefix).length)) || '(empty)';
    return el('tr', {}, el('td', {}, el('button', { type: 'button', class: isFolder ? 'folder' : 'key', 'aria-label': escaped(key), click }, label)), el('td'));
  }

  markChosen() {
    this.rows.forEach(({ row, changed }, key) => row.classList.toggle('chosen', changed > 0 && key === this.place.key));
  }

  async remove() {
    const { key, entry } = this.panel;
    if (!confirm(`Delete ${escaped(key)}?`)) {
      return;
    }
    try {
      const { isDone, revision, current } = await change(this.api, key, entry, null);
      this.changed(isDone ? `Deleted at revision ${number(revision)}.` : `Not deleted: the key ${current ? 'has changed' : 'no longer exists'}.`);
    } catch (error) {
      this.changed(describeFailure('delete', error));
    }
  }
}
