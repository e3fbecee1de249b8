// Tracks which parts of the page are on the screen. Parts that are expensive to draw are drawn only when they come into view.

/** Parts within this distance of the screen, in pixels, count as visible, so that they are ready when scrolled to. */
const MARGIN = 200;

const parts = new WeakSet();
const watcher = new IntersectionObserver((entries) => {
  entries.forEach(({ target, isIntersecting }) => (isIntersecting ? parts.add(target) : parts.delete(target)));
}, { rootMargin: `${MARGIN}px` });

/** Whether the element is on the screen. Call it before every drawing; the first call returns false. */
export function isSeen(element) {
  watcher.observe(element);
  return parts.has(element);
}
