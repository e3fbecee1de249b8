// Reads and changes keys through etcd's JSON API. Its keys travel in the body, whereas a browser would normalize a path such as /v1/kv/.. or
// refuse a long one. All reads are linearizable, and every change is conditional.

import { NO_END, endOf } from './bytes.js';

/** @typedef {import('./api.js').Api} Api */
/** @typedef {import('./bytes.js').Bytes} Bytes */

/**
 * @typedef {object} Entry
 * @property {Bytes} key
 * @property {Bytes} value empty if only keys were read
 * @property {number} created
 * @property {number} changed the revision of the last change
 * @property {number} version
 * @property {string} lease in hexadecimal; empty if the key has none
 */

/** @typedef {{ key: string, value?: string, create_revision: string, mod_revision: string, version: string, lease?: string }} KeyValue */
/** @typedef {{ response_range?: { kvs?: KeyValue[] } }} Step */

/** A key, or a folder, whose `changed` is 0. @typedef {{ key: Bytes, changed: number }} Row */

/** @type {(kv: KeyValue) => Entry} */
const entryOf = (kv) => ({
  key: atob(kv.key),
  value: atob(kv.value ?? ''),
  created: Number(kv.create_revision),
  changed: Number(kv.mod_revision),
  version: Number(kv.version),
  lease: kv.lease ? BigInt(kv.lease).toString(16) : '',
});

/** @param {Step[]} steps */
const entriesOf = (steps) => steps.flatMap((step) => step.response_range?.kvs ?? []).map(entryOf);

/** @param {Bytes} key */
export const folderOf = (key) => key.slice(0, key.lastIndexOf('/') + 1);

/**
 * @param {Api} api
 * @param {Bytes} key
 * @param {object} options further fields of etcd's RangeRequest
 * @returns {Promise<{ entries: Entry[], count: number, more: boolean, revision: number }>}
 */
export async function range(api, key, options) {
  const { header, kvs = [], count = 0, more = false } = await api.json('POST', '/v3/kv/range', { key: btoa(key), ...options });
  return { entries: kvs.map(entryOf), count: Number(count), more, revision: Number(header.revision) };
}

/**
 * Reads some keys with their values, as they were at a revision.
 *
 * @param {Api} api
 * @param {Bytes[]} keys
 * @param {number} revision
 */
export async function readAll(api, keys, revision) {
  const success = keys.map((key) => ({ request_range: { key: btoa(key), revision } }));
  return keys.length === 0 ? [] : entriesOf((await api.json('POST', '/v3/kv/txn', { success })).responses);
}

/**
 * Lists the readable keys with a prefix at one revision. Keys that agree up to their next slash become one folder.
 *
 * @param {Api} api
 * @param {{ from: Bytes, to: Bytes }[]} readable
 * @param {Bytes} prefix
 * @param {Bytes} first the key at which the page begins
 * @param {number} limit
 * @returns {Promise<{ rows: Row[], next: Bytes, revision: number }>} `next` is empty on the last page
 */
export async function listFolder(api, readable, prefix, first, limit) {
  /** @type {Row[]} */
  const rows = [];
  let revision = 0;
  let next = first > prefix ? first : prefix;
  for (const { from, to } of readable) {
    const end = to < endOf(prefix) ? to : endOf(prefix);
    next = from > next ? from : next;
    for (let hasMore = true; hasMore && next < end;) {
      const page = await range(api, next, { range_end: btoa(end === NO_END ? '\0' : end), limit: limit + 1, keys_only: true, revision });
      revision ||= page.revision;
      hasMore = page.more;
      for (const { key, changed } of page.entries) {
        if (key < next) {
          continue;
        }
        if (rows.length === limit) {
          return { rows, next: key, revision };
        }
        const folder = key.slice(0, key.indexOf('/', folderOf(prefix).length) + 1);
        rows.push(folder ? { key: folder, changed: 0 } : { key, changed });
        next = folder ? endOf(folder) : `${key}\0`;
      }
    }
  }
  return { rows, next: '', revision };
}

/**
 * Changes a key if it is still what the user has seen. The key keeps its lease.
 *
 * @param {Api} api
 * @param {Bytes} key
 * @param {Pick<Entry, 'changed'> | null} seen null if the key must not exist
 * @param {Bytes | null} value null to delete the key
 * @returns {Promise<{ isDone: boolean, revision: number, current: Entry | null }>} `current` is the entry that prevented the change
 */
export async function change(api, key, seen, value) {
  const named = { key: btoa(key) };
  const { header, succeeded = false, responses } = await api.json('POST', '/v3/kv/txn', {
    compare: [{ ...named, target: 'MOD', result: 'EQUAL', mod_revision: seen?.changed ?? 0 }],
    success: [value === null ? { request_delete_range: named } : { request_put: { ...named, value: btoa(value), ignore_lease: seen !== null } }],
    failure: [{ request_range: named }],
  });
  return { isDone: succeeded, revision: Number(header.revision), current: entriesOf(responses)[0] ?? null };
}
