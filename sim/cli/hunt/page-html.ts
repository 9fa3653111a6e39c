/** Builds HTML with the template tag `markup`, which escapes every value unless it is `Html` already. */
import { escapeHtml } from "../../explain/html.ts";
import { plainText } from "../../scenario/services/describe.ts";

export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** `false` and `undefined` render as nothing, so that `condition && markup` works. */
export type Content = Html | string | number | false | undefined | readonly Content[];

export const escaped = (text: string): string => escapeHtml(plainText(text));

function textOf(content: Content): string {
  if (content instanceof Html) return content.text;
  if (content === undefined || content === false) return "";
  return typeof content === "object" ? content.map(textOf).join("") : escaped(String(content));
}

/** A template tag. It is not named `html`, because the formatter would then change the white space in `<pre>`. */
export const markup = (parts: TemplateStringsArray, ...values: readonly Content[]): Html =>
  new Html(parts.map((part, at) => part + textOf(values[at])).join(""));

/** Nothing if it has no rows. */
export function table(heads: readonly string[], rows: readonly (readonly Content[])[]): Content {
  const head = heads.map((title) => markup`<th scope="col">${title}</th>`);
  const body = rows.map((row) => markup`<tr>${row.map((cell) => markup`<td>${cell}</td>`)}</tr>`);
  return rows.length > 0 && markup`<div class="scroll" tabindex="0"><table><tr>${head}</tr>${body}</table></div>`;
}

/** Long lines wrap with an indent, so that the place in the code at their end stays in view. */
export const listing = (lines: readonly string[]): Content =>
  lines.length > 0 && markup`<pre>${lines.map((line) => markup`<span>${line}\n</span>`)}</pre>`;

/** Nothing if it has no content. */
export function section(title: string, content: Content, lead?: string): Content {
  const intro = lead !== undefined && markup`<p class="dim">${lead}</p>`;
  return textOf(content) !== "" && markup`<section><h2>${title}</h2>${intro}${content}</section>`;
}

const STYLE = `
:root { color-scheme: light dark; --text: #1b1f24; --dim: #57606a; --page: #fff; --box: #f4f6f8; --line: #d0d7de;
  --pass: #116329; --fail: #b3261e; --unknown: #7d4e00; --link: #0550ae; }
@media (prefers-color-scheme: dark) { :root { --text: #e6edf3; --dim: #9da7b3; --page: #0f1318; --box: #191f27;
  --line: #343c46; --pass: #56d364; --fail: #ff8f87; --unknown: #e3b341; --link: #79c0ff; } }
body { margin: 0; background: var(--page); color: var(--text); font: 16px/1.5 system-ui, sans-serif; }
main { max-width: 64rem; margin: auto; padding: 1.5rem 1rem 4rem; overflow-wrap: anywhere; }
h1 { font-size: 1.5rem; margin: 0; } h2 { font-size: 1.15rem; margin: 2rem 0 .25rem; } h3 { font-size: 1rem; margin: 0; }
.part { font-size: 1.3rem; border-top: 1px solid var(--line); padding-top: 1rem; }
p { margin: .4rem 0; } a { color: var(--link); } code, pre { font: .85rem/1.45 ui-monospace, monospace; }
pre { background: var(--box); padding: .75rem; border-radius: 6px; margin: .5rem 0; } .scroll { overflow-x: auto; }
pre span { display: block; white-space: pre-wrap; padding-left: min(14ch, 12vw); text-indent: calc(-1 * min(14ch, 12vw)); }
article { border: 1px solid var(--line); border-left: 4px solid var(--fail); border-radius: 6px; padding: .75rem 1rem;
  margin: .75rem 0; }
table { border-collapse: collapse; overflow-wrap: normal; } th { color: var(--dim); font-weight: 500; }
th, td { text-align: left; vertical-align: top; padding: .25rem 1.25rem .25rem 0; border-bottom: 1px solid var(--line); }
.verdict { font-size: 1.2rem; font-weight: 600; } .dim { color: var(--dim); }
.pass { color: var(--pass); } .fail { color: var(--fail); } .unknown { color: var(--unknown); }
svg { width: 100%; max-width: 40rem; } svg text { fill: var(--dim); font-size: 12px; }
svg path { fill: none; stroke: var(--link); stroke-width: 2; } svg .axis { stroke: var(--line); stroke-width: 1; }
@media (max-width: 30rem) { table { font-size: .875rem; } th, td { padding-right: .6rem; } pre { font-size: .75rem; }
  article { padding: .5rem; } svg text { font-size: 20px; } }`;

/** It runs no script, and loads nothing. */
export const pageText = (title: string, body: Content, style = STYLE): string =>
  markup`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title}</title><style>${new Html(style)}</style></head><body><main>${body}</main></body></html>
`.text;
