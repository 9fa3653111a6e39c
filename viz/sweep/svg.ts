/** A section of the page as a standalone SVG file: its drawings and its text, with no style sheet and plain colours. */
import { s } from "../dom.ts";

const OMITTED = ".downloads, .tooltip, .cursor, .target";
const PAINTS = ["fill", "stroke"];
const STYLES = ["stroke-width", "stroke-dasharray", "stroke-linejoin", "opacity"];
const FONT = ["font-size", "font-weight"];
const MARGIN = 16;

export function svgOf(section: HTMLElement): string {
  const boxes: DOMRect[] = [];
  const content = shapesOf(section, boxes);
  const [x, y] = (["left", "top"] as const).map((edge) => Math.min(...boxes.map((box) => box[edge])) - MARGIN);
  const width = Math.ceil(Math.max(...boxes.map(({ right }) => right)) + MARGIN - x!);
  const height = Math.ceil(Math.max(...boxes.map(({ bottom }) => bottom)) + MARGIN - y!);
  const { backgroundColor, fontFamily } = getComputedStyle(section);
  const background = s("rect", { x, y, width, height, fill: plainColour(backgroundColor) });
  const attributes = { width, height, viewBox: `${x} ${y} ${width} ${height}`, "font-family": fontFamily };
  return new XMLSerializer().serializeToString(s("svg", attributes, background, ...content));
}

/** In the window's coordinates. Adds the room that they take to `boxes`. */
function shapesOf(node: Node, boxes: DOMRect[]): SVGElement[] {
  if (node instanceof Text) return linesOf(node, boxes);
  if (!(node instanceof Element) || node.matches(OMITTED)) return [];
  if (!(node instanceof SVGSVGElement)) return [...node.childNodes].flatMap((child) => shapesOf(child, boxes));
  const box = node.getBoundingClientRect();
  const { x, y, width, height } = box;
  boxes.push(box);
  const viewBox = node.getAttribute("viewBox") ?? undefined;
  return [s("svg", { x, y, width, height, viewBox, overflow: "visible" }, ...[...node.childNodes].flatMap(copyOf))];
}

function copyOf(node: Node): Node[] {
  if (!(node instanceof SVGElement)) return [node.cloneNode()];
  if (node.matches(`${OMITTED}, title`)) return [];
  const kept = [...node.attributes].filter(
    ({ name }) => !/^(class|style|role|tabindex|font-family|data-.*)$/.test(name),
  );
  const style = getComputedStyle(node);
  const styles = node.matches("text") ? [...FONT, "text-anchor", "dominant-baseline"] : STYLES;
  const attributes = Object.fromEntries([
    ...kept.map(({ name, value }) => [name, value]),
    ...PAINTS.map((name) => [name, plainColour(style.getPropertyValue(name))]),
    ...styles.map((name) => [name, style.getPropertyValue(name)]),
  ]);
  return [s(node.localName as "g", attributes, ...[...node.childNodes].flatMap(copyOf))];
}

/** SVG does not wrap text, so each line is placed where the browser put it. */
function linesOf(text: Text, boxes: DOMRect[]): SVGElement[] {
  const range = document.createRange();
  const lines: { readonly box: DOMRect; words: string }[] = [];
  for (const { index, 0: word } of text.data.matchAll(/\S[^\s-]*-?\s*/g)) {
    range.setStart(text, index);
    range.setEnd(text, index + word.trimEnd().length);
    const box = range.getBoundingClientRect();
    boxes.push(box);
    if (lines.at(-1)?.box.top === box.top) lines.at(-1)!.words += word;
    else lines.push({ box, words: word });
  }
  const { color, fontSize, fontWeight } = getComputedStyle(text.parentElement!);
  const font = { fill: plainColour(color), "font-size": fontSize, "font-weight": fontWeight };
  return lines.map(({ box, words }) => s("text", { x: box.left, y: box.top + 0.8 * box.height, ...font }, words));
}

/** Editors and slide programs do not know `oklab()`. */
function plainColour(colour: string): string {
  if (colour === "none" || colour.startsWith("rgb")) return colour;
  const context = new OffscreenCanvas(1, 1).getContext("2d")!;
  context.fillStyle = colour;
  context.fillRect(0, 0, 1, 1);
  return `rgb(${context.getImageData(0, 0, 1, 1).data.slice(0, 3).join(", ")})`;
}
