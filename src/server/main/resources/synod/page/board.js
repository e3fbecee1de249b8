// The parts of the page that are drawn from the model alone, whether its events come from a cluster or from a recording.

import { byId, setAttribute, setText } from './dom.js';
import { Health } from './health.js';
import { Plots } from './plots.js';
import { Roles } from './roles.js';
import { Sequence } from './sequence.js';
import { Strip } from './strip.js';
import { progress, summarize } from './summary.js';
import { Timeline } from './timeline.js';
import { startViews } from './views.js';
import { Votes } from './votes.js';

/** Interval at which changes that may show a failure are drawn. The DOM is touched only where something changed. */
const DRAW_MILLIS = 250;

/** Figures that change constantly under load are drawn only every fourth interval, because a frame costs the browser as much as many events. */
const BUSY_EVERY = 4;

export class Board {
  /** @param onRole called with a node and a role when a user who may stop roles selects a role */
  constructor(model, onRole) {
    this.model = model;
    this.plots = new Plots(model);
    this.sequence = new Sequence(model);
    this.strip = new Strip(model, (slot) => this.follow(slot));
    this.health = new Health(model);
    this.roles = new Roles(model, onRole);
    this.timeline = new Timeline(model);
    this.votes = new Votes(model);
    this.drawings = 0;
  }

  /** Starts drawing periodically while the page is visible; calls beforeDrawing each time. */
  start(beforeDrawing) {
    const draw = () => {
      if (!document.hidden) {
        beforeDrawing();
        this.draw();
      }
    };
    matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.plots.rebuild());
    let width = innerWidth;
    addEventListener('resize', () => {
      if (width !== innerWidth) {
        width = innerWidth;
        this.plots.rebuild();
      }
    });
    startViews(draw);
    setInterval(draw, DRAW_MILLIS);
  }

  /** Applies a node's response to /v1/status. */
  configure(status) {
    this.model.configure(status);
    setText(byId('cluster'), `cluster “${status.cluster.name}”`);
    document.title = `Synod: ${status.cluster.name}`;
  }

  /** Shows a slot in slow motion. */
  follow(slot) {
    this.strip.chosen = slot.slot;
    this.sequence.follow(slot);
  }

  draw() {
    const { text, tone } = summarize(this.model);
    const verdictEnd = text.search(/[.:] |$/) + 1;
    setText(byId('verdict'), text.slice(0, verdictEnd));
    setText(byId('reason'), text.slice(verdictEnd));
    setAttribute(byId('summary'), 'data-tone', tone);
    this.votes.draw();
    this.health.draw();
    this.roles.drawRoles();
    if (this.model.toldEvery === 1 || this.drawings % BUSY_EVERY === 0) {
      setText(byId('progress'), this.model.config ? progress(this.model) : '');
      this.roles.drawFigures();
      this.strip.draw();
      this.timeline.draw();
      this.plots.draw();
    }
    this.drawings++;
  }
}
