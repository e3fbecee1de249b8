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

const SHOWN_CHARACTERS = 1000;

/** @param {Entry | null} entry */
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
    /** The version that saving replaces; null if the key must not exist. @type {Entry | null} */
    this.seen = null;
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
    // The outcome of a write is shown in the dialog, so the dialog waits for it.
    this.dialog.addEventListener('cancel', (event) => this.saveButton.disabled && event.preventDefault());
  }

  /**
   * @param {Bytes} key
   * @param {Entry | null} entry null for a new key
   */
  open(key, entry) {
    setText(part('put-title'), entry ? 'Edit' : 'Put');
    this.key.value = escaped(key);
    this.key.readOnly = entry !== null;
    this.show(entry?.value ?? '');
    this.expect(entry, 'Save', entry ? `Saved only if the key is still at revision ${number(entry.changed)}.${aboutLease(entry)}` : '');
    this.dialog.showModal();
    (entry ? this.value : this.key).focus();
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
      const { value, selectionStart, selectionEnd } = this.value;
      const start = fromText(value.slice(0, selectionStart), this.format) + bytesOf(text);
      this.show(start + fromText(value.slice(selectionEnd), this.format));
      this.value.selectionStart = this.value.selectionEnd = toText(start, this.format).length;
    }
  }

  /**
   * @param {Entry | null} seen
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
    form.disabled = this.saveButton.disabled = true;
    try {
      const { isDone, revision, current } = await change(this.api, key, this.seen, value);
      if (isDone || current?.value === value) {
        this.dialog.close();
        this.onDone(key, isDone ? `Put at revision ${number(revision)}.` : 'The key already has this value.');
      } else {
        this.showConflict(current);
      }
    } catch (error) {
      setText(part('put-note'), describeFailure('put', error));
      part('put-note').focus();
    } finally {
      form.disabled = this.saveButton.disabled = false;
    }
  }

  /** @param {Entry | null} current */
  showConflict(current) {
    if (current) {
      this.expect(current, 'Replace', `Not saved: the key ${this.seen ? 'has changed' : 'exists'}, and has the value below.${aboutLease(current)}`);
      part('put-other').append(...showValue(current, SHOWN_CHARACTERS));
    } else {
      this.expect(null, 'Create', 'Not saved: the key has been deleted.');
    }
    part('put-note').focus();
  }
}
