// The key browser. Keys that share a prefix up to the next slash are grouped into one folder row. A side panel shows the selected key, its
// earlier values, and a form to edit it.

import { bytesOf, fromBase64, keyPath, retryTime, textOf, describeFailure } from './api.js';
import { byId, el, number, setHidden, setText } from './dom.js';
import { isSeen } from './seen.js';

const ROWS = 50;
const SHOWN = 200;

/** Values longer than this are truncated even in the detail view. */
const SHOWN_ALONE = 20000;

const EARLIER = 10;

/** Minimum interval between updates of the table, multiplied by the number of requests that the last update needed. */
const REFRESH_MILLIS = 2000;

/** Delay after the last keystroke before the keys are read. */
const TYPED_MILLIS = 150;

/** A key or value as text, truncated if it is long. */
export const shown = (bytes, length = SHOWN) => {
  const text = textOf(bytes);
  if (text === null) {
    return `${number(bytes.length)} bytes: ${Array.from(bytes.slice(0, 24), (byte) => byte.toString(16).padStart(2, '0')).join(' ')}`;
  }
  return text.length > length ? `${text.slice(0, length)}…` : text;
};

/** Formats a value for display; JSON is pretty-printed. */
function readable(bytes) {
  const text = textOf(bytes);
  if (text !== null && /^\s*[[{]/.test(text) && text.length <= SHOWN_ALONE) {
    try {
      // Preserve the digits of numbers if the browser supports it; a 64-bit ID would otherwise be rounded.
      const exact = (name, value, context) => (typeof value === 'number' && context ? JSON.rawJSON(context.source) : value);
      return JSON.stringify(JSON.parse(text, exact), null, 2);
    } catch {
      // The text looked like JSON but is invalid.
    }
  }
  return shown(bytes, SHOWN_ALONE);
}

/** Gives a text the line endings of the original value, because a text area turns all of them into LF. */
const withEndingsOf = (original, text) => text.replace(/\r\n?|\n/g, original.match(/\r\n?|\n/)?.[0] ?? '\n');

const folderOf = (path) => path.slice(0, path.lastIndexOf('/') + 1);

export class Keys {
  constructor(api, model) {
    this.api = api;
    this.model = model;
    this.after = '';
    this.next = '';
    this.slots = new Map();
    /** The selected key: { key, value, revision, created, version, lease } */
    this.chosen = null;
    this.edited = null;
    this.revision = 0;
    this.readAt = 0;
    this.retryAt = Infinity;
    this.retryPastAt = Infinity;
    this.requests = 1;
    byId('prefix').addEventListener('input', () => {
      clearTimeout(this.typing);
      this.typing = setTimeout(() => this.show(''), TYPED_MILLIS);
    });
    byId('up').addEventListener('click', () => this.open(folderOf(byId('prefix').value.replace(/\/$/, ''))));
    byId('first').addEventListener('click', () => this.show(''));
    byId('next').addEventListener('click', () => this.show(this.next));
    byId('put-open').addEventListener('click', () => this.edit(null));
    byId('put-save').addEventListener('click', () => this.save());
    byId('entry-edit').addEventListener('click', () => this.edit(this.chosen));
    byId('entry-delete').addEventListener('click', () => this.remove(this.chosen));
    // Without this, Enter in the key's field would close the dialog without saving.
    byId('put-key').addEventListener('keydown', (event) => {
      if (event.key === 'Enter') { event.preventDefault(); byId('put-value').focus(); }
    });
  }

  /** Shows the controls that the user has permission to use. */
  offer() {
    document.querySelectorAll('#put-open, #entry-edit, #entry-delete, #follow, #write, #start-writing, .keep-writing')
      .forEach((control) => setHidden(control, !this.model.may('write')));
  }

  open(folder) {
    byId('prefix').value = folder;
    this.show('');
  }

  /** @param after the last key of the previous page, already percent-encoded */
  async show(after = this.after, note = '', consistency = 'linearizable') {
    const prefix = byId('prefix').value;
    this.readAt = Date.now();
    this.retryAt = Infinity;
    try {
      const page = await this.read(prefix, after, consistency);
      if (prefix !== byId('prefix').value) {
        return;
      }
      this.after = after;
      this.next = page.next;
      this.revision = page.revision;
      byId('keys').tBodies[0].replaceChildren(...page.rows.map((row) => this.row(row, folderOf(prefix))));
      this.markChosen();
      setHidden(byId('next'), !page.next);
      setHidden(byId('first'), !after);
      setHidden(byId('up'), folderOf(prefix) === '');
      setText(byId('keys-note'), note || (page.rows.length === 0 ? 'No keys.' : ''));
      const chosen = page.rows.find(({ entry }) => entry && entry.key64 === this.chosen?.key64)?.entry;
      if (chosen && chosen.modRevision !== this.chosen.modRevision) {
        this.choose(chosen);
      }
    } catch (error) {
      setText(byId('keys-note'), `Cannot read: ${error.message}`);
      this.retryAt = retryTime(error);
    }
  }

  /** Reads a page of { folder } and { entry } rows, skipping the keys inside folders. */
  async read(prefix, after, consistency) {
    const rows = [];
    let next = after;
    let revision = 0;
    for (this.requests = 0; rows.length < ROWS && next !== null; this.requests++) {
      const query = `limit=${ROWS - rows.length}&consistency=${consistency}&prefix=${encodeURIComponent(prefix)}${next ? `&after=${next}` : ''}`;
      const page = await this.api.json('GET', `/v1/kv?${query}`);
      revision = page.revision;
      next = page.next;
      for (const entry of page.entries) {
        const end = entry.key?.indexOf('/', folderOf(prefix).length) ?? -1;
        if (end < 0) {
          rows.push({ entry });
        } else if (rows.at(-1)?.folder !== entry.key.slice(0, end + 1)) {
          rows.push({ folder: entry.key.slice(0, end + 1) });
        }
      }
      const last = rows.at(-1)?.folder;
      if (next !== null && last && page.entries.at(-1).key?.startsWith(last)) {
        // UTF-8 text never contains this byte, so all keys in the folder sort before it.
        next = `${encodeURIComponent(last)}%FF`;
      }
    }
    return { rows, next, revision };
  }

  /** Repeats failed reads. Refreshes the table from the node's local replica, unless the user is interacting with it. */
  refresh() {
    if (!isSeen(byId('keys').closest('section'))) {
      return;
    }
    if (this.chosen && Date.now() >= this.retryPastAt) {
      this.showPast(this.chosen, fromBase64(this.chosen.key64));
    }
    const isBusy = byId('put-dialog').open || byId('keys').contains(document.activeElement) || document.activeElement === byId('prefix');
    const isDue = Date.now() - this.readAt > REFRESH_MILLIS * this.requests;
    if (Date.now() >= this.retryAt) {
      this.show();
    } else if (this.model.revision() > this.revision && isDue && !isBusy) {
      this.show(this.after, '', 'stale');
    }
  }

  row({ folder, entry }, parent) {
    const name = folder ?? shown(fromBase64(entry.key64));
    const open = folder ? () => this.open(folder) : () => this.choose(entry);
    const label = name.startsWith(parent) ? name.slice(parent.length) : name;
    return el('tr', { 'data-key': entry?.key64 },
      el('td', {}, el('button', { type: 'button', class: folder ? 'folder' : 'key', 'aria-label': name, click: open }, label || '(empty)')),
      el('td', {}, folder ? '' : shown(fromBase64(entry.value64))));
  }

  markChosen() {
    for (const row of byId('keys').tBodies[0].rows) {
      row.classList.toggle('chosen', this.chosen !== null && row.dataset.key === this.chosen.key64);
    }
  }

  /** Shows the details of a key. */
  choose(entry) {
    this.chosen = entry;
    this.markChosen();
    const key = fromBase64(entry.key64);
    const slot = this.slots.get(entry.modRevision) ?? this.model.keySlots.get(shown(key));
    setHidden(byId('entry'), false);
    setText(byId('entry-key'), shown(key));
    setText(byId('entry-note'), [
      `Changed at revision ${number(entry.modRevision)}${slot === undefined ? '' : `, slot ${number(slot)}`}`,
      `created at ${number(entry.createRevision)}`,
      `version ${number(entry.version)}`,
      ...(entry.lease ? [`lease ${entry.lease}`] : []),
    ].join('; '));
    setText(byId('entry-value'), readable(fromBase64(entry.value64)));
    this.showPast(entry, key);
    byId('entry').scrollIntoView({ block: 'nearest' });
  }

  /** Reads the key's most recent earlier versions. */
  async showPast(entry, key) {
    this.retryPastAt = Infinity;
    const found = [];
    let note = '';
    let { modRevision } = entry;
    while (modRevision > entry.createRevision && found.length < EARLIER) {
      try {
        const response = await this.api.request('GET', `${keyPath(key)}?revision=${modRevision - 1}`);
        modRevision = Number(response.headers.get('ETag').replaceAll('"', ''));
        found.push({ modRevision, value: new Uint8Array(await response.arrayBuffer()) });
      } catch (error) {
        note = error.status === 410 ? 'Older values were compacted.' : `Cannot read: ${error.message}`;
        this.retryPastAt = retryTime(error);
        break;
      }
    }
    if (this.chosen !== entry) {
      return;
    }
    byId('past').replaceChildren(...found.map((one) =>
      el('li', {}, el('span', { class: 'soft' }, `revision ${number(one.modRevision)}`), ' ', el('code', {}, shown(one.value)))));
    setText(byId('past-note'), note || (found.length === 0 ? 'No earlier values.' : found.length === EARLIER ? `Only the last ${EARLIER} are shown.` : ''));
  }

  edit(entry) {
    const key = entry && textOf(fromBase64(entry.key64));
    const value = entry ? textOf(fromBase64(entry.value64)) : '';
    if (value === null || (entry && key === null) || withEndingsOf(value, value) !== value) {
      setText(byId('entry-note'), 'Binary data and text with mixed line endings cannot be edited here. Use the put command.');
      return;
    }
    this.edited = entry;
    setText(byId('put-title'), entry ? 'Edit' : 'Put');
    byId('put-key').value = key ?? folderOf(byId('prefix').value);
    byId('put-key').readOnly = entry !== null;
    byId('put-value').value = value;
    setText(byId('put-note'), entry ? `Saved only if the key is still at revision ${entry.modRevision}.` : '');
    byId('put-dialog').showModal();
    byId(entry ? 'put-value' : 'put-key').focus();
  }

  async save() {
    const key = this.edited ? fromBase64(this.edited.key64) : bytesOf(byId('put-key').value);
    if (key.length === 0) {
      setText(byId('put-note'), 'The key is missing.');
      return;
    }
    const value = withEndingsOf(this.edited ? textOf(fromBase64(this.edited.value64)) : '', byId('put-value').value);
    const headers = this.edited ? { 'If-Match': `"${this.edited.modRevision}"` } : {};
    try {
      const answer = await this.write('PUT', key, headers, value, this.edited?.lease ? `?lease=${this.edited.lease}` : '');
      byId('put-dialog').close();
      this.show(this.after, `Put at revision ${number(answer.revision)}, slot ${number(answer.slot)}.`);
    } catch (error) {
      setText(byId('put-note'), describeFailure('put', error));
    }
  }

  async remove({ key64, modRevision }) {
    const key = fromBase64(key64);
    if (!confirm(`Delete ${shown(key)}?`)) {
      return;
    }
    try {
      const answer = await this.write('DELETE', key, { 'If-Match': `"${modRevision}"` });
      this.chosen = null;
      setHidden(byId('entry'), true);
      this.show(this.after, `Deleted ${shown(key)} at revision ${number(answer.revision)}, slot ${number(answer.slot)}.`);
    } catch (error) {
      this.show(this.after, describeFailure('delete', error));
    }
  }

  /** Returns { revision, slot } of the write. The query is empty, or begins with a question mark. */
  async write(method, key, headers = {}, body = undefined, query = '') {
    const response = await this.api.request(method, keyPath(key) + query, { headers, body });
    const revision = Number(response.headers.get('Synod-Revision'));
    const slot = Number(response.headers.get('Synod-Slot'));
    this.slots.set(revision, slot);
    if (this.slots.size > SHOWN) {
      this.slots.delete(this.slots.keys().next().value);
    }
    return { revision, slot };
  }
}
