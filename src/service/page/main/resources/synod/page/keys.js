// The table of keys. Keys that share a prefix up to the next slash are grouped into one folder.

import { describeFailure, messageOf } from './api.js';
import { endOf, escaped, unescaped } from './bytes.js';
import { el, number, setHidden, setText } from './dom.js';
import { Editor } from './editor.js';
import { EntryPanel } from './entry.js';
import { after } from './lifetime.js';
import { Pace } from './pace.js';
import { Pager } from './pager.js';
import { part, partOf } from './parts.js';
import { Places } from './places.js';
import { mayRead } from './session.js';
import { change, folderOf, listFolder, readAll } from './store.js';
import { preview } from './value.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./places.js').Place} Place */
/** @typedef {import('./session.js').Caller} Caller */

/**
 * What a caller has typed, and where the caller has been.
 *
 * @typedef {object} Work
 * @property {Caller} caller
 * @property {boolean} isAnonymous
 * @property {import('./editor.js').Draft | null} draft
 * @property {[string, Place][]} places
 */

const ROWS = 50;

/** Delay after the last keystroke before the keys are read. */
const TYPED_MILLIS = 150;

export class Keys {
  /**
   * @param {import('./api.js').Api} api
   * @param {import('./session.js').Session} session
   * @param {Place} [place] of the history's current entry, if a reload has kept it
   */
  constructor(api, session, place) {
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
    this.places = new Places(session.token !== '', () => this.follow());
    if (place && history.state) {
      this.places.known.set(history.state, place);
    }
    this.place = this.places.current();
    this.pager = new Pager('', (first) => this.go({ first }));
    /** The rows of the table. @type {Map<Bytes, { changed: number, row: HTMLTableRowElement }>} */
    this.rows = new Map();
    this.listen();
    this.follow();
  }

  listen() {
    let typing = 0;
    this.prefix.addEventListener('input', () => {
      clearTimeout(typing);
      typing = after(TYPED_MILLIS, () => this.go({ prefix: unescaped(this.prefix.value), first: '' }, 'replaceState'));
    });
    /** @type {(id: string, act: () => void) => void} */
    const onClick = (id, act) => part(id).addEventListener('click', act);
    onClick('up', () => this.go({ prefix: folderOf(this.place.prefix.replace(/\/$/, '')), first: '' }));
    onClick('put-open', () => this.edit(folderOf(this.place.prefix), null));
    onClick('entry-edit', () => this.edit(this.panel.key, this.panel.entry));
    onClick('entry-delete', () => this.remove());
  }

  /**
   * @param {Bytes} key
   * @param {import('./store.js').Entry | null} entry
   */
  edit(key, entry) {
    setText(part('keys-outcome'), '');
    this.editor.open(key, entry);
  }

  /** @type {(caller: Caller) => Work} */
  work(caller) {
    return { caller, isAnonymous: this.session.token === '', draft: this.editor.draft(), places: [...this.places.known] };
  }

  /**
   * Restores earlier work, except what names a key that the caller could read then, and cannot now.
   *
   * @param {Work} work
   * @param {Caller} caller
   * @returns {boolean} false if a draft was discarded
   */
  resume({ caller: earlier, draft, places }, caller) {
    /** @type {(key: Bytes, end?: Bytes) => boolean} */
    const isLost = (key, end) => key !== '' && mayRead(earlier, key, end) && !mayRead(caller, key, end);
    places.filter(([, { prefix, first, key }]) => !isLost(prefix, endOf(prefix)) && !isLost(first) && !isLost(key))
      .forEach(([id, place]) => this.places.known.set(id, place));
    this.follow();
    if (draft && isLost(draft.key)) {
      return false;
    }
    if (draft) {
      this.editor.resume(draft);
    }
    return true;
  }

  /**
   * @param {Partial<Place>} changes
   * @param {'pushState' | 'replaceState'} how
   */
  go(changes, how = 'pushState') {
    this.places.enter({ ...this.place, ...changes }, how);
    this.follow();
  }

  /** Shows the place of the current entry in the browser's history. */
  follow() {
    const [old, place] = [this.place, this.places.current()];
    const focused = document.activeElement;
    this.place = place;
    if (place.prefix !== old.prefix || place.first !== old.first) {
      this.draw(new Map(), '');
      setText(part('keys-note'), '');
    }
    if (unescaped(this.prefix.value) !== place.prefix) {
      this.prefix.value = escaped(place.prefix);
    }
    setHidden(part('up'), folderOf(place.prefix) === '');
    // A folder's row and the button Up can disappear with their own click.
    if (focused && (!focused.isConnected || (focused === part('up') && part('up').hidden))) {
      part('keys').focus({ preventScroll: true });
    }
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
    this.pager.show(this.place.first, next);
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
    setText(part('keys-outcome'), 'Deleting…');
    try {
      const { isDone, revision, current } = await change(this.api, key, entry, null);
      this.changed(isDone ? `Deleted at revision ${number(revision)}.` : `Not deleted: the key ${current ? 'has changed' : 'no longer exists'}.`);
    } catch (error) {
      this.changed(describeFailure('delete', error));
    }
  }
}
