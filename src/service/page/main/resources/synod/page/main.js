// Starts the page, and starts it over.
//
// A browser keeps storage for each address, and a page cannot clear that of another node. Everything therefore lives in the memory of this
// one document, which never loads another node's document. To forget what it has read, the page replaces all of its elements and objects,
// and only what is named in `Kept` survives.

import { handOver, takeOver } from './handover.js';
import { endLifetime } from './lifetime.js';
import { Page } from './page.js';

/** @typedef {import('./page.js').Kept} Kept */

const LEFT = 'A sign-in ends when you leave the page.';
const NOT_HANDED_OVER = 'Your sign-in did not survive the reload, which took too long or coincided with that of another tab.';

/** The document as it was served, without any data. */
const [markup, title] = [document.body.innerHTML, document.title];

/** Null while the document waits in the browser's history. @type {Page | null} */
let page = null;
/** @type {Kept['nodes']} */
let nodes;

function clear() {
  endLifetime();
  page = null;
  document.body = Object.assign(document.createElement('body'), { innerHTML: markup });
  document.title = title;
  performance.clearResourceTimings();
}

/** @param {Kept} kept */
function start(kept) {
  clear();
  if (kept.token) {
    // The browser lists the URLs of requests, which can name keys. It adds an aborted request only after the list has been cleared.
    performance.setResourceTimingBufferSize(0);
  }
  page = new Page(kept, start);
}

/** Returns what a new document begins with. */
function firstKept(handover) {
  const type = performance.getEntriesByType('navigation')[0]?.type;
  if (type === 'reload' && handover) {
    return handover.token ? handover : { reason: NOT_HANDED_OVER };
  }
  return { reason: handover || type === 'back_forward' ? LEFT : '' };
}

addEventListener('pagehide', ({ persisted }) => {
  // A document that the browser keeps for its history is not being reloaded.
  if (page && !persisted) {
    handOver({ token: page.session.token, place: page.keys.place });
  }
  nodes = page?.kept().nodes;
  clear();
});
addEventListener('pageshow', ({ persisted }) => {
  if (persisted) {
    takeOver();
    start({ nodes, reason: LEFT });
  }
});

start(firstKept(takeOver()));
