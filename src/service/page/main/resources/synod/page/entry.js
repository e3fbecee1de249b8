// The panel of the selected key, with its value and its earlier values. It reads its key by itself, so it is current whatever the table shows.

import { Refusal, messageOf } from './api.js';
import { escaped } from './bytes.js';
import { el, number, setHidden, setText } from './dom.js';
import { part, partOf } from './parts.js';
import { linkToKey } from './places.js';
import { range } from './store.js';
import { showValue } from './value.js';

/** @typedef {import('./store.js').Entry} Entry */

const SHOWN_CHARACTERS = 20000;
const EARLIER = 10;
const EARLIER_CHARACTERS = 200;

/** The gRPC status of a revision that has been compacted. */
const OUT_OF_RANGE = 11;

export class EntryPanel {
  /** @param {import('./api.js').Api} api */
  constructor(api) {
    this.api = api;
    /** Empty if no key is selected. */
    this.key = '';
    /** Whether the selected key has not been shown yet. */
    this.isNew = false;
    /** The version that is shown. @type {Entry | null} */
    this.entry = null;
    /** The earlier versions that are shown, by the revision that replaced them. @type {Map<number, HTMLElement>} */
    this.past = new Map();
    /** The version whose predecessors have been read. @type {Entry | null} */
    this.pastOf = null;
  }

  /** @param {import('./bytes.js').Bytes} key */
  select(key) {
    if (key !== this.key) {
      this.key = key;
      this.clear('Reading…');
      setText(part('entry-key'), escaped(key));
      partOf('entry-link', HTMLAnchorElement).href = linkToKey(key);
      setHidden(part('entry'), key === '');
      this.isNew = true;
      part('entry').scrollIntoView({ block: 'nearest' });
    }
  }

  /** @param {string} note */
  clear(note) {
    this.entry = null;
    this.past.clear();
    setText(part('entry-note'), note);
    setHidden(part('entry-details'), true);
    ['entry-value', 'past', 'past-note'].forEach((id) => part(id).replaceChildren());
  }

  /**
   * Reads the key, and its value only if that has changed.
   *
   * @param {AbortSignal} outdated is aborted when a later read has begun
   */
  async read(outdated) {
    if (this.key === '') {
      return;
    }
    try {
      const { entries: [newer], count, revision } = await range(this.api, this.key, { min_mod_revision: (this.entry?.changed ?? 0) + 1 });
      outdated.throwIfAborted();
      if (count === 0) {
        this.clear(`This key does not exist at revision ${number(revision)}.`);
      } else if (newer) {
        this.show(newer);
      }
    } catch (error) {
      if (!outdated.aborted) {
        this.clear(`Cannot read: ${messageOf(error)}`);
      }
      return;
    }
    if (this.entry && this.entry !== this.pastOf) {
      await this.readPast(this.entry, outdated);
    }
  }

  /** @param {Entry} entry */
  show(entry) {
    if (entry.created !== this.entry?.created) {
      this.clear('');
    }
    this.entry = entry;
    const lease = entry.lease ? `; lease ${entry.lease}` : '';
    setText(part('entry-note'), `Version ${number(entry.version)}; created at revision ${number(entry.created)}${lease}`);
    part('entry-value').replaceChildren(...showValue(entry, SHOWN_CHARACTERS));
    setHidden(part('entry-details'), false);
    if (this.isNew) {
      // The panel has grown since it was selected.
      this.isNew = false;
      part('entry').scrollIntoView({ block: 'nearest' });
    }
  }

  /**
   * @param {Entry} entry
   * @param {AbortSignal} outdated
   */
  async readPast(entry, outdated) {
    /** @type {Map<number, HTMLElement>} */
    const found = new Map();
    let note = entry.version === 1 ? 'No earlier values.' : entry.version - 1 > EARLIER ? `Only the last ${EARLIER} are shown.` : '';
    let isComplete = true;
    try {
      for (let later = entry; later.changed > later.created && found.size < EARLIER && !outdated.aborted;) {
        const [earlier] = (await range(this.api, entry.key, { revision: later.changed - 1 })).entries;
        // An element that is kept stays unfolded.
        found.set(later.changed, this.past.get(later.changed) ?? el('li', {}, ...showValue(earlier, EARLIER_CHARACTERS)));
        later = earlier;
      }
    } catch (error) {
      isComplete = error instanceof Refusal && error.code === OUT_OF_RANGE;
      note = isComplete ? 'Older values were compacted.' : `Cannot read: ${messageOf(error)}`;
    }
    if (!outdated.aborted) {
      this.past = found;
      this.pastOf = isComplete ? entry : null;
      part('past').replaceChildren(...found.values());
      setText(part('past-note'), note);
    }
  }
}
