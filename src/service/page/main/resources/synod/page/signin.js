// The forms that ask for a user's password or for a token.

import { Api, Refusal } from './api.js';
import { bytesOf } from './bytes.js';
import { setAttribute, setHidden, setText } from './dom.js';
import { part, partOf } from './parts.js';
import { readCaller } from './session.js';

/** The syntax of a bearer token (RFC 6750). A browser refuses to send some other characters. */
const TOKEN = /^[A-Za-z0-9._~+/-]+=*$/;

/** @param {string} id */
const typed = (id) => partOf(id, HTMLInputElement).value;

/** @param {Api} api */
async function logIn(api) {
  const headers = { Authorization: `Basic ${btoa(bytesOf(`${typed('user')}:${typed('password')}`))}` };
  return api.text('POST', '/v1/token', { headers });
}

/**
 * @param {string} text
 * @param {boolean} isError
 */
function say(text, isError) {
  setText(part('sign-in-note'), text);
  part('sign-in-note').classList.toggle('notice', !isError);
}

export class SignIn {
  /**
   * @param {import('./stream.js').Stream} stream knows the nodes' addresses
   * @param {boolean} hasDraft whether a draft waits for its user
   * @param {() => void} onDiscard discards that draft
   * @param {(token: string, caller: import('./session.js').Caller, base: string) => void} onSignIn called when a node has accepted a token
   */
  constructor(stream, hasDraft, onDiscard, onSignIn) {
    this.stream = stream;
    this.onSignIn = onSignIn;
    this.onSubmit('password-form', () => this.signIn(logIn));
    this.onSubmit('token-form', () => {
      const token = typed('token').trim();
      if (TOKEN.test(token)) {
        this.signIn(async () => token);
      } else {
        say('Cannot sign in: a token has only ASCII letters, digits and - . _ ~ + / =. Remove any quotation marks and spaces.', true);
      }
    });
    setHidden(part('draft-note'), !hasDraft);
    part('draft-discard').addEventListener('click', () => {
      onDiscard();
      setHidden(part('draft-note'), true);
      part('user').focus();
    });
  }

  /**
   * @param {string} id
   * @param {() => void} act
   */
  onSubmit(id, act) {
    part(id).addEventListener('submit', (event) => {
      event.preventDefault();
      act();
    });
  }

  /**
   * Asks one node after the other, until one accepts or refuses the credential.
   *
   * @param {(api: Api) => Promise<string>} tokenOf
   */
  async signIn(tokenOf) {
    say('Signing in…', false);
    let problem = 'no node answers';
    for (const base of new Set([this.stream.base, ...this.stream.bases])) {
      let token = '';
      const api = new Api(() => token);
      api.moveTo(base);
      const answer = await tokenOf(api).then((found) => {
        token = found;
        return readCaller(api);
      }).catch((error) => (error instanceof Refusal ? error : null));
      if (answer instanceof Refusal) {
        problem = answer.message;
        if (answer.status < 500) {
          break;
        }
      } else if (answer) {
        this.onSignIn(token, answer, base);
        return;
      }
    }
    say(`Cannot sign in: ${problem}.`, true);
  }

  /** @param {string} reason */
  ask(reason) {
    if (part('sign-in').hidden) {
      setHidden(part('sign-in'), false);
      setAttribute(document.body, 'data-signing-in', 'true');
      say(reason, false);
    }
  }

  hide() {
    setHidden(part('sign-in'), true);
    setAttribute(document.body, 'data-signing-in', 'false');
  }
}
