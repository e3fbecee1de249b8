// Finds the fixed parts of the page by their IDs, and checks their types.

/**
 * @template {HTMLElement} T
 * @param {string} id
 * @param {new () => T} type
 * @returns {T}
 */
export function partOf(id, type) {
  const element = document.getElementById(id);
  if (!(element instanceof type)) {
    throw new TypeError(`the page has no ${type.name} with the ID ${id}`);
  }
  return element;
}

/** @param {string} id */
export const part = (id) => partOf(id, HTMLElement);
