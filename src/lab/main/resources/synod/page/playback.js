// Takes the place of main.js in `synod playback`: feeds the model from a file of recorder.js, on the recording's clock.

import { Board } from './board.js';
import { byId, clock, el, setAttribute, setText } from './dom.js';
import { Model } from './model.js';

const SPEEDS = [0.25, 1, 4, 16];

const minutes = (millis) => `${Math.floor(millis / 60000)}:${String(Math.floor(millis / 1000) % 60).padStart(2, '0')}`;

class Player {
  constructor(entries) {
    this.entries = entries;
    this.first = entries.find(({ event }) => event?.kind === 'status')?.at;
    if (this.first === undefined) {
      throw new Error('it ended before any node had reported');
    }
    this.length = entries.at(-1).at - this.first;
    /** The index of the first entry that the model hasn't taken. */
    this.next = 0;
    this.now = this.first;
    this.model = new Model(() => this.now);
    this.board = new Board(this.model);
    this.isPlaying = true;
    this.tickedAt = performance.now();
  }

  start() {
    document.querySelector('main').prepend(el('section', { class: 'player', 'aria-label': 'Playback' },
      el('button', { id: 'play', type: 'button', class: 'primary', click: () => this.toggle() }, 'Pause'),
      el('input', { id: 'position', type: 'range', max: this.length, value: 0, 'aria-label': 'Position', input: ({ target }) => this.seek(target.valueAsNumber) }),
      el('span', { id: 'elapsed' }),
      el('select', { id: 'speed', 'aria-label': 'Speed' }, ...SPEEDS.map((speed) => el('option', { value: speed, selected: speed === 1 }, `${speed}×`)))));
    // The time in a hidden tab doesn't count.
    document.addEventListener('visibilitychange', () => { this.tickedAt = performance.now(); });
    this.board.start(() => this.tick());
  }

  get position() {
    return this.now - this.first;
  }

  toggle() {
    this.isPlaying = !this.isPlaying;
    if (this.isPlaying && this.position === this.length) {
      this.seek(0);
    }
  }

  tick() {
    const passed = performance.now() - this.tickedAt;
    this.tickedAt += passed;
    if (this.isPlaying) {
      this.seek(Math.min(this.length, this.position + Math.round(passed * Number(byId('speed').value))));
      this.isPlaying = this.position < this.length;
    }
    byId('position').value = this.position;
    setText(byId('play'), this.isPlaying ? 'Pause' : 'Play');
    setText(byId('elapsed'), `${minutes(this.position)} / ${minutes(this.length)}`);
    setText(byId('connection'), `recorded at ${clock(this.now)}`);
  }

  /** Moves to a position in milliseconds; to an earlier one by starting over. */
  seek(position) {
    if (position < this.position) {
      this.model.reset();
      this.board.plots.rebuild();
      this.next = 0;
    }
    while (this.entries[this.next]?.at <= this.first + position) {
      const { at, status, event } = this.entries[this.next++];
      this.now = at;
      if (status) {
        this.board.configure({ ...status, permissions: [] });
      } else {
        this.model.take(event);
      }
    }
    this.now = this.first + position;
  }
}

// A recording has events, but not the store's keys.
document.querySelectorAll('[href="#/keys"], [href="#/locks"]').forEach((link) => link.remove());
setText(byId('connection'), 'playback');
setAttribute(byId('connection'), 'data-state', 'recorded');
try {
  const lines = (await (await fetch('/data')).text()).trim().split('\n');
  new Player(lines.slice(1).map((line) => JSON.parse(line))).start();
} catch (error) {
  setText(byId('verdict'), 'The recording cannot be played:');
  setText(byId('reason'), `${error.message}. Record the run again.`);
}
