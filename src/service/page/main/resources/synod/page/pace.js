// Repeats a view's read while the view is on the screen. A slow read is repeated less often, so that an open page costs a node little.

import { isSeen } from './seen.js';

const PAUSE_MILLIS = 1500;
const LONGEST_PAUSE_MILLIS = 5000;

/** The pause is at least this many times as long as the read. */
const PAUSE_FACTOR = 5;

export class Pace {
  /**
   * @param {HTMLElement} view
   * @param {(outdated: AbortSignal) => Promise<unknown>} read must show nothing once its signal is aborted
   */
  constructor(view, read) {
    this.view = view;
    this.read = read;
    this.current = new AbortController();
    /** Infinity while a read is in flight. */
    this.dueAt = 0;
  }

  /** Discards the read in flight, and makes the next one due. */
  restart() {
    this.current.abort();
    this.current = new AbortController();
    this.dueAt = 0;
  }

  async refresh() {
    const startedAt = Date.now();
    if (!isSeen(this.view) || startedAt < this.dueAt) {
      return;
    }
    const { signal } = this.current;
    this.dueAt = Infinity;
    await this.read(signal);
    if (!signal.aborted) {
      this.dueAt = Date.now() + Math.min(LONGEST_PAUSE_MILLIS, Math.max(PAUSE_MILLIS, PAUSE_FACTOR * (Date.now() - startedAt)));
    }
  }
}
