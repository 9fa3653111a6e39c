/** Keeps a box from showing part of a word or of a line. */
import { shorten } from "../../sim/text/shorten.ts";
import { setText } from "../dom.ts";

/** A text that is too wide for one line takes two smaller ones (`is-long`), and then loses words from its end. */
export function fitText(element: HTMLElement, text: string): void {
  element.classList.remove("is-long");
  setText(element, text);
  if (element.scrollWidth <= element.clientWidth) return;
  element.classList.add("is-long");
  for (let length = text.length; length > 8 && element.scrollHeight > element.clientHeight + 1;) {
    length = Math.floor(length * 0.95);
    setText(element, shorten(text, length));
  }
}

/** `box` scrolls, and ends where its panel does. The panel covers a line that this edge cuts, and marks that there is more. */
export function hideCutLine(box: HTMLElement, panel: HTMLElement): void {
  let isDue = false;
  const cover = (): void => {
    isDue = false;
    const hasMore = box.scrollHeight - box.scrollTop - box.clientHeight > 1;
    const { bottom } = box.getBoundingClientRect();
    panel.classList.toggle("has-more", hasMore);
    panel.style.setProperty("--cut", `${hasMore ? Math.ceil(bottom - topOfCut(box, bottom)) : 0}px`);
  };
  const schedule = (): void => {
    if (!isDue) requestAnimationFrame(cover);
    isDue = true;
  };
  box.addEventListener("scroll", schedule, { passive: true });
  box.addEventListener("toggle", schedule, { capture: true });
  new ResizeObserver(schedule).observe(box);
  new MutationObserver(schedule).observe(box, { childList: true });
}

/** The top of the text that crosses `edge`, or `edge` if none does. */
function topOfCut(node: Node, edge: number): number {
  const crosses = ({ top, bottom }: DOMRect): boolean => top < edge && bottom > edge + 1;
  if (node instanceof Element) {
    const rect = node.getBoundingClientRect();
    if (rect.top >= edge || (rect.height > 0 && rect.bottom < edge)) return edge;
    return Math.min(edge, ...[...node.childNodes].map((child) => topOfCut(child, edge)));
  }
  const range = document.createRange();
  range.selectNodeContents(node);
  return Math.min(edge, ...[...range.getClientRects()].filter(crosses).map(({ top }) => top));
}
