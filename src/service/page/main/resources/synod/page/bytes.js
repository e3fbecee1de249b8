// Keys and values are bytes. The page keeps them as strings with one character for each byte, as atob returns them, so that they compare
// in the store's order. This file converts them to text that a person can read and edit, and back, without changing a byte.

/** @typedef {string} Bytes */

/** Sorts after all keys, and stands for the end of a range that has none. */
export const NO_END = '\u0100';

/** What may need an escape: a sequence that looks like UTF-8, a byte that is not printable ASCII, or a backslash that looks like an escape. */
const SPECIAL = /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[^ -~]|\\(?=x[0-9a-fA-F]{2})/g;

const INVISIBLE = /[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]/u;

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** @param {string} byte */
const hex = (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0');

/** @type {(match: string, digits: string) => Bytes} */
const fromHex = (match, digits) => String.fromCharCode(parseInt(digits, 16));

/** @param {Bytes} bytes */
export const arrayOf = (bytes) => Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));

/** @type {(text: string) => Bytes} */
export const bytesOf = (text) => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/**
 * Decodes UTF-8; null if the bytes are invalid.
 *
 * @param {Bytes} bytes
 */
export function textOf(bytes) {
  try {
    return UTF8.decode(arrayOf(bytes));
  } catch {
    return null;
  }
}

/**
 * Writes bytes as text, with \xNN for each byte that is not part of a visible character. Different bytes give different texts.
 *
 * @param {Bytes} bytes
 * @param {string} kept the control characters that are not escaped
 */
export const escaped = (bytes, kept = '') => bytes.replace(SPECIAL, (match) => {
  if (match.length === 1) {
    return kept.includes(match) ? match : `\\x${hex(match)}`;
  }
  const text = textOf(match);
  return text === null || INVISIBLE.test(text) ? Array.from(match, (byte) => `\\x${hex(byte)}`).join('') : text;
});

/** @param {string} text */
export const unescaped = (text) => bytesOf(text).replace(/\\x([0-9a-fA-F]{2})/g, fromHex);

/**
 * Encodes bytes as the value of a query parameter.
 *
 * @param {Bytes} bytes
 */
export const percentEncoded = (bytes) => bytes.replace(/[^\w./-]/g, (byte) => `%${hex(byte).toUpperCase()}`);

/** @param {string} text */
export const percentDecoded = (text) => bytesOf(text).replace(/%([0-9a-fA-F]{2})/g, fromHex);

/**
 * The first key after all keys with a prefix.
 *
 * @param {Bytes} prefix
 */
export function endOf(prefix) {
  const last = [...prefix].findLastIndex((byte) => byte !== '\xff');
  return last < 0 ? NO_END : prefix.slice(0, last) + String.fromCharCode(prefix.charCodeAt(last) + 1);
}
