// Turns the news into the timeline's bars: the reign of each leader, and each outage of a role or a node.

import { ballotOf, isAbove } from './ballots.js';

/** An event, with the fields of all kinds that matter here. @typedef {{ kind: string, node: string, at: number, atMicros: number, reportMicros: number, role: string, ballot: string }} News */

/**
 * @typedef {object} Bar
 * @property {News} event the event with which it begins
 * @property {string} lane
 * @property {string} label
 * @property {string} kind
 * @property {string} [node] the leader
 * @property {number} from
 * @property {number} to
 */

/**
 * @param {News[]} news in order of time
 * @param {number} now the end of the bars that have not ended
 * @param {(ballot: import('./ballots.js').Ballot, micros: number) => boolean} ledAfter whether a ballot is known to have led after a time
 */
export function bars(news, now, ledAfter) {
  /** @type {Bar[]} */
  const all = [];
  /** @type {Map<string, Bar>} */
  const open = new Map();
  /** @type {(key: string, at: number) => void} */
  const end = (key, at) => {
    const bar = open.get(key);
    if (bar) {
      bar.to = at;
      open.delete(key);
    }
  };
  for (const event of news) {
    /** @type {(key: string, bar: Pick<Bar, 'label' | 'kind' | 'node'>, lane?: string) => void} */
    const begin = (key, bar, lane = event.node) => {
      end(key, event.at);
      const whole = { ...bar, event, lane, from: event.at, to: now };
      open.set(key, whole);
      all.push(whole);
    };
    const role = `${event.node} ${event.role}`;
    const reign = open.get('leader');
    if (reign?.node === event.node) {
      if (event.kind === 'stepped-down' || (event.role === 'proposer' && event.kind !== 'role-up')) {
        end('leader', event.at);
      } else if (['silent', 'down'].includes(event.kind) && !ledAfter(ballotOf(reign.event.ballot), event.atMicros)) {
        // A killed leader cannot report that it steps down.
        end('leader', Math.max(reign.from, event.reportMicros / 1000));
      }
    }
    if (event.kind === 'elected') {
      const rival = open.get('leader');
      // The loser of an election may collect its promises later than the winner does.
      if (!rival || isAbove(ballotOf(event.ballot), ballotOf(rival.event.ballot))) {
        begin('leader', { label: `${event.node} at ${event.ballot}`, kind: 'reign', node: event.node }, 'leader');
      }
    } else if (event.kind.startsWith('role-') && event.kind !== 'role-up') {
      begin(role, { label: `${event.role} down`, kind: event.role });
    } else if (event.kind === 'role-up') {
      end(role, event.at);
    } else if (event.kind === 'silent') {
      begin(`${event.node} contact`, { label: 'no report', kind: 'silent' });
    } else if (event.kind === 'down') {
      begin(`${event.node} contact`, { label: 'unreachable', kind: 'unreachable' });
    } else if (event.kind === 'heard') {
      end(`${event.node} contact`, event.at);
    }
  }
  return all;
}
