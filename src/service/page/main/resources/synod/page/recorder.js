// Records a run as a file for `synod playback`. Each line is a JSON object: first the header, then { status } for a configuration or
// { event }. The playback feeds them to the same player that rewinds the live page.

import { Api } from './api.js';
import { byId, clock, el, setHidden, setText } from './dom.js';
import { listen } from './lifetime.js';
import { Stream } from './stream.js';

const HEADER = '{"synodRecording":1}\n';

/** Maximum size of a recording, which is held in memory. At this size the recording is stopped and saved. */
const CHARACTERS_MAX = 20e6;

export class Recorder {
  constructor(session) {
    this.session = session;
    /** Null unless a recording is in progress. */
    this.stream = null;
    byId('record').addEventListener('click', () => (this.stream ? this.save() : this.start()));
    listen(window, 'hashchange', () => {
      if (!this.stream) {
        setText(byId('record-note'), '');
      }
    });
  }

  /** Stores a node's response to /v1/status, and the nodes' addresses. */
  configure({ cluster, config }, bases) {
    this.status = { cluster, config };
    this.bases = bases;
    this.stream?.nodes(bases);
    this.add({ status: this.status });
    setHidden(byId('record'), false);
  }

  start() {
    this.lines = [HEADER];
    this.characters = 0;
    this.counts = new Map();
    // A separate stream starts with the events that the node has retained, and continues while the tab is hidden.
    this.stream = new Stream(new Api(() => this.session.token), (event) => {
      this.add({ event });
      // A hidden tab must stay signed in, or its recording would be discarded.
      this.session.refresh();
    }, () => {});
    this.stream.nodes(this.bases);
    this.add({ status: this.status });
    this.stream.run();
    setText(byId('record'), 'Stop and save');
  }

  add(entry) {
    if (!this.stream) {
      return;
    }
    const line = `${JSON.stringify(entry)}\n`;
    this.lines.push(line);
    this.characters += line.length;
    if (this.characters >= CHARACTERS_MAX) {
      this.save();
    } else if (entry.event) {
      this.count(entry.event.kind);
    }
  }

  /** Counts an event, and shows the counts once the recording is playable. */
  count(kind) {
    const of = (each) => this.counts.get(each) ?? 0;
    this.counts.set(kind, of(kind) + 1);
    if (of('status') > 0) {
      setText(byId('record-note'), `Recording, including excerpts of written keys and values. Elections: ${of('elected')}. Stopped roles: ${of('role-stopped')}.`);
    }
  }

  /** Ends the recording, and returns where it is. */
  save() {
    this.stream.close();
    this.stream = null;
    const href = URL.createObjectURL(new Blob(this.lines.splice(0)));
    const download = `synod-${clock(Date.now()).replaceAll(':', '')}.jsonl`;
    el('a', { href, download }).click();
    URL.revokeObjectURL(href);
    setText(byId('record'), 'Record');
    const note = `The recording is in your downloads. Play it with: synod playback ~/Downloads/${download}`;
    setText(byId('record-note'), note);
    return note;
  }
}
