// The parts of the page that are drawn from the model alone, whether its events come from a cluster or from a recording.

import { byId, number, setAttribute, setText } from './dom.js';
import { atEnd, listen } from './lifetime.js';
import { Members } from './members.js';
import { Picture } from './picture.js';
import { Player } from './player.js';
import { Plots } from './plots.js';
import { Sequence } from './sequence.js';
import { Strip } from './strip.js';
import { availability, summarize } from './summary.js';
import { Timeline } from './timeline.js';
import { showView, startViews } from './views.js';

/** Interval at which changes that may show a failure are drawn. The DOM is touched only where something changed. */
const DRAW_MILLIS = 250;

/** Figures that change constantly under load are drawn only every fourth interval, because a frame costs the browser as much as many events. */
const BUSY_EVERY = 4;

export class Board {
  /**
   * @param controls stops roles; absent in a playback
   * @param isPublic whether the title may name the cluster. The browser's history keeps titles after a sign-out
   */
  constructor(controls, isPublic = true) {
    this.isPublic = isPublic;
    this.player = new Player(!controls, () => this.draw());
    const { model } = this.player;
    this.model = model;
    this.plots = new Plots(model);
    this.sequence = new Sequence(model);
    const stopAcceptor = (node) => controls.stop([node], 'acceptor');
    this.strip = new Strip(model, (node, slot) => this.player.flights.isArriving(node, slot), (slot) => {
      showView('#/paxos');
      this.strip.place();
      this.follow(slot);
    }, stopAcceptor);
    this.picture = new Picture(this.player, stopAcceptor);
    this.members = new Members(model, (node, role) => controls.aimAt(node, role));
    this.timeline = new Timeline(model);
    this.drawings = 0;
    /** The headline while the page receives no events, as summarize returns it; null while it does. @type {string[] | null} */
    this.outage = null;
  }

  /** Starts drawing periodically while the page is visible; calls beforeDrawing each time. */
  start(beforeDrawing) {
    const draw = () => {
      if (!document.hidden) {
        beforeDrawing();
        this.draw();
      }
    };
    listen(matchMedia('(prefers-color-scheme: dark)'), 'change', () => this.plots.rebuild());
    let width = innerWidth;
    listen(window, 'resize', () => {
      if (width !== innerWidth) {
        width = innerWidth;
        this.plots.rebuild();
      }
    });
    startViews(draw);
    const drawing = setInterval(draw, DRAW_MILLIS);
    atEnd(() => {
      clearInterval(drawing);
      this.plots.rebuild();
    });
  }

  /** Applies a node's response to /v1/status. */
  configure(status) {
    this.player.addStatus(status);
    setText(byId('cluster'), `cluster “${status.cluster.name}”`);
    document.title = `Synod: ${this.isPublic ? status.cluster.name : location.host}`;
  }

  /** Shows a slot in slow motion. */
  follow(slot) {
    this.strip.chosen = slot.slot;
    this.sequence.follow(slot);
  }

  draw() {
    this.player.tick();
    this.strip.place();
    const isLive = this.player.mode === 'live';
    const known = summarize(this.model);
    const [tone, verdict, reason] = (isLive && this.outage) || known;
    setAttribute(document.body, 'data-outdated', String(isLive && this.outage !== null));
    setText(byId('verdict'), verdict);
    setText(byId('reason'), reason);
    setText(byId('availability'), availability(verdict));
    setAttribute(byId('summary'), 'data-tone', tone);
    if (known[0] === 'unknown') {
      return;
    }
    this.strip.draw(isLive);
    this.picture.draw(this.strip.lastChosen);
    this.members.draw(isLive);
    if (!isLive || this.model.sampleInterval === 1 || this.drawings % BUSY_EVERY === 0) {
      setText(byId('progress'), `The store is at revision ${number(this.model.revision())}.`);
      this.timeline.draw();
      this.plots.draw();
    }
    this.drawings++;
  }
}
