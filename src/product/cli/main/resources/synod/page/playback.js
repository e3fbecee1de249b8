// Takes the place of main.js in `synod playback`: fills the player from a file of recorder.js.

import { Board } from './board.js';
import { byId, setAttribute, setText } from './dom.js';

function play(entries) {
  if (!entries.some(({ event }) => event?.kind === 'status')) {
    throw new Error('it ended before any node had reported');
  }
  const board = new Board();
  entries.forEach(({ status, event }) => (status ? board.configure({ ...status, permissions: [] }) : board.player.addEvent(event)));
  board.player.play();
  board.start(() => {});
}

// A recording has events, but not the store's keys.
document.querySelectorAll('[href="#/keys"], [href="#/locks"], [href="#/usage"]').forEach((link) => link.remove());
setText(byId('connection'), 'playback');
setAttribute(byId('connection'), 'data-state', 'recorded');
try {
  const lines = (await (await fetch('/data')).text()).trim().split('\n');
  play(lines.slice(1).map((line) => JSON.parse(line)));
} catch (error) {
  setText(byId('verdict'), 'The recording cannot be played:');
  setText(byId('reason'), `${error.message}. Record the run again.`);
}
