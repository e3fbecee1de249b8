// The dialog that creates or edits a key. It replaces only a version that it has shown, and sends one write at a time.

import { describeFailure } from './api.js';
import { bytesOf, escaped, unescaped } from './bytes.js';
import { number, setText } from './dom.js';
import { part, partOf } from './parts.js';
import { change } from './store.js';
import { formatOf, fromText, showValue, toText } from './value.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */
/** @typedef {import('./store.js').Entry} Entry */
/** @typedef {import('./value.js').Format} Format */

/** @typedef {Pick<Entry, 'changed' | 'lease'>} Version */

/**
 * The state of an open dialog.
 *
 * @typedef {object} Draft
 * @property {Bytes} key
 * @property {string} text
 * @property {Format} format
 * @property {Version | null} opened the version that the user set out to edit; null for a new key
 * @property {boolean} isEdited
 * @property {boolean} isSaving
 * @property {{ isInKey: boolean, start: number, end: number }} caret
 */

const SHOWN_CHARACTERS = 1000;

/**
 * The revisions of another cluster mean other values, so its key must count as changed.
 *
 * @type {(draft: Draft) => Draft}
 */
export const forAnotherCluster = (draft) => ({ ...draft, opened: draft.opened && { ...draft.opened, changed: Number.MAX_SAFE_INTEGER } });

/** @param {Version | null} entry */
const aboutLease = (entry) => (entry?.lease ? ` The key keeps its lease ${entry.lease}.` : '');

export class Editor {
  /**
   * @param {import('./api.js').Api} api
   * @param {(key: Bytes, outcome: string) => void} onDone called when the key has the dialog's value
   */
  constructor(api, onDone) {
    this.api = api;
    this.onDone = onDone;
    this.dialog = partOf('put-dialog', HTMLDialogElement);
    this.key = partOf('put-key', HTMLInputElement);
    this.value = partOf('put-value', HTMLTextAreaElement);
    this.formats = partOf('put-format', HTMLSelectElement);
    this.saveButton = partOf('put-save', HTMLButtonElement);
    /** @type {Format} */
    this.format = 'lf';
    /** The version that saving replaces; null if the key must not exist. @type {Version | null} */
    this.seen = null;
    /** @type {Version | null} */
    this.opened = null;
    this.isEdited = false;
    this.isSaving = false;
    this.dialog.addEventListener('input', () => { this.isEdited = true; });
    // The second click of a double click must not confirm what the first click has found.
    this.saveButton.addEventListener('click', ({ detail }) => detail <= 1 && this.save());
    this.key.addEventListener('input', () => this.expect(null, 'Save', ''));
    // Without this, Enter in the key's field would close the dialog without saving.
    this.key.addEventListener('keydown', (event) => {
      if (event.key === 'Enter') {
        event.preventDefault();
        this.value.focus();
      }
    });
    this.formats.addEventListener('change', () => this.convert(/** @type {Format} */ (this.formats.value)));
    this.value.addEventListener('paste', (event) => this.insert(event, event.clipboardData?.getData('text/plain')));
    this.value.addEventListener('beforeinput', (event) => this.insert(event, event.data));
    // The outcome of a write is shown in the dialog, so the dialog waits for it. A browser does not let a page refuse every Escape.
    this.dialog.addEventListener('cancel', (event) => this.isSaving && event.preventDefault());
    this.dialog.addEventListener('close', () => this.isSaving && this.dialog.showModal());
  }

  /**
   * @param {Bytes} key
   * @param {Entry | null} entry null for a new key
   */
  open(key, entry) {
    this.show(entry?.value ?? '');
    this.begin(key, entry, entry ? `Saved only if the key is still at revision ${number(entry.changed)}.` : '');
    (entry ? this.value : this.key).focus();
  }

  /**
   * @param {Bytes} key
   * @param {Version | null} version
   * @param {string} note
   */
  begin(key, version, note) {
    setText(part('put-title'), version ? 'Edit' : 'Put');
    this.key.value = escaped(key);
    this.key.readOnly = version !== null;
    this.opened = version && { changed: version.changed, lease: version.lease };
    this.isEdited = false;
    this.expect(version, 'Save', note + aboutLease(version));
    this.dialog.showModal();
  }

  /** @returns {Draft | null} */
  draft() {
    const { opened, format, isEdited, isSaving } = this;
    const isInKey = document.activeElement === this.key;
    const { selectionStart, selectionEnd } = isInKey ? this.key : this.value;
    const caret = { isInKey, start: selectionStart ?? 0, end: selectionEnd ?? 0 };
    return this.dialog.open || isSaving ? { key: unescaped(this.key.value), text: this.value.value, format, opened, isEdited, isSaving, caret } : null;
  }

  /** @param {Draft} draft */
  resume({ key, text, format, opened, isEdited, isSaving, caret }) {
    this.format = this.formats.value = format;
    this.value.value = text;
    this.begin(key, opened, isSaving ? 'Your draft was kept. The outcome of its put is unknown.' : 'Your draft was kept.');
    this.isEdited = isEdited;
    const field = caret.isInKey ? this.key : this.value;
    field.focus();
    field.setSelectionRange(caret.start, caret.end);
  }

  /**
   * @param {Bytes} value
   * @param {Format} format
   */
  show(value, format = formatOf(value)) {
    this.format = this.formats.value = format;
    this.value.value = toText(value, format);
  }

  /**
   * Choosing LF or CRLF sets the value's line endings. No other byte changes.
   *
   * @param {Format} format
   */
  convert(format) {
    const value = fromText(this.value.value, this.format);
    if (format !== 'escaped' && formatOf(value) === 'escaped') {
      this.formats.value = this.format;
      setText(part('put-note'), 'This value has bytes or mixed line endings that plain text would lose.');
    } else {
      this.show(value, format);
    }
  }

  /**
   * Inserts text whose carriage returns the text area would drop, and chooses a format that keeps them.
   *
   * @param {Event} event
   * @param {string | null | undefined} text
   */
  insert(event, text) {
    if (text?.includes('\r')) {
      event.preventDefault();
      this.isEdited = true;
      const { value, selectionStart, selectionEnd } = this.value;
      const start = fromText(value.slice(0, selectionStart), this.format) + bytesOf(text);
      this.show(start + fromText(value.slice(selectionEnd), this.format));
      this.value.selectionStart = this.value.selectionEnd = toText(start, this.format).length;
    }
  }

  /**
   * @param {Version | null} seen
   * @param {string} action the label of the button that saves
   * @param {string} note
   */
  expect(seen, action, note) {
    this.seen = seen;
    setText(this.saveButton, action);
    setText(part('put-note'), note);
    part('put-other').replaceChildren();
  }

  async save() {
    const key = unescaped(this.key.value);
    const value = fromText(this.value.value, this.format);
    if (key === '') {
      setText(part('put-note'), 'The key is missing.');
      return;
    }
    const form = partOf('put-fields', HTMLFieldSetElement);
    form.disabled = this.isSaving = true;
    setText(part('put-note'), 'Saving…');
    part('put-note').focus();
    try {
      const { isDone, revision, current } = await change(this.api, key, this.seen, value);
      if (isDone || current?.value === value) {
        this.dialog.close();
        this.onDone(key, isDone ? `Put at revision ${number(revision)}.` : 'The key already has this value.');
      } else {
        this.showConflict(current);
      }
    } catch (error) {
      this.showFailure(describeFailure('put', error));
    } finally {
      form.disabled = this.isSaving = false;
    }
  }

  /** @param {Entry | null} current */
  showConflict(current) {
    const lease = this.seen?.lease || this.opened?.lease;
    if (current) {
      const fate = lease && !current.lease ? ` It no longer has the lease ${lease}, so it does not expire.` : aboutLease(current);
      const note = `Not saved: the key ${this.seen ? 'has changed' : 'exists'}, and has the value below.${fate}`;
      this.expect(current, 'Replace', '');
      part('put-other').append(...showValue(current, SHOWN_CHARACTERS));
      this.showFailure(note);
    } else {
      this.expect(null, lease ? 'Create without a lease' : 'Create', '');
      this.showFailure(`Not saved: the key has been deleted${lease ? `, perhaps because its lease ${lease} has ended. A new key has no lease, and does not expire` : ''}.`);
    }
  }

  /** @param {string} note */
  showFailure(note) {
    this.dialog.showModal();
    setText(part('put-note'), note);
    part('put-note').focus();
  }
}
