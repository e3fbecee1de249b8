// The page starts over within one document, because the node that served the document may be gone (see main.js). Whatever can outlive its
// elements, such as a request, a timer or a listener of the window, must therefore be tied to the lifetime in which it began.

let current = new AbortController();

/** Returns a signal that is aborted when the page starts over. */
export const lifetime = () => current.signal;

export function endLifetime() {
  current.abort();
  current = new AbortController();
}

/**
 * @param {EventTarget} target
 * @param {string} name
 * @param {(event: Event) => void} listener
 */
export const listen = (target, name, listener) => target.addEventListener(name, listener, { signal: lifetime() });

/** @param {() => void} act */
export const atEnd = (act) => lifetime().addEventListener('abort', act);

/**
 * Like setTimeout, but does nothing once the lifetime has ended.
 *
 * @param {number} millis
 * @param {() => void} act
 */
export function after(millis, act) {
  const signal = lifetime();
  return window.setTimeout(() => signal.aborted || act(), millis);
}

/**
 * Settles as a promise does, unless a lifetime has ended by then. The code that awaits it then never continues.
 *
 * @template T
 * @param {AbortSignal} signal
 * @param {Promise<T>} promise
 * @returns {Promise<T>}
 */
export const during = (signal, promise) => promise.finally(() => signal.aborted && new Promise(() => {}));
