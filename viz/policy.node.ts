/**
 * The content security policy of every generated page. It allows nothing from another host, and no script except the
 * page's own, by hash. So text from a run or a file can never execute.
 */
import { createHash } from "node:crypto";

/** What a page needs besides its own inline scripts and styles, by directive. */
export type Needs = { readonly [directive: string]: readonly string[] };

const POLICY = /\n *<meta http-equiv="Content-Security-Policy"[^>]*>/;
/** Matches inline scripts and styles in sequence, so that a tag inside a script is not taken for an element. */
const INLINE = /<(script|style)\b([^>]*)>([^]*?)<\/\1>/g;

/** Adds the policy to a page, replacing any existing one. Call it before data is written into the page. */
export function withPolicy(page: string, needs: Needs = {}): string {
  const hashes = { script: [] as string[], style: [] as string[] };
  for (const [, element, attributes = "", text = ""] of page.matchAll(INLINE)) {
    // External scripts and embedded data need no hash.
    if (!/\bsrc=|type="(application\/json|text\/plain)"/.test(attributes)) {
      hashes[element as "script" | "style"].push(hashOf(text));
    }
  }
  const directives: Needs = {
    "default-src": ["'none'"],
    "script-src": hashes.script,
    "style-src": hashes.style,
    "img-src": ["data:"],
    "base-uri": ["'none'"],
    "form-action": ["'none'"],
  };
  const names = [...new Set([...Object.keys(directives), ...Object.keys(needs)])];
  const policy = names.flatMap((name) => {
    const sources = [...(directives[name] ?? []), ...(needs[name] ?? [])];
    return sources.length === 0 ? [] : [`${name} ${sources.join(" ")}`];
  });
  return page
    .replace(POLICY, "")
    .replace(
      /<meta charset="utf-8"[^>]*>/,
      (charset) => `${charset}\n    <meta http-equiv="Content-Security-Policy" content="${policy.join("; ")}" />`,
    );
}

/** Hashes a text for the content security policy. Line ends are normalized first, as a browser does. */
export const hashOf = (text: string): string =>
  `'sha256-${createHash("sha256").update(text.replace(/\r\n?/g, "\n")).digest("base64")}'`;
