// Shows a value as it is stored, and converts it to the text of an input field and back.

import { arrayOf, bytesOf, escaped, textOf, unescaped } from './bytes.js';
import { el, number, setText } from './dom.js';

/** @typedef {import('./bytes.js').Bytes} Bytes */

/** A text area turns every line break into LF, so the format says what its line breaks stand for. @typedef {'lf' | 'crlf' | 'escaped'} Format */

const PREVIEW_BYTES = 400;

const FORMATS = { lf: '', crlf: ', with CRLF line endings', escaped: String.raw`, with \xNN for each invisible byte` };

const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

/**
 * The most readable format that keeps every byte of a value.
 *
 * @type {(value: Bytes) => Format}
 */
export function formatOf(value) {
  const text = textOf(value);
  if (text === null || /(?![\t\n]|\r\n)\p{Cc}/u.test(text)) {
    return 'escaped';
  }
  return !text.includes('\r') ? 'lf' : /(?<!\r)\n/.test(text) ? 'escaped' : 'crlf';
}

/** @type {(value: Bytes, format: Format) => string} */
export const toText = (value, format) => (format === 'escaped' ? escaped(value, '\t\n') : (textOf(value) ?? '').replaceAll('\r\n', '\n'));

/** @type {(text: string, format: Format) => Bytes} */
export const fromText = (text, format) => (format === 'escaped' ? unescaped(text) : bytesOf(format === 'crlf' ? text.replaceAll('\n', '\r\n') : text));

/**
 * The start of a value, for one line of a table.
 *
 * @param {Bytes} value
 */
export function preview(value) {
  // The rest of a character is kept.
  const start = value.slice(0, PREVIEW_BYTES) + (value.slice(PREVIEW_BYTES, PREVIEW_BYTES + 3).match(/^[\x80-\xbf]+/)?.[0] ?? '');
  // Text that has no escapes needs none for its backslashes.
  const plain = escaped(start, '\t\n\r\\');
  return (plain === textOf(start) ? plain : escaped(start, '\t\n\r')) + (start.length < value.length ? '…' : '');
}

/**
 * Changes only the white space of valid JSON, so that its fields keep their order and its numbers their digits.
 *
 * @param {string} json
 */
function indented(json) {
  let depth = 0;
  const line = () => `\n${'  '.repeat(Math.min(depth, 40))}`;
  return (json.match(JSON_TOKEN) ?? []).map((token) => {
    switch (token) {
      case '{': case '[': depth++; return token + line();
      case '}': case ']': depth--; return line() + token;
      case ',': return token + line();
      case ':': return ': ';
      default: return token;
    }
  }).join('');
}

/** @param {string} text */
function isJsonStructure(text) {
  try {
    return JSON.parse(text) instanceof Object;
  } catch {
    return false;
  }
}

/**
 * @param {Bytes} value
 * @param {string} name
 */
function download(value, name) {
  const href = URL.createObjectURL(new Blob([arrayOf(value)], { type: 'application/octet-stream' }));
  el('a', { href, download: name }).click();
  URL.revokeObjectURL(href);
}

/**
 * Returns the elements that show an entry's value, and offer all of it.
 *
 * @param {import('./store.js').Entry} entry
 * @param {number} characters how much is shown at first
 * @returns {HTMLElement[]}
 */
export function showValue({ value, changed }, characters) {
  const format = formatOf(value);
  const text = toText(value, format);
  const isCut = text.length > characters;
  const shown = el('pre', { tabindex: 0 }, isCut ? `${text.slice(0, characters)}…` : text);
  /** @type {(label: string, click: (event: { target: HTMLElement }) => void) => HTMLElement} */
  const button = (label, click) => el('button', { type: 'button', click }, label);
  const all = button('Show all', () => { setText(shown, text); all.remove(); });
  const indent = button('Indent JSON', () => {
    const isIndented = indent.ariaPressed !== 'true';
    indent.ariaPressed = String(isIndented);
    setText(shown, isIndented ? indented(text) : text);
    all.remove();
  });
  const size = `Revision ${number(changed)}: ${number(value.length)} ${value.length === 1 ? 'byte' : 'bytes'}${FORMATS[format]}`;
  return [shown, el('p', { class: 'about' }, el('span', {}, size), isCut ? all : null, isJsonStructure(text) ? indent : null,
    button('Download', () => download(value, `value-${changed}`)))];
}
