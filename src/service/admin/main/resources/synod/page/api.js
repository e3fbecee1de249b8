// Sends requests to the node that the page is connected to. The token is stored for the lifetime of the browser tab, and is sent only to nodes
// of the cluster.

const TOKEN = 'synod-token';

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

/** Describes a write that was not acknowledged. Only a refusal proves that it had no effect. */
export function describeFailure(what, error) {
  const isRefused = error instanceof Refusal && error.isDefinite;
  return isRefused ? `The ${what} was refused: ${error.message}` : `The outcome of the ${what} is unknown: ${error instanceof Refusal ? error.message : 'the node did not answer'}`;
}

export class Api {
  constructor() {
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

  get token() {
    return sessionStorage.getItem(TOKEN) ?? '';
  }

  set token(value) {
    if (value) {
      sessionStorage.setItem(TOKEN, value);
    } else {
      sessionStorage.removeItem(TOKEN);
    }
  }

  /**
   * Returns a successful response. Throws a Refusal for an error response, and another error if the node does not answer.
   *
   * @param {string} method
   * @param {string} path
   * @param {{ body?: string, headers?: Record<string, string>, signal?: AbortSignal, millis?: number, authorization?: string }} options
   *     `millis` is the deadline, which includes reading the body. Only a caller with a deadline of its own may pass Infinity.
   *     `authorization` tries another credential than the page's
   */
  async request(method, path, { body, headers = {}, signal, millis = DEADLINE_MILLIS, authorization } = {}) {
    const { token } = this;
    const credential = authorization ?? (token && `Bearer ${token}`);
    const deadline = new AbortController();
    if (millis < Infinity) {
      setTimeout(() => deadline.abort(new Error('the node did not answer in time')), millis);
    }
    const response = await fetch(this.base + path, {
      method,
      body,
      headers: { ...(credential && { Authorization: credential }), ...headers },
      signal: AbortSignal.any([deadline.signal, this.ofNode.signal, ...(signal ? [signal] : [])]),
      cache: 'no-store',
      credentials: 'omit',
      referrerPolicy: 'no-referrer',
    });
    const isOfPage = !authorization && token === this.token;
    if (!response.ok) {
      if (response.status === 401 && isOfPage) {
        this.onUnauthorized();
      }
      throw new Refusal(response.status, await response.json().catch(() => ({})));
    }
    if (isOfPage) {
      this.onAuthorized();
    }
    return response;
  }

  async json(method, path, body, options = {}) {
    const json = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'Content-Type': 'application/json' } };
    return (await this.request(method, path, { ...options, ...json })).json();
  }
}
