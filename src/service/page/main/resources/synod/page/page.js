// Connects the parts of the page: events update the model, and the model is drawn. A page shows one cluster to one caller, and starts over
// when either changes.

import { describeFailure, messageOf, retryTime } from './api.js';
import { Board } from './board.js';
import { Connection } from './connection.js';
import { Controls } from './controls.js';
import { setAttribute, setHidden, setText } from './dom.js';
import { forAnotherCluster } from './editor.js';
import { Keys } from './keys.js';
import { Leases } from './leases.js';
import { after, listen } from './lifetime.js';
import { Locks } from './locks.js';
import { Model } from './model.js';
import { part } from './parts.js';
import { Recorder } from './recorder.js';
import { Session } from './session.js';
import { SignIn } from './signin.js';
import { Stream } from './stream.js';
import { Usage } from './usage.js';
import { keepViewsOfKeys } from './views.js';
import { Writer } from './writer.js';

/** @typedef {import('./session.js').Caller} Caller */
/** @typedef {import('./keys.js').Work} Work */

/**
 * What survives when the page starts over.
 *
 * @typedef {object} Kept
 * @property {string} [token]
 * @property {Caller | null} [caller] the token's owner, if a node has just named it
 * @property {{ bases: string[], base: string }} [nodes] the nodes' addresses, and the one in use
 * @property {string} [clusterId]
 * @property {Work | null} [work] is shown only once the caller is known
 * @property {import('./places.js').Place} [place] what the table of keys showed before a reload
 * @property {boolean} [isSignedOut] whether to ask for a sign-in without waiting for a node's refusal
 * @property {string} [reason] why a sign-in is needed, should it be
 * @property {string} [notice] why the page has started over
 */

/** Time after which all events of a followed slot have arrived, or are lost. */
const SETTLED_MILLIS = 1500;
const SETTLED_CHECK_MILLIS = 50;

/** @typedef {{ host: string, clientPort: number, roles: string[] }} Member */

/** @param {Member} member */
const urlOf = ({ host, clientPort }) => `${location.protocol}//${host.includes(':') ? `[${host}]` : host}:${clientPort}`;

export class Page {
  /**
   * @param {Kept} kept
   * @param {(kept: Kept) => void} start replaces this page
   */
  constructor(kept, start) {
    this.start = start;
    this.clusterId = kept.clusterId;
    /** The work of an earlier page, until it is restored. */
    this.work = kept.work ?? null;
    this.isConfiguring = false;
    /** When the configuration is requested again after a failure. */
    this.retryAt = Infinity;
    /** @type {Session} */
    this.session = new Session(kept.token ?? '', {
      onCaller: (caller) => this.showCaller(caller),
      onChange: (caller) => start({ ...this.kept(), caller, notice: 'Your permissions have changed.' }),
      onAsked: () => this.signIn.ask(kept.reason ?? ''),
      onEnd: (reason) => this.signOut(reason, this.kept().work),
    });
    const { session } = this;
    const { api } = session;
    /** The present state of the cluster. The board has its own model, which the user can rewind. */
    this.model = new Model();
    /** @type {Controls} */
    this.controls = new Controls(api, this.model, () => this.board.player.goLive());
    /** @type {Board} */
    this.board = new Board(this.controls, !session.token);
    this.keys = new Keys(api, session, kept.place);
    this.views = [new Locks(api, session), new Leases(api), new Usage(api, session)];
    this.writer = new Writer(api, (/** @type {object} */ event) => this.board.player.addOwnEvent(event), (/** @type {string} */ text) => this.controls.announce(text));
    this.recorder = new Recorder(session);
    this.connection = new Connection(this.model, this.board);
    /** @type {Stream} */
    this.stream = new Stream(api, this.take.bind(this), this.showConnection.bind(this), () => session.check());
    this.stream.nodes(kept.nodes?.bases ?? [''], kept.nodes?.base);
    /** @type {SignIn} */
    this.signIn = new SignIn(this.stream, Boolean(this.work?.draft?.isEdited), () => { this.work = null; }, this.signedIn.bind(this));
    setText(part('page-note'), kept.notice ?? '');
    // Not only once a node has named the caller: a page that looks signed out must be signed out.
    setHidden(part('sign-out'), !session.token);
    this.listen();
    this.board.start(() => this.refresh());
    this.stream.run();
    this.stream.visibilityChanged();
    if (kept.isSignedOut) {
      this.signIn.ask(kept.reason ?? '');
    } else if (kept.caller) {
      session.accept(kept.caller);
    }
  }

  listen() {
    const writeAndAnnounce = () => this.write().then(() => '', (error) => describeFailure('write', error)).then((text) => this.controls.announce(text));
    part('write').addEventListener('click', writeAndAnnounce);
    part('lose-quorum').addEventListener('click', () => this.controls.loseQuorum(writeAndAnnounce));
    part('follow').addEventListener('click', () => this.writeAndFollow());
    part('sign-out').addEventListener('click', () => this.signOut('You have signed out.', null));
    listen(window, 'hashchange', () => setText(part('page-note'), ''));
    listen(window, 'beforeunload', (event) => this.kept().work?.draft?.isEdited && event.preventDefault());
    listen(document, 'visibilitychange', () => this.stream.visibilityChanged());
  }

  /** @returns {Kept} */
  kept() {
    const { token, caller } = this.session;
    const nodes = { bases: this.stream.bases, base: this.stream.base };
    return { token, nodes, clusterId: this.clusterId, work: this.work ?? (caller && this.keys.work(caller)) };
  }

  /**
   * @param {string} reason
   * @param {Kept['work']} work waits unseen for its user's next sign-in
   */
  signOut(reason, work) {
    history.replaceState(history.state, '', `/${location.hash.split('?')[0]}`);
    this.start({ nodes: this.kept().nodes, clusterId: work ? this.clusterId : undefined, work, isSignedOut: true, reason });
  }

  /**
   * @param {string} token
   * @param {Caller} caller
   * @param {string} base the node that has accepted the token
   */
  signedIn(token, caller, base) {
    // A token of the configuration has no name, so its work goes to the next such token, but never to a user.
    const work = this.work?.caller.user === caller.user || this.work?.isAnonymous ? this.work : null;
    this.start({ token, caller, nodes: { bases: this.stream.bases, base }, clusterId: work ? this.clusterId : undefined, work });
  }

  /** @param {Caller} caller */
  showCaller(caller) {
    this.signIn.hide();
    setText(part('caller'), caller.user ?? '');
    document.querySelectorAll('#put-open, #entry-edit, #entry-delete, #follow, #write, #start-writing, .keep-writing').forEach((control) => setHidden(control, !caller.mayWrite));
    setAttribute(document.body, 'data-limited', String(!caller.mayInspect));
    if (!caller.mayInspect) {
      keepViewsOfKeys();
    }
    if (this.work && !this.keys.resume(this.work, caller)) {
      setText(part('page-note'), 'Your draft was discarded, because you may no longer read its key.');
    }
    this.work = null;
  }

  /** @param {{ kind: string, node: string, status?: { cluster: { id: string | null } } }} event */
  take(event) {
    const id = event.node === this.model.servedBy ? event.status?.cluster.id : null;
    if (id && this.clusterId && id !== this.clusterId) {
      this.showAnotherCluster(id);
      return;
    }
    this.clusterId = id ?? this.clusterId;
    this.model.take(event);
    this.board.player.addEvent(event);
  }

  /**
   * Slots, ballots and revisions begin again in a new cluster, so none of the old ones may remain.
   *
   * @param {string} clusterId
   */
  showAnotherCluster(clusterId) {
    const saved = this.recorder.stream ? ` ${this.recorder.save()}` : '';
    const { work, ...kept } = this.kept();
    this.start({
      ...kept,
      caller: this.session.caller,
      clusterId,
      work: work && { ...work, draft: work.draft && forAnotherCluster(work.draft) },
      notice: `A new cluster has replaced the one that this page showed.${saved}`,
    });
  }

  /** @param {import('./connection.js').State} now */
  showConnection(now) {
    const isNew = now.state !== this.connection.now.state;
    this.connection.now = now;
    if (now.state === 'live') {
      this.session.refresh();
    }
    if (isNew && ['live', 'limited'].includes(now.state)) {
      this.configure();
    }
    this.connection.draw();
  }

  /** Requests the configuration, which events don't contain. Called whenever the page connects to a node, and when the members change. */
  async configure() {
    if (this.isConfiguring) {
      return;
    }
    this.isConfiguring = true;
    this.retryAt = Infinity;
    try {
      if (this.session.caller?.mayInspect === false) {
        this.useNodes((await this.session.api.json('GET', '/v1/members')).members);
        return;
      }
      const status = await this.session.api.json('GET', '/v1/status');
      this.model.configure(status);
      this.board.configure(status);
      this.useNodes(status.config.nodes);
      this.recorder.configure(status, this.stream.bases);
      this.controls.offer();
    } catch (error) {
      this.controls.announce(`The cluster's configuration could not be read: ${messageOf(error)}`);
      this.retryAt = retryTime(error);
    } finally {
      this.isConfiguring = false;
    }
  }

  /**
   * The page reads keys from the node that it is connected to, so it switches only to nodes with a gateway.
   *
   * @param {Member[]} nodes
   */
  useNodes(nodes) {
    const own = nodes.filter(({ roles, clientPort }) => roles.includes('gateway') && clientPort !== 0).map(urlOf);
    this.stream.nodes(['', ...own.filter((base) => base !== location.origin)]);
  }

  refresh() {
    if (this.model.isConfigOld() || Date.now() >= this.retryAt) {
      this.configure();
    }
    this.connection.draw();
    if (this.connection.now.state === 'live') {
      this.session.refresh();
      this.controls.refresh();
      this.writer.refresh();
    }
    if (this.session.caller) {
      [this.keys, ...this.views].forEach((view) => view.refresh());
    }
  }

  write() {
    this.board.player.goLive();
    return this.writer.write('motion');
  }

  async writeAndFollow() {
    const note = part('motion-note');
    setText(note, 'Writing slow/motion…');
    try {
      const slot = await this.write();
      const reported = await this.completeSlot(slot);
      if (!reported) {
        setText(note, `Slot ${slot} was written, but its events have not arrived.`);
        return;
      }
      this.board.follow(reported);
      if (reported.slot !== slot) {
        setText(note, `The write went to slot ${slot}, which was not sampled under this load. This is slot ${reported.slot}.`);
      }
    } catch (error) {
      setText(note, '');
      this.controls.announce(describeFailure('write', error));
    }
  }

  /**
   * Waits until all events of a slot have arrived; returns the latest reported slot if this one wasn't reported.
   *
   * @param {number} slot
   */
  async completeSlot(slot) {
    const { model } = this;
    const end = Date.now() + SETTLED_MILLIS;
    const isWhole = () => {
      const reported = model.slots.get(slot);
      return reported?.chosen && reported.commands && reported.applied.size >= model.config.nodes.length;
    };
    while (!isWhole() && Date.now() < end) {
      await new Promise((resolve) => { after(SETTLED_CHECK_MILLIS, () => resolve(null)); });
    }
    return model.slots.get(slot) ?? model.lastSlots(1)[0];
  }
}
