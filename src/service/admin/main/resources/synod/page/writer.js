// The switch "Keep writing". It writes one key at a time, so that there is Paxos to watch. Nothing runs on the nodes, so the writes end with the page.

import { bytesOf, describeFailure, retryTime } from './api.js';
import { byId } from './dom.js';

/** The writes rotate through the keys slow/1 to slow/5. */
const PREFIX = 'slow/';
const KEYS = 5;

/** The pause after a write, in which the picture shows its messages. */
const PAUSE_MILLIS = 2500;

export class Writer {
  /** @param announce shows a sentence to the user */
  constructor(keys, announce) {
    this.keys = keys;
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

  /** Writes the next key if that is due. */
  async refresh() {
    if (!this.isOn || Date.now() < this.writeAt) {
      return;
    }
    this.writeAt = Infinity;
    try {
      await this.keys.write('PUT', bytesOf(`${PREFIX}${(this.count++ % KEYS) + 1}`), {}, new Date().toISOString());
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
