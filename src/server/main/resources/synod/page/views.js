// The page's views. The URL names the current view, so that links and the browser's history buttons work.

import { byId, setHidden } from './dom.js';

const VIEWS = { '#/': 'cluster', '#/keys': 'keys', '#/paxos': 'paxos' };

function show() {
  const address = location.hash in VIEWS ? location.hash : '#/';
  for (const [hash, view] of Object.entries(VIEWS)) {
    setHidden(byId(`view-${view}`), hash !== address);
  }
  for (const link of byId('views').children) {
    if (link.getAttribute('href') === address) {
      link.setAttribute('aria-current', 'page');
    } else {
      link.removeAttribute('aria-current');
    }
  }
}

/** @param onChange called when another view is shown */
export function startViews(onChange) {
  addEventListener('hashchange', () => { show(); onChange(); });
  show();
}
