// Connects the parts of the page: events update the model, and the model is drawn.

import { Api, describeFailure, retryTime } from './api.js';
import { Board } from './board.js';
import { Controls } from './controls.js';
import { byId, setAttribute, setHidden, setText } from './dom.js';
import { Keys } from './keys.js';
import { Leases } from './leases.js';
import { Locks } from './locks.js';
import { Model } from './model.js';
import { Recorder } from './recorder.js';
import { Session } from './session.js';
import { Stream } from './stream.js';
import { Usage } from './usage.js';
import { keepViewsOfKeys } from './views.js';
import { Writer } from './writer.js';

/** Time after which all events of a followed slot have arrived, or are lost. */
const SETTLED_MILLIS = 1500;
const SETTLED_CHECK_MILLIS = 50;

const api = new Api();
/** The present state of the cluster. The board has its own model, which the user can rewind. */
const model = new Model();
const session = new Session(api, () => stream.retry(), showCaller);
const controls = new Controls(api, model, () => board.player.goLive());
const keys = new Keys(api, session);
const locks = new Locks(api, session);
const leases = new Leases(api);
const usage = new Usage(api, session);
const writer = new Writer(api, (event) => board.player.addOwnEvent(event), (text) => controls.announce(text));
const board = new Board(controls);
const recorder = new Recorder();
const stream = new Stream(api, take, showConnection, () => session.check());
let connection = { state: 'connecting', detail: '', since: Date.now() };
let asking = false;
/** When the configuration is requested again after a failure. */
let retryAt = Infinity;

function take(event) {
  model.take(event);
  board.player.addEvent(event);
}

function showCaller({ mayInspect, mayWrite }) {
  document.querySelectorAll('#put-open, #entry-edit, #entry-delete, #follow, #write, #start-writing, .keep-writing').forEach((control) => setHidden(control, !mayWrite));
  setAttribute(document.body, 'data-limited', String(!mayInspect));
  if (!mayInspect) {
    keepViewsOfKeys();
  }
}

function showConnection(now) {
  const isNew = now.state !== connection.state;
  connection = now;
  if (now.state === 'live') {
    session.refresh();
  }
  if (isNew && ['live', 'limited'].includes(now.state) && !asking) {
    configure();
  }
  drawConnection();
}

/** Returns the connection's state and text, and the headline that replaces the cluster's status, if any. */
function describeConnection({ state, detail, since, refusal }) {
  const seconds = Math.round((Date.now() - since) / 1000);
  switch (state) {
    case 'live': return [state, `live, from ${model.servedBy ?? 'the node'}`, null];
    case 'limited': return [state, `connected to ${stream.nameOf(api.base)}`, null];
    case 'quiet': return ['connecting', `waiting for ${model.servedBy ?? 'the node'}`, null];
    case 'unauthorized': return [state, `no access: ${detail}`, ['unknown', 'No access.', 'The state of the cluster is unknown.']];
    default:
      // A switch to another node takes a moment, and is no outage.
      return refusal ? ['connecting', 'waiting', ['waiting', 'Waiting for the cluster.', refusal]]
        : seconds <= 1 ? ['connecting', 'connecting', null]
          : ['lost', `connection lost ${seconds} s ago`, ['unknown', 'No node answers.', 'The state of the cluster is unknown, and the data below is outdated.']];
  }
}

function drawConnection() {
  const [shown, text, outage] = describeConnection(connection);
  if (outage && !board.outage) {
    // No node is left to report the silence of the others.
    model.nodes.forEach(({ name }) => board.player.addOwnEvent({ kind: 'silent', node: name }));
  }
  board.outage = outage;
  setText(byId('connection'), text);
  setAttribute(byId('connection'), 'data-state', shown);
  setAttribute(document.body, 'data-connection', shown);
}

const urlOf = ({ host, clientPort }) => `${location.protocol}//${host.includes(':') ? `[${host}]` : host}:${clientPort}`;

/** The page reads keys from the node that it is connected to, so it switches only to nodes with a gateway. */
function useNodes(nodes) {
  const own = nodes.filter(({ roles, clientPort }) => roles.includes('gateway') && clientPort !== 0).map(urlOf);
  stream.nodes(['', ...own.filter((base) => base !== location.origin)]);
}

/** Requests the configuration, which events don't contain. Called whenever the page connects to a node, and when the members change. */
async function configure() {
  asking = true;
  retryAt = Infinity;
  try {
    if (session.caller?.mayInspect === false) {
      useNodes((await api.json('GET', '/v1/members')).members);
      return;
    }
    const status = await api.json('GET', '/v1/status');
    model.configure(status);
    board.configure(status);
    useNodes(status.config.nodes);
    recorder.configure(status, stream.bases);
    controls.offer();
  } catch (error) {
    controls.announce(`The cluster's configuration could not be read: ${error.message}`);
    retryAt = retryTime(error);
  } finally {
    asking = false;
  }
}

function write() {
  board.player.goLive();
  return writer.write('motion');
}

const writeAndAnnounce = () => write().then(() => '', (error) => describeFailure('write', error)).then((text) => controls.announce(text));

byId('write').addEventListener('click', writeAndAnnounce);
byId('lose-quorum').addEventListener('click', () => controls.loseQuorum(writeAndAnnounce));

byId('follow').addEventListener('click', async () => {
  setText(byId('motion-note'), 'Writing slow/motion…');
  try {
    const slot = await write();
    const reported = await completeSlot(slot);
    if (!reported) {
      setText(byId('motion-note'), `Slot ${slot} was written, but its events have not arrived.`);
      return;
    }
    board.follow(reported);
    if (reported.slot !== slot) {
      setText(byId('motion-note'), `The write went to slot ${slot}, which was not sampled under this load. This is slot ${reported.slot}.`);
    }
  } catch (error) {
    setText(byId('motion-note'), '');
    controls.announce(describeFailure('write', error));
  }
});

/** Waits until all events of a slot have arrived; returns the latest reported slot if this one wasn't reported. */
async function completeSlot(slot) {
  const end = Date.now() + SETTLED_MILLIS;
  const isWhole = (reported) => reported?.chosen && reported.commands && reported.applied.size >= model.config.nodes.length;
  while (!isWhole(model.slots.get(slot)) && Date.now() < end) {
    await new Promise((resolve) => { setTimeout(resolve, SETTLED_CHECK_MILLIS); });
  }
  return model.slots.get(slot) ?? model.lastSlots(1)[0];
}

board.start(() => {
  if ((model.isConfigOld() || Date.now() >= retryAt) && !asking) {
    configure();
  }
  drawConnection();
  if (connection.state === 'live') {
    session.refresh();
    controls.refresh();
    writer.refresh();
  }
  keys.refresh();
  if (session.caller) {
    [locks, leases, usage].forEach((view) => view.refresh());
  }
});
document.addEventListener('visibilitychange', () => stream.visibilityChanged());
stream.run();
