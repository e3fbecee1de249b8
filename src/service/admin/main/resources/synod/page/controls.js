// Chaos controls: stop a role at once, and switch the scheduler of one node or of all on and off.

import { byId, el, list, setAttribute, setHidden, setText } from './dom.js';

/** Interval at which the schedules are read. No event reports that another client has changed them. */
const REFRESH_MILLIS = 2000;

/** Describes the nodes' schedules, and groups nodes that have the same schedule. */
function describeSchedules(nodes, answers) {
  const words = answers.map(({ value, reason }) => (reason ? reason.message : value.roles.length === 0 ? 'off'
    : `${list(value.roles)}, each stopped every ${value.meanTimeBetweenFailures} for ${value.downtimeMin} to ${value.downtimeMax}`));
  return [...new Set(words)].map((word) => {
    const alike = nodes.filter((node, at) => words[at] === word);
    return `On ${alike.length === nodes.length && nodes.length > 1 ? 'all nodes' : list(alike)}: ${word}.`;
  }).join(' ');
}

/** Opens a dialog without its previous answer, which Escape would otherwise repeat. */
function ask(dialog) {
  dialog.returnValue = '';
  dialog.showModal();
}

export class Controls {
  constructor(api, model) {
    this.api = api;
    this.model = model;
    this.aim = null;
    this.refreshAt = 0;
    byId('stop-dialog').addEventListener('close', () => byId('stop-dialog').returnValue === 'stop' && this.stop(...this.aim, byId('downtime').value));
    byId('chaos-dialog').addEventListener('close', () => this.configure());
    byId('chaos-open').addEventListener('click', () => {
      const chosen = byId('chaos-node').value;
      byId('chaos-node').replaceChildren(el('option', { value: '' }, 'all nodes'),
        ...model.config.nodes.map((node) => el('option', { value: node.name }, node.name)));
      byId('chaos-node').value = chosen;
      ask(byId('chaos-dialog'));
      this.showRunning();
    });
    byId('stop-leader').addEventListener('click', () => this.stopLeader());
    byId('chaos-node').addEventListener('change', () => this.showRunning());
  }

  /** Shows the controls if the token and the node's configuration allow chaos. */
  offer() {
    ['stop-leader', 'chaos-open', 'chaos-hint'].forEach((id) => setHidden(byId(id), !this.model.may('chaos')));
  }

  schedules(nodes) {
    return Promise.allSettled(nodes.map((node) => this.api.json('GET', `/v1/chaos?node=${encodeURIComponent(node)}`)));
  }

  /** Shows in the status line whether any node stops roles at random. */
  async refresh() {
    const nodes = [...this.model.nodes.keys()].filter((name) => this.model.contact(name) === 'heard');
    if (Date.now() < this.refreshAt || nodes.length === 0 || !this.model.may('chaos')) {
      return;
    }
    this.refreshAt = Infinity;
    const answers = await this.schedules(nodes);
    this.refreshAt = Date.now() + REFRESH_MILLIS;
    const isOn = answers.some(({ value }) => value?.roles.length > 0);
    setText(byId('chaos-state'), isOn ? 'Random failures on' : answers.some(({ value }) => value) ? 'Random failures off' : '');
    setAttribute(byId('chaos-state'), 'data-on', String(isOn));
    setAttribute(byId('chaos-state'), 'title', describeSchedules(nodes, answers));
  }

  aimAt(node, role) {
    this.aim = [node, role];
    setText(byId('stop-title'), `Stop the ${role} of ${node}`);
    ask(byId('stop-dialog'));
    byId('downtime').select();
  }

  stop(node, role, downtime) {
    return this.send([node], 'POST', '/v1/chaos/kill', { role, downtime });
  }

  stopLeader() {
    const leader = this.model.leader();
    if (leader) {
      this.stop(leader.node, 'proposer', '10s');
    } else {
      this.announce('There is no leader now. Wait for the election.');
    }
  }

  /** The nodes selected in the dialog. */
  chosenNodes() {
    const node = byId('chaos-node').value;
    return node ? [node] : this.model.config.nodes.map((each) => each.name);
  }

  /** Shows the current schedule in the dialog. */
  async showRunning() {
    const nodes = this.chosenNodes();
    setText(byId('chaos-now'), 'Reading the current schedule…');
    const answers = await this.schedules(nodes);
    if (nodes.join() !== this.chosenNodes().join()) {
      return;
    }
    const known = answers.filter((each) => each.status === 'fulfilled').map((each) => each.value);
    const schedule = known.find((each) => each.roles.length > 0) ?? known[0];
    if (schedule) {
      if (schedule.roles.length > 0) {
        document.querySelectorAll('#chaos-dialog [name=role]').forEach((box) => { box.checked = schedule.roles.includes(box.value); });
      }
      byId('mtbf').value = schedule.meanTimeBetweenFailures;
      byId('down-min').value = schedule.downtimeMin;
      byId('down-max').value = schedule.downtimeMax;
    }
    setText(byId('chaos-now'), describeSchedules(nodes, answers));
  }

  async configure() {
    const choice = byId('chaos-dialog').returnValue;
    if (choice !== 'on' && choice !== 'off') {
      return;
    }
    const roles = [...document.querySelectorAll('#chaos-dialog [name=role]:checked')].map((box) => box.value);
    await this.send(this.chosenNodes(), 'PUT', '/v1/chaos', choice === 'off' ? { roles: [] } : {
      roles, meanTimeBetweenFailures: byId('mtbf').value, downtimeMin: byId('down-min').value, downtimeMax: byId('down-max').value,
    });
  }

  async send(nodes, method, path, body) {
    const one = (node) => this.api.json(method, `${path}?node=${encodeURIComponent(node)}`, body)
      .then((answer) => answer.detail, (error) => `${node}: ${error.message}`);
    this.announce((await Promise.all(nodes.map(one))).join('; '));
  }

  /** Shows the outcome of a click for a few seconds, after which it may contradict the picture. */
  announce(text) {
    setText(byId('order-answer'), text);
    clearTimeout(this.clearing);
    this.clearing = setTimeout(() => setText(byId('order-answer'), ''), 5000);
  }
}
