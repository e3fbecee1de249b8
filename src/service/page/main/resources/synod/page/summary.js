// Says whether the cluster is available, why, and how many failures it can tolerate.

import { list } from './dom.js';
import { ROLES } from './model.js';

const AVAILABLE = 'The cluster is available.';
const DEGRADED = 'The cluster is available, but degraded.';

/** Returns what a screen reader announces for a verdict. It does not change with the failures that the cluster tolerates. */
export const availability = (verdict) => (verdict === DEGRADED ? AVAILABLE : verdict);

/** Returns a sentence about the proposers that try to become the leader; null if there are none. */
function describeElection(model) {
  const [candidates, asking] = [model.proposersIn('preparing'), model.proposersIn('asking')];
  if (candidates.length > 0) {
    return `${list(candidates)} ${candidates.length === 1 ? 'asks' : 'ask'} for promises.`;
  }
  return asking.length > 0 ? `${list(asking)} ${asking.length === 1 ? 'hears' : 'hear'} from no leader.` : null;
}

/**
 * Returns a sentence about why a cluster with all its acceptors is degraded. It rests on the nodes' reports, because the health check lags
 * behind them, and its findings are too long for the status.
 */
function describeDegradation(model) {
  const stopped = model.config.nodes.flatMap(({ name }) => ROLES.filter((role) => model.role(name, role).state === 'down').map((role) => `${role} of ${name}`));
  if (stopped.length === 0) {
    return 'See the alerts for the cause.';
  }
  return stopped.length === 1 ? `The ${stopped[0]} is down.` : `${stopped.length} other roles are down.`;
}

/** Returns [tone, verdict, reason] with tone: good, degraded, electing, stalled, waiting, unknown. */
export function summarize(model) {
  const known = [...model.nodes.values()].map((node) => node.status).filter(Boolean);
  if (!model.config || known.length === 0) {
    return ['unknown', 'Connecting…', ''];
  }
  if (known.every((status) => status.cluster.membership === 'forming')) {
    return ['stalled', 'The cluster has not formed yet.', `It reports: ${known[0].notReady}.`];
  }
  if (model.servedBy && model.isIsolated(model.servedBy)) {
    return ['stalled', `${model.servedBy} serves no data.`, `It reports: ${model.node(model.servedBy).status.notReady}. Open the page of another member.`];
  }
  const leader = model.leader();
  const { all, up, down, unknown } = model.acceptors();
  const { phase1, phase2 } = model.config.quorums;
  const needed = leader ? phase2 : Math.max(phase1, phase2);
  const share = (names) => `${names.length} of ${all.length} acceptors ${names.length === 1 ? 'is' : 'are'}`;
  const state = down.length > 0 ? `${share(down)} down (${list(down)})`
    : unknown.length > 0 ? `${share(up)} known to be up`
      : all.length === 1 ? 'the only acceptor is up' : `all ${all.length} acceptors are up`;
  if (up.length + unknown.length < needed) {
    const isIntact = all.every((name) => !['data_lost', 'isolated'].includes(model.role(name, 'acceptor').state));
    return ['stalled', 'Writes are blocked.', `There is no quorum of ${needed}, because ${state}. ${isIntact ? 'No data is lost.' : 'A member has lost its data; see the alerts.'}`];
  }
  const unreported = model.config.nodes.map(({ name }) => name).filter((name) => model.standing(name).tone === 'unknown');
  const missing = `There is no current report from ${list(unreported)}.`;
  const election = describeElection(model);
  if (up.length < needed || (!leader && !election && unreported.length > 0)) {
    return ['waiting', 'Waiting for reports.', `${missing} The cluster may well be available.`];
  }
  if (!leader) {
    const outlook = unreported.length > 0 ? missing : `Writes resume after the election: ${state}.`;
    return ['electing', 'Electing a new leader.', election ? `${election} ${outlook}` : outlook];
  }
  const overQuota = [...new Set(known.flatMap((status) => status.overQuota))];
  if (overQuota.length > 0) {
    return ['degraded', 'Puts are refused.', `The disk quota is exceeded on ${list(overQuota)}. Reads and deletes still work.`];
  }
  // If the leader's node fails next, its successor needs a quorum of promises, a proposer and a learner.
  const successors = model.config.nodes.filter(({ name }) => name !== leader.node && ['proposer', 'learner'].every((role) => model.role(name, role).state === 'up'));
  const spare = Math.min(up.length - Math.max(phase1, phase2), successors.length);
  const more = down.length > 0 ? ' more' : '';
  const tolerance = unknown.length > 0 ? missing
    : spare <= 0 ? `One${more} failure will block writes.` : `The cluster can tolerate ${spare}${more} failure${spare > 1 ? 's' : ''}.`;
  // The alerts call the cluster degraded, so the headline uses the same word.
  const isDegraded = down.length > 0 || (model.health()?.verdict ?? 'healthy') !== 'healthy';
  const verdict = isDegraded ? DEGRADED : AVAILABLE;
  if (model.proposersIn('preparing').length > 0) {
    return ['electing', verdict, `${leader.node} leads, but ${down.length > 0 ? `${state}, and ` : ''}${election}`];
  }
  const cause = isDegraded && down.length === 0 ? ` ${describeDegradation(model)}` : '';
  return [isDegraded || unknown.length > 0 ? 'degraded' : 'good', verdict, `${leader.node} leads, and ${state}.${cause} ${tolerance}`];
}
