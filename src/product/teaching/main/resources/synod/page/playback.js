// Takes the place of main.js in `synod playback`: fills the player from a file of recorder.js.

import { Board } from './board.js';
import { byId, setAttribute, setText } from './dom.js';

/** Parses the lines after the header. A download or a copy that was interrupted has only a part of its last line. */
function parse(lines) {
  return lines.flatMap((line, at) => {
    try {
      return at === 0 || line.trim() === '' ? [] : JSON.parse(line);
    } catch {
      if (at < lines.length - 1) {
        throw new Error(`line ${at + 1} is damaged`);
      }
      setText(byId('record-note'), `The recording is cut off in line ${at + 1}. It is played up to there.`);
      return [];
    }
  });
}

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
  play(parse((await (await fetch('/data')).text()).trim().split('\n')));
} catch (error) {
  setText(byId('verdict'), 'The recording cannot be played:');
  setText(byId('reason'), `${error.message}. Record the run again.`);
}
