// The buttons that turn a list's pages. A button that has nowhere to go stays in place, so that it keeps the keyboard's focus.

import { setAttribute, setHidden } from './dom.js';
import { part } from './parts.js';

/** A page is named by the position at which it begins, which is empty for the first page. */
export class Pager {
  /**
   * @param {string} prefix of the IDs of the buttons first, previous and next
   * @param {(page: string) => void} turnTo
   */
  constructor(prefix, turnTo) {
    this.buttons = ['first', 'previous', 'next'].map((name) => part(prefix + name));
    this.page = '';
    /** The page to which each button leads, if any. @type {(string | undefined)[]} */
    this.targets = [];
    /** A node lists only forwards, so a page's predecessor is the page from which the user came. @type {Map<string, string>} */
    this.previous = new Map();
    this.buttons.forEach((button, at) => button.addEventListener('click', () => {
      const target = this.targets[at];
      if (target !== undefined) {
        if (button === this.buttons.at(-1)) {
          this.previous.set(target, this.page);
        }
        this.show(target, '');
        turnTo(target);
      }
    }));
  }

  /**
   * @param {string} page
   * @param {string} next empty on the last page, and until the page has been read
   */
  show(page, next) {
    this.page = page;
    this.targets = [page ? '' : undefined, this.previous.get(page), next || undefined];
    const isNeeded = page !== '' || next !== '' || this.buttons.some((button) => button === document.activeElement);
    this.buttons.forEach((button, at) => {
      setHidden(button, !isNeeded);
      setAttribute(button, 'aria-disabled', String(this.targets[at] === undefined));
    });
  }
}
