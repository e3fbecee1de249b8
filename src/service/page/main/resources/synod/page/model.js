// The model of the cluster, built from its events. Has no access to the DOM; everything on the page is drawn from it.

import { ballotOf, ballotText, isAbove } from './ballots.js';
import { bars } from './bars.js';

const SLOTS_KEPT = 400;
const NEWS_KEPT = 300;
const SECONDS_KEPT = 150;
const MOMENTS_KEPT = 8;

/** A leader that has reported within this time is trusted, even if a follower misses it. The default election timeout is longer. */
const TRUSTED_MICROS = 500000;

/** The slots in a second above which the nodes keep sampling. A burst, such as a learner's catching up, is sampled too, but is no load. */
const BUSY_SLOTS = 60;

export const ROLES = ['acceptor', 'proposer', 'learner', 'gateway'];

/** The states of membership in which a node serves no data, and its peers no longer relay its reports. */
const ISOLATED = ['fenced', 'diverged'];

/** The states of membership in which a node has every right that it should have. */
const SETTLED = ['voting', 'replicating'];

export class Model {
  /** @param now returns the time in milliseconds since 1970; the player supplies its own clock */
  constructor(now = Date.now) {
    this.now = now;
    this.config = null;
    this.servedBy = null;
    /** Nodes by name: { status, at, statusMicros, reportMicros, phase, isSilent, noted, notedMicros, reportsProgress, heartbeats, connected, timer } */
    this.nodes = new Map();
    /** Progress of the nodes at moments for which not all have reported: Map(node, event) by moment, in order of arrival. */
    this.moments = new Map();
    /** The user's permissions, named as in the tokens file. */
    this.permissions = [];
    /**
     * Slots by number: { slot, ballot, accepted: Map(node, micros), chosen, applied: Map(node, micros), commands, writes }, and over all ballots
     * the events { votes, firstChosen }. `accepted` holds only votes at `ballot`, because votes at different ballots don't add up.
     * `writes` describes the clients' commands; it is null if the slot is internal, and undefined until an event has said so.
     */
    this.slots = new Map();
    this.news = [];
    /** The beginnings of the reigns and outages that the news no longer contain, or never did. */
    this.ongoing = [];
    this.elections = new Map();
    /** The load by second since 1970: Map(node, event). */
    this.load = new Map();
    /** By node, the sender of its latest heartbeats that the picture has not shown yet. */
    this.heartbeats = new Map();
    /** The page's own writes that have not been answered, described as in a slot. */
    this.unanswered = [];
    this.sampleInterval = 1;
    this.lastSeen = new Map();
  }

  /** Replaces the state with a copy of another model's state. An equal configuration is kept, so that nothing is rebuilt from it. */
  copyFrom({ now, config, ...state }) {
    Object.assign(this, structuredClone(state));
    if (JSON.stringify(this.config) !== JSON.stringify(config)) {
      this.config = config;
    }
  }

  /** Stores the configuration. The object is replaced only if its content has changed. */
  configure(status) {
    if (JSON.stringify(this.config) !== JSON.stringify(status.config)) {
      this.config = status.config;
      const names = status.config.nodes.map((node) => node.name);
      [...this.nodes.keys()].filter((name) => !names.includes(name)).forEach((name) => this.nodes.delete(name));
      names.forEach((name) => this.node(name));
    }
    this.permissions = status.permissions;
  }

  may(permission) {
    return this.permissions.includes(permission);
  }

  /** Whether an epoch has begun since the configuration was read, so that the members may have changed. */
  isConfigOld() {
    return this.config !== null && (this.leader()?.leader.epoch ?? 0) > this.config.epoch;
  }

  node(name) {
    if (!this.nodes.has(name)) {
      this.nodes.set(name, { name, status: null, at: 0, statusMicros: 0, reportMicros: 0, phase: 'following', isSilent: false, noted: 'heard',
        notedMicros: 0, reportsProgress: false, heartbeats: {}, connected: null, timer: null });
    }
    return this.nodes.get(name);
  }

  take(event) {
    if (event.n && this.isDuplicate(event)) {
      return;
    }
    const handle = HANDLERS[event.kind];
    if (handle) {
      handle(this, event);
    }
    if (TIMELINE.has(event.kind)) {
      this.addNews(event);
    } else if (CONTACT.has(event.kind)) {
      this.noteContacts(event.atMicros);
    }
  }

  /** Whether this event is a duplicate. Events are sent again after a reconnect or a switch to another node. */
  isDuplicate(event) {
    const last = this.lastSeen.get(event.node);
    if (last && event.n <= last.n && event.atMicros <= last.at) {
      return true;
    }
    this.lastSeen.set(event.node, { n: event.n, at: event.atMicros });
    return false;
  }

  addNews(event) {
    // Without a quorum, proposers report a missing leader several times a second, which would push out all other news.
    const isMissed = (each) => each.kind === 'leader-missed';
    if (isMissed(event) && this.news.slice(this.news.findLastIndex((each) => !isMissed(each)) + 1).some(({ node }) => node === event.node)) {
      return;
    }
    const at = event.atMicros / 1000;
    let place = this.news.length;
    while (place > 0 && this.news[place - 1].at > at) {
      place--;
    }
    this.news.splice(place, 0, { ...event, at });
    if (this.news.length > NEWS_KEPT) {
      this.ongoing = this.barsOf([this.news.shift()], Infinity).filter(({ to }) => to === Infinity).map((bar) => bar.event);
    }
  }

  /** Returns the timeline's bars up to a time. */
  barsOf(news, now) {
    return bars([...this.ongoing, ...news].sort((a, b) => a.at - b.at), now, (ballot, micros) => this.ledAfter(ballot, micros));
  }

  slot(number) {
    let slot = this.slots.get(number);
    if (!slot) {
      slot = { slot: number, ballot: null, accepted: new Map(), chosen: null, applied: new Map(), commands: null, writes: undefined, votes: [], firstChosen: null };
      this.slots.set(number, slot);
      if (this.slots.size > SLOTS_KEPT + 50) {
        const numbers = [...this.slots.keys()].sort((a, b) => a - b);
        numbers.slice(0, numbers.length - SLOTS_KEPT).forEach((old) => this.slots.delete(old));
      }
    }
    return slot;
  }

  /** Opens the slot of a vote before the vote itself is taken. */
  propose({ slot, ballot, writes }) {
    if (!this.slots.has(slot)) {
      Object.assign(this.slot(slot), { ballot, writes });
    }
  }

  /** The last reported slots, in order. */
  lastSlots(count) {
    return [...this.slots.values()].sort((a, b) => a.slot - b.slot).slice(-count);
  }

  /** Whether every learner has applied a slot, judging by its event or, if the page missed the event, by its progress. */
  isAppliedEverywhere({ slot, applied }) {
    return this.config.nodes.every(({ name }) => applied.has(name) || this.node(name).status?.slots.applied >= slot);
  }

  /**
   * Returns heard, awaited (no report yet), silent (no recent report) or down. A missing report proves nothing, because a busy node reports
   * late. A node is down only if none of the nodes that do report has a connection to it.
   */
  contact(name) {
    const node = this.node(name);
    if (isHeard(node)) {
      return 'heard';
    }
    const reporters = [...this.nodes.values()].filter((each) => isHeard(each) && each.connected);
    if (reporters.length > 0 && !reporters.some((each) => each.connected.includes(name))) {
      return 'down';
    }
    return node.status ? 'silent' : 'awaited';
  }

  /** Adds news about the nodes whose contact has changed. */
  noteContacts(atMicros) {
    for (const node of this.nodes.values()) {
      const contact = this.contact(node.name);
      // A node that was down is not back until it reports.
      if (contact !== node.noted && contact !== 'awaited' && !(contact === 'silent' && node.noted === 'down')) {
        node.noted = contact;
        // A late report can be older than the silence that it ends.
        node.notedMicros = Math.max(node.notedMicros, atMicros);
        this.addNews({ kind: contact, node: node.name, atMicros: node.notedMicros, reportMicros: node.reportMicros });
      }
    }
  }

  /** The latest report of a proposer's election timer: { phase, timeoutMillis, remainingMillis }; null if the timer isn't running. */
  timer(name) {
    const { status, timer } = this.node(name);
    return this.role(name, 'proposer').state === 'up' && !status.leading ? timer : null;
  }

  /** The running proposers in a phase of an election: asking (for the pre-vote) or preparing. */
  proposersIn(phase) {
    return [...this.nodes.values()].filter((node) => node.phase === phase && this.role(node.name, 'proposer').state === 'up' && !node.status.leading)
      .map(({ name }) => name).sort();
  }

  /** A member's entry in the cluster's health; undefined if it is not known. */
  memberHealth(name) {
    return this.health()?.members?.find((member) => member.name === name);
  }

  /** A node's state of membership, such as voting or fenced. The cluster's health knows it for a node whose reports do not reach the page. */
  membership(name) {
    return this.contact(name) === 'heard' ? this.node(name).status.cluster.membership : this.memberHealth(name)?.state;
  }

  /** Whether a node is fenced or has diverged. */
  isIsolated(name) {
    return ISOLATED.includes(this.membership(name));
  }

  /** Returns { state, backIn } with state: up, down, recovering, failed, data_lost, isolated, unknown, none. */
  role(name, role) {
    const node = this.node(name);
    if (this.config && !this.config.nodes.find((each) => each.name === name)?.roles.includes(role)) {
      return { state: 'none' };
    }
    if (this.isIsolated(name)) {
      return { state: 'isolated' };
    }
    if (role === 'acceptor' && this.memberHealth(name)?.hasLostDisk && this.membership(name) !== 'voting') {
      return { state: 'data_lost' };
    }
    const contact = this.contact(name);
    if (contact !== 'heard') {
      return { state: contact === 'down' ? 'down' : 'unknown' };
    }
    const reported = node.status.roles[role];
    const backIn = reported.backInMillis === null ? null : Math.max(0, reported.backInMillis - (this.now() - node.at));
    return { state: reported.state, backIn };
  }

  /** Whether a node's acceptor, or the whole node, was down at a time, as far as the news show. */
  wasAcceptorDown(name, micros) {
    const own = this.news.filter(({ node }) => node === name);
    // A node is declared down some time after its last report, so its outage includes the silence before that.
    const contacts = own.filter(({ kind }) => ['silent', 'down', 'heard'].includes(kind));
    const at = contacts.findLastIndex(({ atMicros }) => atMicros <= micros);
    if (contacts[contacts[at]?.kind === 'silent' ? at + 1 : at]?.kind === 'down') {
      return true;
    }
    const changes = own.filter(({ role, kind }) => role === 'acceptor' && kind.startsWith('role-'));
    const latest = changes.findLast(({ atMicros }) => atMicros <= micros);
    if (latest) {
      return latest.kind !== 'role-up';
    }
    // The acceptor may have stopped before the page was opened.
    return changes.length > 0 ? changes[0].kind === 'role-up' : this.node(name).status?.roles.acceptor?.state === 'down';
  }

  /** Whether an acceptor that was down at a time has run since. */
  hasAcceptorReturned(name, micros) {
    const isReturn = ({ node, kind, atMicros }) => node === name && atMicros > micros && ['role-up', 'heard'].includes(kind) && !this.wasAcceptorDown(name, atMicros);
    return this.role(name, 'acceptor').state === 'up' || this.news.some(isReturn);
  }

  /** Whether a ballot's proposer is known to have led after a time. */
  ledAfter(ballot, micros) {
    const text = ballotText(ballot);
    const leader = this.leader();
    return this.elections.get(text)?.leadingMicros > micros || (leader !== null && ballotText(leader.leader) === text);
  }

  /** The acceptors that have not voted in a slot, and were down when it was proposed or chosen, or are down while it is open. */
  absentFrom(slot) {
    const { chosen, votes, applied } = slot;
    const now = applied.size === 0 ? [Infinity] : [];
    const times = chosen ? [chosen.atMicros - chosen.micros, chosen.atMicros] : votes.slice(-1).flatMap(({ atMicros }) => [atMicros, ...now]);
    return this.askedAt(slot.ballot, []).filter((name) => !votersOf(slot).includes(name) && times.some((at) => this.wasAcceptorDown(name, at)));
  }

  /** The acceptors that get a ballot's requests. The members of an earlier epoch are known only from their answers. */
  askedAt(ballot, answered) {
    const isKnown = this.config && ballot && !(ballotOf(ballot).epoch < this.config.epoch);
    return [...new Set([...(isKnown ? this.config.acceptors : []), ...answered])];
  }

  /** The status of the node that leads with the highest ballot; null if none. */
  leader() {
    let best = null;
    for (const node of this.nodes.values()) {
      const leads = node.status?.leading && this.contact(node.name) === 'heard' && node.status.roles.proposer.state === 'up';
      if (leads && (best === null || isAbove(node.status.leader, best.leader))) {
        best = node.status;
      }
    }
    return best;
  }

  /** The verdict of synod health as seen by the leader or, without a leader, by the node that serves the page; null if unknown. */
  health() {
    return (this.leader() ?? this.nodes.get(this.servedBy)?.status)?.health ?? null;
  }

  /** Describes a node in the words of the commands (see StateNames.java), or by its kind if it is well: { text, tone } with tone: leader, candidate, good, degraded, away, unknown. */
  standing(name) {
    const membership = this.membership(name);
    if (this.isIsolated(name)) {
      return { text: capitalized(membership), tone: 'away' };
    }
    const contact = this.contact(name);
    if (contact !== 'heard' && membership === 'applying') {
      return { text: capitalized(membership), tone: 'degraded' };
    }
    if (contact !== 'heard') {
      return contact === 'down' ? { text: 'Unreachable', tone: 'away' } : { text: contact === 'silent' ? 'No recent report' : 'No report yet', tone: 'unknown' };
    }
    const leads = this.leader()?.node === name;
    const away = ROLES.filter((role) => !['up', 'none'].includes(this.role(name, role).state));
    if (away.length === 0 && !SETTLED.includes(membership)) {
      return { text: capitalized(`${leads ? 'leader, ' : ''}${membership.replace('_', ' ')}`), tone: 'degraded' };
    }
    if (away.length === 0) {
      const kind = this.config.acceptors.includes(name) ? 'Voter' : 'Replica';
      return leads ? { text: 'Leader', tone: 'leader' }
        : this.node(name).phase === 'preparing' ? { text: 'Candidate', tone: 'candidate' } : { text: kind, tone: 'good' };
    }
    const { state, backIn } = this.role(name, away[0]);
    const fault = away.length > 1 ? `${away.length} roles down` : `${away[0]} ${state === 'data_lost' ? 'lost its data' : state}`;
    const text = leads ? `leader, ${fault}` : fault;
    return { text: capitalized(text) + (backIn && away.length === 1 ? ` (${Math.ceil(backIn / 1000)}\u00a0s)` : ''), tone: 'degraded' };
  }

  /** The highest revision that a node has reported. */
  revision() {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.status?.revision ?? 0));
  }

  /** The acceptors, grouped by whether they can vote now. */
  acceptors() {
    const names = this.config?.acceptors ?? [];
    const up = names.filter((name) => this.role(name, 'acceptor').state === 'up');
    const unknown = names.filter((name) => this.role(name, 'acceptor').state === 'unknown');
    return { all: names, up, unknown, down: names.filter((name) => !up.includes(name) && !unknown.includes(name)) };
  }
}

export const capitalized = (text) => text[0].toUpperCase() + text.slice(1);

const isHeard = (node) => node.status !== null && !node.isSilent;

/** The acceptors that are known to have accepted a slot's value. The leader's report may arrive before or without theirs. */
export const votersOf = ({ accepted, chosen }) => [...new Set([...accepted.keys(), ...(chosen?.acceptedBy ?? [])])];

/** Shows the votes at the ballot that chose the slot or, until one has, at the highest ballot. Reports arrive in any order. */
function countVotes(slot) {
  slot.ballot = slot.chosen?.ballot ?? slot.votes.map((vote) => vote.ballot).reduce((a, b) => (isAbove(ballotOf(b), ballotOf(a)) ? b : a));
  slot.accepted = new Map(slot.votes.filter((vote) => vote.ballot === slot.ballot).map((vote) => [vote.node, vote.atMicros]));
  slot.writes = (slot.commands ?? slot.votes.find((vote) => vote.ballot === slot.ballot))?.writes;
}

function contactMade(model, event) {
  const node = model.node(event.node);
  node.isSilent = false;
  node.reportMicros = event.atMicros;
  return node;
}

/**
 * Called when a follower's election timer has expired. An election is often over before the serving node declares the old leader silent,
 * so the page stops trusting the leader's last report at once, until the leader reports again.
 */
function suspectLeader(model, event) {
  const leader = model.nodes.get(model.leader()?.node);
  if (leader && leader.name !== event.node && event.atMicros - leader.reportMicros > TRUSTED_MICROS) {
    leader.isSilent = true;
  }
}

/**
 * Applies an event to its node's status, which is reported up to 200 ms later. Otherwise, stepping would show a vote of an acceptor that is
 * still down, or a proposal of a node that doesn't lead yet.
 */
function anticipate(model, event, change) {
  const node = model.node(event.node);
  if (node.status && event.atMicros > node.statusMicros) {
    node.status = { ...node.status, ...change(node.status) };
  }
}

function anticipateRole(model, event, state) {
  anticipate(model, event, ({ roles }) => ({ roles: { ...roles, [event.role]: { ...roles[event.role], state, backInMillis: null } } }));
}

function showProgress({ status }, { slots, revision }) {
  status.slots = slots;
  status.revision = revision;
}

function forgetMoments(model, count) {
  [...model.moments.keys()].slice(0, Math.max(0, count)).forEach((moment) => model.moments.delete(moment));
}

const HANDLERS = {
  hello(model, event) {
    model.servedBy = event.node;
  },
  status(model, event) {
    const node = contactMade(model, event);
    const { slots, revision } = node.reportsProgress ? node.status : event.status;
    node.status = { ...event.status, slots, revision };
    node.at = model.now();
    node.statusMicros = event.atMicros;
    if (event.status.leading && event.status.leader) {
      const known = election(model, ballotText(event.status.leader));
      if (!known.elected && known.leadingMicros === 0) {
        // The page has missed the election, so the reign is shown from its first report.
        model.ongoing.push({ kind: 'elected', node: event.node, ballot: known.ballot, at: event.atMicros / 1000 });
      }
      known.leadingMicros = event.atMicros;
    }
  },
  progress(model, event) {
    const node = contactMade(model, event);
    if (!node.status) {
      return;
    }
    node.reportsProgress = true;
    node.connected = event.connected;
    const sender = Object.keys(node.heartbeats).find((peer) => event.heartbeats?.[peer] > node.heartbeats[peer]);
    node.heartbeats = event.heartbeats ?? {};
    model.heartbeats.set(node.name, sender);
    const reports = model.moments.get(event.moment) ?? new Map();
    model.moments.set(event.moment, reports.set(node, event));
    const awaited = [...model.nodes.values()].filter((each) => each.reportsProgress && model.contact(each.name) === 'heard');
    if (awaited.every((each) => reports.has(each))) {
      reports.forEach((progress, each) => showProgress(each, progress));
      forgetMoments(model, [...model.moments.keys()].indexOf(event.moment) + 1);
    }
    forgetMoments(model, model.moments.size - MOMENTS_KEPT);
  },
  silent(model, event) {
    // The node's connections may have changed by the time it reports again.
    Object.assign(model.node(event.node), { isSilent: true, connected: null, timer: null });
  },
  timer(model, event) {
    Object.assign(model.node(event.node), { timer: event, phase: event.phase });
  },
  prepare(model, event) {
    model.node(event.node).phase = 'preparing';
  },
  'stepped-down'(model, event) {
    model.node(event.node).phase = 'following';
    anticipate(model, event, () => ({ leading: false }));
  },
  'role-stopped'(model, event) {
    anticipateRole(model, event, 'down');
    if (event.role === 'proposer') {
      Object.assign(model.node(event.node), { timer: null, phase: 'following' });
    }
  },
  'role-up'(model, event) {
    anticipateRole(model, event, 'up');
  },
  'leader-missed'(model, event) {
    const node = model.node(event.node);
    // A proposer that has just started has no timer yet, and misses even a healthy leader.
    if (node.timer?.phase === 'following') {
      suspectLeader(model, event);
    }
    node.phase = 'asking';
    // The timer has expired since its last report.
    node.timer &&= { ...node.timer, remainingMillis: 0 };
  },
  heard(model, event) {
    contactMade(model, event);
  },
  rates(model, event) {
    // Only the leader chooses slots, so only its count is the load.
    if (event.node === (model.leader()?.node ?? event.node)) {
      model.sampleInterval = 1000 * event.chosen > BUSY_SLOTS * event.millis ? event.sampleInterval : 1;
    }
  },
  load(model, event) {
    model.load.set(event.second, (model.load.get(event.second) ?? new Map()).set(event.node, event));
    if (model.load.size > SECONDS_KEPT) {
      model.load.delete(Math.min(...model.load.keys()));
    }
  },
  accepted(model, event) {
    const slot = model.slot(event.slot);
    slot.votes.push(event);
    countVotes(slot);
    slot.bytes = event.bytes;
  },
  chosen(model, event) {
    const slot = model.slot(event.slot);
    slot.chosen = event;
    countVotes(slot);
    slot.firstChosen ??= event;
    slot.bytes = event.bytes;
  },
  applied(model, event) {
    const upTo = event.upTo ?? event.slot;
    for (let number = Math.max(event.slot, upTo - SLOTS_KEPT); number <= upTo; number++) {
      // While a node catches up on many slots, only those that the page already knows are updated.
      if (upTo === event.slot || model.slots.has(number)) {
        model.slot(number).applied.set(event.node, event.atMicros);
      }
    }
  },
  commands(model, event) {
    Object.assign(model.slot(event.slot), { commands: event, writes: event.writes });
  },
  promised(model, event) {
    election(model, event.ballot).promised.set(event.node, event.atMicros);
    anticipate(model, event, () => ({ promised: ballotOf(event.ballot) }));
  },
  elected(model, event) {
    election(model, event.ballot).elected = event;
    Object.assign(model.node(event.node), { timer: null, phase: 'following', reportMicros: event.atMicros });
    anticipate(model, event, () => ({ leading: true, leader: ballotOf(event.ballot) }));
  },
  'write-sent'(model, event) {
    model.unanswered.push(event.writes);
  },
  'write-answered'(model, event) {
    const at = model.unanswered.indexOf(event.writes);
    model.unanswered = model.unanswered.filter((writes, index) => index !== at);
  },
};

const TIMELINE = new Set(['prepare', 'elected', 'stepped-down', 'leader-missed', 'role-stopped', 'role-failed',
  'role-failed-permanently', 'role-up', 'space', 'quota', 'lost', 'formed', 'repaired']);

/** The events that can change a node's contact. */
const CONTACT = new Set(['status', 'progress', 'silent', 'heard']);

function election(model, ballot) {
  if (!model.elections.has(ballot)) {
    model.elections.set(ballot, { ballot, promised: new Map(), elected: null, leadingMicros: 0 });
    if (model.elections.size > 50) {
      model.elections.delete(model.elections.keys().next().value);
    }
  }
  return model.elections.get(ballot);
}
