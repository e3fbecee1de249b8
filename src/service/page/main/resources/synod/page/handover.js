// Carries the sign-in across a reload, and across nothing else.
//
// A document that ends cannot tell a reload from a move to another address, where no sign-out could reach what it has stored. It therefore
// stores the token under a one-time pad, and puts the pad into a cookie that the browser deletes after some seconds. Either half alone is
// random, and the next document removes both.

import { arrayOf, bytesOf, textOf } from './bytes.js';

/** @typedef {{ token: string, place?: import('./places.js').Place }} Handover */

const NAME = 'synod-reload';
const SECONDS = 15;

/** A cookie holds 4,096 characters of base64, with its name. */
const MAX_BYTES = 2800;

/** Tabs share the cookie, so both halves begin with the same random bytes. */
const ID_BYTES = 8;

/** @type {(bytes: string, pad: string) => string} */
const masked = (bytes, pad) => String.fromCharCode(...arrayOf(bytes).map((byte, at) => byte ^ pad.charCodeAt(at)));

/** @type {(value: string, seconds: number) => void} */
const setCookie = (value, seconds) => { document.cookie = `${NAME}=${value}; Max-Age=${seconds}; Path=/; SameSite=Strict`; };

/** @param {Handover} handover */
export function handOver({ token, place }) {
  const secret = [{ token, place }, { token }].map((each) => bytesOf(JSON.stringify(each))).find(({ length }) => length <= MAX_BYTES);
  if (token && secret) {
    const pad = String.fromCharCode(...crypto.getRandomValues(new Uint8Array(ID_BYTES + secret.length)));
    setCookie(btoa(pad), SECONDS);
    sessionStorage.setItem(NAME, btoa(masked('\0'.repeat(ID_BYTES) + secret, pad)));
  }
}

/**
 * Removes what an earlier document has left, and returns it. The token is empty if the cookie has expired, or another tab has replaced it.
 *
 * @returns {Handover | null}
 */
export function takeOver() {
  const pad = document.cookie.match(`(?:^|; )${NAME}=([^;]*)`)?.[1];
  const stored = sessionStorage.getItem(NAME);
  setCookie('', 0);
  sessionStorage.clear();
  if (!stored) {
    return null;
  }
  const bytes = pad ? masked(atob(stored), atob(pad)) : '';
  return bytes.startsWith('\0'.repeat(ID_BYTES)) ? JSON.parse(textOf(bytes.slice(ID_BYTES)) ?? 'null') : { token: '' };
}
