// Sends requests to the node that the page is connected to. The token is sent only to nodes of the cluster.

import { during, lifetime } from './lifetime.js';

/** Delay before a failed read is repeated, so that its error disappears with its cause. */
const RETRY_MILLIS = 2000;

/** The time after which a request is given up. A node answers within five seconds by default, even without a quorum. */
const DEADLINE_MILLIS = 10000;

/** Returns when to repeat a failed read: never, if the request itself was at fault. */
export const retryTime = (error) => (error.status < 500 && error.status !== 429 ? Infinity : Date.now() + RETRY_MILLIS);

/** A request that got an error response. */
export class Refusal extends Error {
  constructor(status, problem) {
    super(problem.detail ?? problem.title ?? problem.message ?? `status ${status}`);
    this.status = status;
    /** Whether a write is known to have had no effect. Only Synod's own API says so with a status of 500 or more. */
    this.isDefinite = status < 500 || ([503, 507].includes(status) && Boolean(problem.type?.startsWith('urn:synod:')));
    /** The gRPC status of an error of etcd's API. */
    this.code = problem.code;
  }
}

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));

/** Only a refusal proves that a write had no effect. */
export const isRefused = (error) => error instanceof Refusal && error.isDefinite;

export const causeOf = (error) => (error instanceof Refusal ? error.message : 'the node did not answer');

/** Describes a write that was not acknowledged. */
export function describeFailure(what, error) {
  return isRefused(error) ? `The ${what} was refused: ${error.message}` : `The outcome of the ${what} is unknown: ${causeOf(error)}`;
}

export class Api {
  /** @param {() => string} token returns the current token; empty if there is none */
  constructor(token = () => '') {
    this.token = token;
    /** Once the page has started over, no request is sent, and none ends. */
    this.lifetime = lifetime();
    this.base = '';
    /** Ends the requests to the current node. */
    this.ofNode = new AbortController();
    this.onAuthorized = () => {};
    this.onUnauthorized = () => {};
  }

  /** Sends all further requests to a node, and ends those that wait for another node. */
  moveTo(base) {
    if (base !== this.base) {
      this.base = base;
      this.ofNode.abort(new Error('the page has switched to another node'));
      this.ofNode = new AbortController();
    }
  }

  /**
   * Returns a successful response. Throws a Refusal for an error response, and another error if the node does not answer.
   *
   * @param {string} method
   * @param {string} path
   * @param {{ body?: string, headers?: Record<string, string>, signal?: AbortSignal, millis?: number }} options
   *     `millis` is the deadline, which includes reading the body. Only a caller with a deadline of its own may pass Infinity.
   */
  request(method, path, options = {}) {
    return during(this.lifetime, this.send(method, path, options));
  }

  async send(method, path, { body, headers = {}, signal, millis = DEADLINE_MILLIS }) {
    const token = this.token();
    const deadline = new AbortController();
    if (millis < Infinity) {
      setTimeout(() => deadline.abort(new Error('the node did not answer in time')), millis);
    }
    const response = await during(this.lifetime, fetch(this.base + path, {
      method,
      body,
      headers: { ...(token && { Authorization: `Bearer ${token}` }), ...headers },
      signal: AbortSignal.any([this.lifetime, deadline.signal, this.ofNode.signal, ...(signal ? [signal] : [])]),
      cache: 'no-store',
      credentials: 'omit',
      referrerPolicy: 'no-referrer',
    }));
    if (!response.ok) {
      if (response.status === 401 && token === this.token()) {
        this.onUnauthorized();
      }
      throw new Refusal(response.status, await response.json().catch(() => ({})));
    }
    this.onAuthorized();
    return response;
  }

  async json(method, path, body, options = {}) {
    const json = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } };
    return JSON.parse(await this.text(method, path, { ...options, ...json }));
  }

  async text(method, path, options) {
    return during(this.lifetime, (await this.request(method, path, options)).text());
  }
}
