// Shows whether the page is connected to a node, and replaces the cluster's status while it is not.

import { setAttribute, setText } from './dom.js';
import { part } from './parts.js';

/** What the stream reports. @typedef {{ state: string, since: number, detail?: string, address?: string, refusal?: string }} State */

export class Connection {
  /**
   * @param {import('./model.js').Model} model
   * @param {import('./board.js').Board} board
   */
  constructor(model, board) {
    this.model = model;
    this.board = board;
    /** @type {State} */
    this.now = { state: 'connecting', since: Date.now() };
  }

  /**
   * Returns the connection's state and text, and the headline that replaces the cluster's status, if any.
   *
   * @returns {[string, string, string[] | null]}
   */
  describe() {
    const { state, detail, since, address, refusal } = this.now;
    const node = this.model.servedBy ?? 'the node';
    const seconds = Math.round((Date.now() - since) / 1000);
    switch (state) {
      case 'live': return [state, `live, from ${node}`, null];
      case 'limited': return [state, `connected to ${address}`, null];
      case 'quiet': return ['connecting', `waiting for ${node}`, null];
      case 'unauthorized': return [state, `no access: ${detail}`, ['unknown', 'No access.', 'The state of the cluster is unknown.']];
      default:
        // A switch to another node takes a moment, and is no outage.
        return refusal ? ['connecting', 'waiting', ['waiting', 'Waiting for the cluster.', refusal]]
          : seconds <= 1 ? ['connecting', 'connecting', null]
            : ['lost', `connection lost ${seconds} s ago`, ['unknown', 'No node answers.', 'The state of the cluster is unknown, and the data below is outdated.']];
    }
  }

  draw() {
    const [shown, text, outage] = this.describe();
    if (outage && !this.board.outage) {
      // No node is left to report the silence of the others.
      this.model.nodes.forEach(({ name }) => this.board.player.addOwnEvent({ kind: 'silent', node: name }));
    }
    this.board.outage = outage;
    setText(part('connection'), text);
    setAttribute(part('connection'), 'data-state', shown);
    setAttribute(document.body, 'data-connection', shown);
  }
}
