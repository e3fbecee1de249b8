// The operator's view: a list of alarms, and a row for each node. Healthy values are shown in grey.

import { byId, bytes, el, list, number, setAttribute, setHidden, setText } from './dom.js';

const ROLES = ['acceptor', 'proposer', 'learner', 'gateway'];

/** Nodes that lag behind by fewer slots serve all reads. */
const BEHIND = 32;

/** Descriptions of the problems that need attention and that the summary at the top doesn't mention. */
export function alarms(model) {
  const found = [];
  const told = model.config.nodes.map(({ name }) => model.node(name).status).filter(Boolean);
  const newest = Math.max(...told.map((status) => status.version.program));
  for (const status of told) {
    const { node } = status;
    if (status.lowSpace) {
      found.push(`The disk of ${node} is nearly full, so its acceptor takes no new values. Make room there.`);
    }
    if (status.overQuota.includes(node)) {
      found.push(`${node} has used up its quota or its disk, so all puts are refused. Delete keys, free disk space, or raise synod.storage.quota.`);
    }
    if (status.differing.length > 0) {
      found.push(`The replica of ${node} differs from that of ${list(status.differing)}. Look which of them stopped, and have it fetch the state anew.`);
    }
    if (status.certificate?.expiresSoon) {
      found.push(`The certificate of ${node} ends on ${status.certificate.expires.slice(0, 10)}. Renew it before, or the others refuse the node.`);
    }
    if (status.version.program < newest) {
      found.push(`${node} runs an older program than others. Upgrade it, so that all can use what is new.`);
    }
    for (const role of ROLES.filter((each) => status.roles[each]?.state === 'failed')) {
      found.push(`The ${role} of ${node} failed for good: ${status.roles[role].detail}`);
    }
    if (status.cluster.membership === 'forgotten') {
      found.push(`${node} has lost its data and has no vote. Admit it with: scripts/client member replace ${node}`);
    }
  }
  return found;
}

/** A node's state as text, and whether the node is healthy. */
function stateOf(model, name) {
  const contact = model.contact(name);
  if (contact !== 'heard') {
    return { text: contact === 'suspected' ? 'silent' : 'unreachable', isWell: false };
  }
  const away = ROLES.map((role) => [role, model.role(name, role)]).filter(([, { state }]) => !['up', 'none'].includes(state));
  if (away.length > 0) {
    const troubles = away.map(([role, { state }]) => `${role} ${state === 'down' ? 'stopped' : state}`).join(', ');
    return { text: model.leader()?.node === name ? `leads; ${troubles}` : troubles, isWell: false };
  }
  return { text: model.leader()?.node === name ? 'leads' : model.config.acceptors.includes(name) ? 'votes' : 'has no vote', isWell: true };
}

export class Health {
  constructor(model) {
    this.model = model;
    this.rows = null;
    this.config = null;
  }

  build() {
    this.config = this.model.config;
    this.rows = this.config.nodes.map(({ name, host, httpPort }) => {
      const cells = ['state', 'behind', 'used', 'free', 'version'].map((id) => [id, el('span')]);
      const row = el('tr', {}, el('th', { scope: 'row' }, name), ...cells.map(([, cell]) => el('td', {}, cell)), el('td', {}, `${host}:${httpPort}`));
      return { name, row, ...Object.fromEntries(cells) };
    });
    byId('health').tBodies[0].replaceChildren(...this.rows.map(({ row }) => row));
  }

  draw() {
    if (!this.model.config) {
      return;
    }
    if (this.config !== this.model.config) {
      this.build();
    }
    const todo = alarms(this.model);
    setHidden(byId('alarms'), todo.length === 0);
    const lines = byId('alarms').querySelector('ul');
    if (lines.textContent !== todo.join('')) {
      lines.replaceChildren(...todo.map((text) => el('li', {}, text)));
    }
    const chosen = Math.max(0, ...this.rows.map(({ name }) => this.model.node(name).status?.slots.chosen ?? 0));
    for (const { name, row, state, behind, used, free, version } of this.rows) {
      const { text, isWell } = stateOf(this.model, name);
      // Hide an unreachable node's last figures, which would be mistaken for current figures.
      const status = this.model.contact(name) === 'unreachable' ? null : this.model.node(name).status;
      const lag = status ? Math.max(0, chosen - status.slots.applied) : null;
      setText(state, text);
      setAttribute(state, 'data-well', String(isWell));
      setAttribute(row, 'data-leads', String(text === 'leads'));
      setText(behind, lag === null ? '–' : lag === 0 ? 'none' : `${number(lag)} ${lag === 1 ? 'slot' : 'slots'}`);
      setAttribute(behind, 'data-well', String(lag !== null && lag < BEHIND));
      setText(used, status ? bytes(Object.values(status.disk.used).reduce((sum, part) => sum + part, 0)) : '–');
      setText(free, status ? bytes(status.disk.free) : '–');
      setAttribute(free, 'data-well', String(!status?.lowSpace));
      setText(version, status ? String(status.version.program) : '–');
    }
  }
}
