// Chaos controls: stop a role at once, and switch the scheduler of one node or of all on and off.

import { causeOf, isRefused } from './api.js';
import { byId, el, list, setAttribute, setHidden, setText } from './dom.js';
import { after } from './lifetime.js';

/** Interval at which the schedules are read. No event reports that another client has changed them. */
const REFRESH_MILLIS = 2000;

const DOWNTIME = '10s';

/** How long the outcome of a click is shown, after which it may contradict the picture. A failure takes longer to notice. */
const SHOWN_MILLIS = 5000;
const FAILURE_SHOWN_MILLIS = 20000;

/** By the API's name of a duration, the ID of its field and what a message calls it. */
const FIELDS = {
  meanTimeBetweenFailures: ['mtbf', 'the mean time between failures'],
  downtimeMin: ['down-min', 'the minimum downtime'],
  downtimeMax: ['down-max', 'the maximum downtime'],
  downtime: ['downtime', 'the downtime'],
};
const FIELD = new RegExp(`(?:^field |(?<=is above ))(${Object.keys(FIELDS).join('|')})\\b`, 'g');

const SCHEDULE_FIELDS = ['meanTimeBetweenFailures', 'downtimeMin', 'downtimeMax'];

/** Says each of the nodes' texts once, with the nodes to which it applies. */
function describeNodes(nodes, texts) {
  return [...new Set(texts)].filter(Boolean).map((text) => {
    const alike = nodes.filter((node, at) => texts[at] === text);
    return `On ${alike.length === nodes.length && nodes.length > 1 ? 'all nodes' : list(alike)}: ${text}.`;
  }).join(' ');
}

function describeSchedules(nodes, answers) {
  return describeNodes(nodes, answers.map(({ value, reason }) => (reason ? reason.message : value.roles.length === 0 ? 'off'
    : `${list(value.roles)}, each stopped every ${value.meanTimeBetweenFailures} for ${value.downtimeMin} to ${value.downtimeMax}`)));
}

/** A frozen node carries an order out when it resumes. */
const describeError = (error) => (isRefused(error) ? error.message.replace(FIELD, (match, name) => FIELDS[name][1])
  : `the outcome is unknown, because ${causeOf(error)}. The order may still take effect`);

/** Returns the errors among the nodes' answers to an order; empty if there are none. */
const describeErrors = (nodes, answers) => describeNodes(nodes, answers.map(({ reason }) => reason && describeError(reason)));

/** Opens a dialog without its previous error. */
function ask(dialog) {
  setText(dialog.querySelector('[role=alert]'), '');
  dialog.showModal();
}

/**
 * Keeps a dialog open until its order has been carried out.
 *
 * @param act gets the button's value, and returns an error or an empty text
 * @param onLateError shows the error if the user has closed the dialog meanwhile
 */
function onOrder(dialog, act, onLateError) {
  const buttons = dialog.querySelectorAll('button:not([value=cancel])');
  const showBusy = (isBusy) => {
    buttons.forEach((button) => setAttribute(button, 'aria-disabled', String(isBusy)));
    setText(dialog.querySelector('.progress'), isBusy ? 'Waiting for the nodes…' : '');
  };
  dialog.addEventListener('submit', async (event) => {
    if (event.submitter.value === 'cancel') {
      return;
    }
    event.preventDefault();
    if (event.submitter.ariaDisabled !== 'true') {
      setText(dialog.querySelector('[role=alert]'), '');
      showBusy(true);
      const error = await act(event.submitter.value);
      showBusy(false);
      setText(dialog.querySelector('[role=alert]'), error);
      if (!error) {
        dialog.close();
      } else if (!dialog.open) {
        onLateError(error);
      }
    }
  });
}

export class Controls {
  /** @param beforeOrder called before anything is changed in the cluster, so that the page can show the effect */
  constructor(api, model, beforeOrder) {
    this.beforeOrder = beforeOrder;
    this.api = api;
    this.model = model;
    this.aim = null;
    this.refreshAt = 0;
    /** The fields that the user has changed since the dialog opened, by ID or name. The running schedule does not overwrite them. */
    this.edited = new Set();
    const onLateError = (error) => this.announce(error, FAILURE_SHOWN_MILLIS);
    onOrder(byId('stop-dialog'), () => this.kill([this.aim.node], { role: this.aim.role, downtime: byId('downtime').value }), onLateError);
    onOrder(byId('chaos-dialog'), (choice) => this.configure(choice === 'on'), onLateError);
    byId('chaos-dialog').addEventListener('input', ({ target }) => this.edited.add(target.id || target.name));
    byId('chaos-open').addEventListener('click', () => {
      this.edited.clear();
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
    setHidden(byId('lose-quorum'), !this.model.may('chaos') || !this.model.may('write'));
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
    this.aim = { node, role };
    setText(byId('stop-title'), `Stop the ${role} of ${node}`);
    ask(byId('stop-dialog'));
    byId('downtime').select();
  }

  /** Stops a role on some nodes. Returns the errors, or an empty text. */
  async kill(nodes, order) {
    const answers = await this.send(nodes, 'POST', '/v1/chaos/kill', order);
    this.announce(answers.flatMap(({ value }) => value?.detail ?? []).join('; '));
    return describeErrors(nodes, answers);
  }

  /** Stops a role on some nodes for ten seconds, and returns whether that has worked. */
  async stop(nodes, role, options = {}) {
    if (nodes.length > 0) {
      this.announce(`Stopping the ${role} of ${list(nodes)}…`, FAILURE_SHOWN_MILLIS);
    }
    const errors = await this.kill(nodes, { role, downtime: DOWNTIME, ...options });
    if (errors) {
      this.announce(errors, FAILURE_SHOWN_MILLIS);
    }
    return !errors;
  }

  stopLeader() {
    const leader = this.model.leader();
    if (leader) {
      this.stop([leader.node], 'proposer');
    } else {
      this.beforeOrder();
      this.announce('There is no leader now. Wait for the election.');
    }
  }

  /**
   * Stops acceptors until one vote is missing, and writes. A leader without a quorum steps down within a second, and proposes nothing
   * afterwards. The last acceptor therefore keeps running until the leader asks for its vote, however late the write arrives.
   */
  async loseQuorum(write) {
    const leader = this.model.leader()?.node;
    const { up } = this.model.acceptors();
    const spare = up.length - this.model.config.quorums.phase2;
    if (!leader || spare < 0) {
      this.beforeOrder();
      this.announce('There is no leader with a quorum now. Wait until the cluster is available.');
      return;
    }
    const victims = up.toSorted((a, b) => (a === leader) - (b === leader)).slice(0, spare + 1);
    if (await this.stop(victims.slice(0, -1), 'acceptor') && await this.stop(victims.slice(-1), 'acceptor', { beforeVoting: true })) {
      write();
      this.announce(`The ${spare > 0 ? 'acceptors' : 'acceptor'} of ${list(victims)} will return in ten seconds.`);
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
      if (schedule.roles.length > 0 && !this.edited.has('role')) {
        document.querySelectorAll('#chaos-dialog [name=role]').forEach((box) => { box.checked = schedule.roles.includes(box.value); });
      }
      // Setting even an equal value would move the caret of a user who is about to type.
      SCHEDULE_FIELDS.map((name) => [byId(FIELDS[name][0]), schedule[name]])
        .filter(([field, value]) => !this.edited.has(field.id) && field.value !== value)
        .forEach(([field, value]) => { field.value = value; });
    }
    setText(byId('chaos-now'), describeSchedules(nodes, answers));
  }

  /** Turns the schedule of the dialog on or off. Returns the errors, or an empty text. */
  async configure(isOn) {
    const roles = [...document.querySelectorAll('#chaos-dialog [name=role]:checked')].map((box) => box.value);
    if (isOn && roles.length === 0) {
      return 'Select at least one role.';
    }
    const nodes = this.chosenNodes();
    const durations = Object.fromEntries(SCHEDULE_FIELDS.map((name) => [name, byId(FIELDS[name][0]).value]));
    const errors = describeErrors(nodes, await this.send(nodes, 'PUT', '/v1/chaos', isOn ? { roles, ...durations } : { roles: [] }));
    // The order may have failed on only some of the nodes.
    const now = describeSchedules(nodes, await this.schedules(nodes));
    setText(byId('chaos-now'), now);
    if (!errors) {
      this.announce(`Random failures. ${now}`);
    }
    return errors;
  }

  send(nodes, method, path, body) {
    this.beforeOrder();
    return Promise.allSettled(nodes.map((node) => this.api.json(method, `${path}?node=${encodeURIComponent(node)}`, body)));
  }

  /** Shows the outcome of a click for a while. */
  announce(text, millis = SHOWN_MILLIS) {
    setText(byId('order-answer'), text);
    clearTimeout(this.clearing);
    this.clearing = after(millis, () => setText(byId('order-answer'), ''));
  }
}
