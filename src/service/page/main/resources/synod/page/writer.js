// The page's own writes, which give the picture something to show. The switch "Keep writing" writes one key at a time. Nothing runs on the
// nodes, so the writes end with the page.

import { describeFailure, retryTime } from './api.js';
import { byId } from './dom.js';

/** "Keep writing" rotates through the keys slow/1 to slow/5. */
const PREFIX = 'slow/';
const KEYS = 5;

/** The pause after a write, in which the picture shows its messages. */
const PAUSE_MILLIS = 2500;

/** Long enough for a stopped acceptor to return, so that a write without a quorum is seen to complete. */
const TIMEOUT_SECONDS = 60;

export class Writer {
  /**
   * @param report receives the events write-sent and write-answered
   * @param announce shows a sentence to the user
   */
  constructor(api, report, announce) {
    this.api = api;
    this.report = report;
    this.announce = announce;
    this.switches = document.querySelectorAll('.keep-writing input');
    this.isOn = false;
    this.isFailing = false;
    this.count = 0;
    /** When the next write is due; Infinity while one is in flight. */
    this.writeAt = 0;
    this.switches.forEach((each) => each.addEventListener('change', () => this.turn(each.checked)));
    byId('start-writing').addEventListener('click', () => this.turn(true));
  }

  turn(isOn) {
    this.isOn = isOn;
    this.isFailing = false;
    this.switches.forEach((each) => { each.checked = isOn; });
  }

  /** Writes the time to a key below slow/, and returns the write's slot. */
  async write(name) {
    const writes = `PUT ${PREFIX}${name}`;
    this.report({ kind: 'write-sent', writes });
    try {
      const options = { body: new Date().toISOString(), millis: 1000 * (TIMEOUT_SECONDS + 1) };
      const response = await this.api.request('PUT', `/v1/kv/${PREFIX}${name}?timeout=${TIMEOUT_SECONDS}s`, options);
      return Number(response.headers.get('Synod-Slot'));
    } finally {
      this.report({ kind: 'write-answered', writes });
    }
  }

  /** Writes the next key if that is due. */
  async refresh() {
    if (!this.isOn || Date.now() < this.writeAt) {
      return;
    }
    this.writeAt = Infinity;
    try {
      await this.write((this.count++ % KEYS) + 1);
      this.isFailing = false;
    } catch (error) {
      if (retryTime(error) === Infinity) {
        this.turn(false);
        this.announce(`Keep writing is off. ${describeFailure('write', error)}`);
      } else if (!this.isFailing) {
        // An outage is announced once, and the status then explains it.
        this.isFailing = true;
        this.announce(describeFailure('write', error));
      }
    } finally {
      this.writeAt = Date.now() + PAUSE_MILLIS;
    }
  }
}
