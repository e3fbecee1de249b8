// The page's views. The URL names the current view, so that links and the browser's history buttons work.

import { byId, setHidden } from './dom.js';
import { listen } from './lifetime.js';

function show() {
  const links = [...byId('views').children];
  const current = links.find((link) => link.hash === location.hash.split('?')[0]) ?? links[0];
  links.forEach((link) => { link.ariaCurrent = link === current ? 'page' : null; });
  document.querySelectorAll('[data-views]').forEach((part) => setHidden(part, !part.dataset.views.includes(current.textContent)));
}

/** Switches to a view at once, so that the caller can scroll to its parts. */
export function showView(hash) {
  location.hash = hash;
  show();
}

/** Removes the views that need the nodes' events. */
export function keepViewsOfKeys() {
  [...byId('views').children].filter((link) => !['#/keys', '#/locks', '#/usage'].includes(link.hash)).forEach((link) => link.remove());
  show();
}

/** @param onChange called when another view is shown */
export function startViews(onChange) {
  listen(window, 'hashchange', () => { show(); onChange(); });
  show();
}
