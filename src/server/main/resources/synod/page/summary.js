// A sentence that says whether the cluster is available, why, and how many failures it can tolerate.

import { list, number } from './dom.js';

/** Returns { text, tone } with tone: good, degraded, stalled, unknown. */
export function summarize(model) {
  const told = [...model.nodes.values()].map((node) => node.status).filter(Boolean);
  if (!model.config || told.length === 0) {
    return { text: 'Asking the nodes how they are.', tone: 'unknown' };
  }
  if (told.every((status) => status.cluster.membership === 'forming')) {
    return { text: 'The cluster has not formed yet: all of its initial members must be running.', tone: 'stalled' };
  }
  const leader = model.leader();
  const { all, up, down } = model.acceptors();
  const { phase1, phase2 } = model.config.quorums;
  const needed = leader ? phase2 : Math.max(phase1, phase2);
  const are = down.length === 1 ? 'is' : 'are';
  const state = down.length === 0 ? `all ${all.length} acceptors are up` : `${down.length} of ${all.length} acceptors ${are} down (${list(down)})`;
  if (up.length < needed) {
    const rest = up.length === 0 ? 'none is' : up.length === 1 ? 'the 1 that is up is' : `the ${up.length} that are up are`;
    return { text: `Writes wait, nothing is lost: ${state}, and ${rest} no quorum of ${needed}.`, tone: 'stalled' };
  }
  if (!leader) {
    return { text: `Writes wait for a new leader${candidate(model)}: ${state}, a quorum of ${needed} can elect one.`, tone: 'stalled' };
  }
  const overQuota = [...new Set(told.flatMap((status) => status.overQuota))];
  if (overQuota.length > 0) {
    return { text: `Puts are refused: the disk quota of ${list(overQuota)} is used up. Reads and deletes go on.`, tone: 'degraded' };
  }
  // If the leader's node fails next, its successor needs a quorum of promises.
  const spare = up.length - Math.max(phase1, phase2);
  const bears = spare <= 0 ? 'one more failure stops writes' : `${spare}${down.length > 0 ? ' more' : ''} may fail`;
  return { text: `The store serves. ${leader.node} leads, ${state}, and ${bears}.`, tone: down.length === 0 ? 'good' : 'degraded' };
}

/** Names the node that has just started a campaign, if any. */
function candidate(model) {
  const last = model.news.findLast((event) => event.kind === 'prepare');
  return last && model.now() - last.at < 2000 ? `, ${last.node} asks for promises` : '';
}

/** Describes the log's state and growth for the second line. */
export function progress(model) {
  const chosen = Math.max(0, ...[...model.nodes.values()].map((node) => node.status?.slots.chosen ?? 0));
  return `${number(chosen)} slots are chosen; the store is at revision ${number(model.revision())}.`;
}
