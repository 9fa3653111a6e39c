/** What a figure is drawn on. The SVG has attributes only, because the replay's policy forbids inline styles. */
import { wrap } from "../../text/layout.ts";
import { escapeHtml } from "../html.ts";

/** The replay's tokens, with their values in the light theme. */
const COLOURS = {
  panel: "#ffffff",
  ink: "#17191c",
  "ink-2": "#565b63",
  "line-2": "#cfd0cc",
  accent: "#3a56d4",
  good: "#207a4b",
  bad: "#c02d26",
  warn: "#8f5e00",
  fault: "#b4540a",
  stale: "#c0137c",
  "ink-3": "#666b73",
  ...{ "term-0": "#a8653f", "term-1": "#4668d6", "term-2": "#14897d", "term-3": "#966b06" },
  ...{ "term-4": "#6658cf", "term-5": "#6f8222", "term-6": "#287fae", "term-7": "#2b8236" },
} as const;
export type Colour = keyof typeof COLOURS;

export const termColour = (term: number): Colour => (term > 0 ? (`term-${Math.floor(term) % 8}` as Colour) : "ink-3");

export interface TextStyle {
  readonly size?: number;
  readonly colour?: Colour;
  readonly isBold?: boolean;
  readonly anchor?: "middle" | "end";
}

export interface PathStyle {
  readonly fill?: Colour;
  readonly stroke?: Colour;
  readonly width?: number;
  readonly opacity?: number | undefined;
  readonly dash?: readonly number[] | undefined;
}

/** `shape` is a path that starts at the mark's position. */
export type Look = PathStyle & { readonly shape: string };

/** The smallest text: 8.25 pt in print. */
export const TEXT_SIZE = 11;
/** The mean width of a letter, in units of the font's size. No browser is there to measure it. */
const LETTER = 0.56;

/** How much wider bold text is. */
export const BOLD = 1.12;

/** These are about twice as wide as a Latin letter. */
const WIDE_LETTERS = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Hangul}\u3000-\u30ff\uff01-\uff60]/gu;

const columnsOf = (text: string): number => text.length + (text.match(WIDE_LETTERS)?.length ?? 0);

export const textWidth = (text: string, size = TEXT_SIZE): number => columnsOf(text) * size * LETTER;

export function fitted(text: string, width: number, size = TEXT_SIZE): string {
  const most = Math.floor(width / (size * LETTER) + 0.01);
  if (columnsOf(text) <= most) return text;

  let kept = "";
  for (const letter of text) {
    if (columnsOf(kept + letter) >= most) break;
    kept += letter;
  }
  return `${kept.trimEnd()}…`;
}

/** Breaks a text at spaces, and within a word that is longer than a line. */
export function linesOf(text: string, width: number, size = TEXT_SIZE): string[] {
  const columns = Math.max(1, Math.floor(width / (size * LETTER)));
  return (wrap(text, columns).match(/.+/gu) ?? []).flatMap((line) => piecesOf(line, columns));
}

function piecesOf(line: string, columns: number): string[] {
  if (columnsOf(line) <= columns) return [line];
  const pieces = [""];
  for (const letter of line) {
    if (pieces.at(-1) !== "" && columnsOf(pieces.at(-1) + letter) > columns) pieces.push("");
    pieces[pieces.length - 1] += letter;
  }
  return pieces;
}

/** XML allows neither control characters nor half of a surrogate pair. */
export const escapeXml = (text: string): string => escapeHtml(text.replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, " "));

export class Canvas {
  /** Where the next row begins. */
  y = 0;
  readonly #parts: string[] = [];
  readonly #isThemed: boolean;

  /** `isThemed`: the colours are the page's CSS variables. */
  constructor(isThemed: boolean) {
    this.#isThemed = isThemed;
  }

  get markup(): string {
    return this.#parts.join("\n");
  }

  colour(name: Colour): string {
    return this.#isThemed ? `var(--${name})` : COLOURS[name];
  }

  /** An estimate, which a page replaces by a measurement. */
  widthOf(text: string, { size, isBold }: TextStyle = {}): number {
    return textWidth(text, size) * (isBold ? BOLD : 1);
  }

  path(data: string, { fill, stroke, width = 1, opacity, dash }: PathStyle): void {
    if (data === "") return;
    const line = stroke ? ` stroke="${this.colour(stroke)}" stroke-width="${width}" stroke-linecap="round"` : "";
    const paint = `fill="${fill ? this.colour(fill) : "none"}"${line}${opacity ? ` opacity="${opacity}"` : ""}`;
    this.#parts.push(`<path ${paint}${dash ? ` stroke-dasharray="${dash.join(" ")}"` : ""} d="${data}"/>`);
  }

  marks(points: readonly { readonly x: number; readonly y: number }[], look: Look): void {
    this.path(points.map(({ x, y }) => `M${Math.round(x)} ${Math.round(y)}${look.shape}`).join(""), look);
  }

  /** In a page, what `draw` adds becomes a group, which the page can find by `data-item`. */
  item(id: number, draw: () => void): void {
    if (this.#isThemed) this.#parts.push(`<g data-item="${id}">`);
    draw();
    if (this.#isThemed) this.#parts.push("</g>");
  }

  /** A text that stays legible over lines and areas. */
  label(text: string, x: number, y: number, colour: Colour): void {
    this.path(box(x - 2, y - 6, x + textWidth(text), 12), { fill: "panel", opacity: 0.85 });
    this.text(text, x, y, { colour });
  }

  /** `y` is the middle of the line. */
  text(text: string, x: number, y: number, style: TextStyle = {}): void {
    const { size = TEXT_SIZE, colour = "ink", isBold, anchor } = style;
    const attributes = [
      `x="${Math.round(x)}" y="${Math.round(y + 0.35 * size)}" font-size="${size}" fill="${this.colour(colour)}"`,
      isBold && `font-weight="600"`,
      anchor && `text-anchor="${anchor}"`,
    ];
    if (text !== "") this.#parts.push(`<text ${attributes.filter(Boolean).join(" ")}>${escapeXml(text)}</text>`);
  }

  /** Wraps a text below what is drawn so far. */
  paragraph(text: string, x: number, width: number, style: TextStyle = {}): void {
    const { size = TEXT_SIZE } = style;
    for (const line of linesOf(text, width / (style.isBold ? BOLD : 1), size)) {
      this.text(line, x, this.y + 0.7 * size, style);
      this.y += Math.round(1.4 * size);
    }
  }
}

export function box(left: number, top: number, right: number, height: number): string {
  const width = Math.max(2, Math.round(right) - Math.round(left));
  return `M${Math.round(left)} ${Math.round(top)}h${width}v${height}h-${width}z`;
}

/** Places labels on one line without overlap. */
export class LabelLine {
  readonly #taken: [from: number, to: number][];

  constructor(left: number, right: number) {
    this.#taken = [[-Infinity, left]];
    this.block(right + 0.01, Infinity);
  }

  block(from: number, to: number): void {
    this.#taken.push([from, to]);
  }

  /** False if the space is not free. */
  take(x: number, width: number): boolean {
    const isFree = this.#taken.every(([from, to]) => to <= x || from >= x + width);
    if (isFree) this.block(x, x + width);
    return isFree;
  }

  freeFrom(x: number, width: number): number {
    const end = this.#taken.find(([from, to]) => from < x + width && x < to)?.[1];
    return end === undefined ? x : this.freeFrom(end, width);
  }
}
