// Reads the event stream, resumes it after an interruption, and fails over to another node when its node is unreachable.

import { Refusal } from './api.js';
import { atEnd } from './lifetime.js';

/**
 * Time without data after which the stream no longer counts as live. After twice this time, it counts as broken. A node sends its own
 * progress twice a second.
 */
const QUIET_MILLIS = 1500;
const FIRST_ANSWER_MILLIS = 3000;
const PROBE_MILLIS = 1000;

/** A page that is hidden for this long closes its stream, so that the nodes needn't collect events for it. */
const HIDDEN_MILLIS = 10000;

/** Wraps a listener, so that its exception reaches the browser's console and is not mistaken for a lost connection. */
const isolated = (listener) => (argument) => {
  try {
    listener(argument);
  } catch (error) {
    reportError(error);
  }
};

export class Stream {
  /**
   * Calls onEvent(event), and onState({ state, since, detail, address, refusal }) with state: connecting, live, quiet, limited, lost, unauthorized.
   *
   * @param probe fails unless the node answers the caller. With it, the stream follows a node even if the caller may not read its events,
   *     in the state limited
   */
  constructor(api, onEvent, onState, probe) {
    this.probe = probe;
    this.api = api;
    this.onData = isolated((data) => onEvent(JSON.parse(data)));
    this.onState = isolated(onState);
    this.bases = [''];
    this.at = 0;
    this.lastId = '';
    this.since = Date.now();
    this.wake = () => {};
    this.stop = () => {};
    this.isAsleep = false;
    this.isClosed = false;
    /** By address, why a node that answers sends no events, for example because its cluster has not formed. */
    this.refusals = new Map();
  }

  /** The address of the node that the stream reads, or tries to read. */
  get base() {
    return this.bases[this.at];
  }

  /** Sets the nodes' addresses, this page's own first. */
  nodes(bases, current = this.base) {
    this.bases = bases;
    this.at = Math.max(0, bases.indexOf(current));
  }

  /** Closes the stream when the page has been hidden for long, and resumes it when the page is visible again. */
  visibilityChanged() {
    clearTimeout(this.hiding);
    if (document.hidden) {
      this.hiding = setTimeout(() => { this.isAsleep = true; this.stop(); }, HIDDEN_MILLIS);
    } else if (this.isAsleep) {
      this.isAsleep = false;
      this.wake();
    }
  }

  /** Closes the stream permanently. */
  close() {
    this.isClosed = true;
    this.isAsleep = false;
    clearTimeout(this.hiding);
    this.stop();
    this.wake();
  }

  async run() {
    atEnd(() => this.close());
    let failures = 0;
    while (!this.isClosed) {
      if (this.isAsleep) {
        await this.pause(600000);
        continue;
      }
      const { base } = this;
      this.api.moveTo(base);
      this.report('connecting', '');
      try {
        const onLive = () => { failures = 0; };
        await this.read(onLive).catch((error) => (error.status === 403 && this.probe ? this.follow(onLive) : Promise.reject(error)));
      } catch (error) {
        this.refusals.set(base, error instanceof Refusal ? `${this.nameOf(base)} reports: ${error.message}.` : '');
        if (error instanceof Refusal && (error.status === 401 || error.status === 403)) {
          this.report('unauthorized', error.status === 401 ? 'sign in' : error.message);
          await this.pause(600000);
          continue;
        }
      }
      if (this.isAsleep) {
        continue;
      }
      this.report('lost', '');
      if (++failures > 1 || this.bases.length === 1) {
        await this.pause(failures <= this.bases.length ? 150 : 1000);
      }
      this.at = (this.at + 1) % this.bases.length;
    }
  }

  nameOf(base) {
    return base === '' ? location.host : base.replace(/^https?:\/\//, '');
  }

  report(state, detail) {
    if (this.isClosed) {
      return;
    }
    if (state !== this.state) {
      this.state = state;
      this.since = state === 'connecting' && this.lostAt ? this.lostAt : Date.now();
    }
    if (state === 'lost') {
      this.lostAt ??= Date.now();
    } else if (state === 'live' || state === 'limited') {
      this.lostAt = null;
      this.refusals.clear();
    }
    this.onState({ state, detail, address: this.nameOf(this.base), since: this.lostAt ?? this.since, refusal: [...this.refusals.values()].find(Boolean) });
  }

  pause(millis) {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, this.isClosed ? 0 : millis);
      this.wake = () => { clearTimeout(timer); resolve(); };
    });
  }

  /** Probes the node until it fails, or the page is hidden. */
  async follow(onLive) {
    while (!this.isAsleep && !this.isClosed) {
      await this.probe();
      this.report('limited', '');
      onLive();
      await this.pause(PROBE_MILLIS);
    }
  }

  async read(onLive) {
    const abort = new AbortController();
    this.stop = () => abort.abort();
    let timer = setTimeout(() => abort.abort(), FIRST_ANSWER_MILLIS);
    try {
      const headers = this.lastId ? { 'Last-Event-ID': this.lastId } : {};
      const response = await this.api.request('GET', '/v1/events', { headers, signal: abort.signal, millis: Infinity });
      const reader = response.body.getReader();
      const decoder = new TextDecoder();
      let rest = '';
      for (;;) {
        const { done, value } = await reader.read();
        if (done) {
          return;
        }
        clearTimeout(timer);
        // With two timers, a browser that was busy for long reads the waiting data before it gives up the node.
        timer = setTimeout(() => {
          this.report('quiet', '');
          timer = setTimeout(() => abort.abort(), QUIET_MILLIS);
        }, QUIET_MILLIS);
        if (this.state !== 'live') {
          this.report('live', '');
          onLive();
        }
        rest = this.take(rest + decoder.decode(value, { stream: true }));
      }
    } finally {
      clearTimeout(timer);
    }
  }

  /** Handles the complete events in the text, and returns the rest. */
  take(text) {
    let start = 0;
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n', start)) {
      let data = '';
      for (const line of text.slice(start, end).split('\n')) {
        if (line.startsWith('data: ')) {
          data += line.slice(6);
        } else if (line.startsWith('id: ')) {
          this.lastId = line.slice(4);
        }
      }
      if (data && !this.isClosed) {
        this.onData(data);
      }
      start = end + 2;
    }
    return text.slice(start);
  }
}
