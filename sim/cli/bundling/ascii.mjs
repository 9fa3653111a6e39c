/**
 * One character outside ASCII makes Node.js decode a whole chunk slowly, and most make V8 store it in two bytes a
 * character. esbuild escapes them in strings, but not in regular expressions, comments or `String.raw`. Our raw strings
 * with such characters are all patterns, in which an escape means the same.
 */
import { readFileSync, writeFileSync } from "node:fs";

/** @param {string} character */
const escaped = (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;

/**
 * The file keeps its lines, so its source map still names the right ones.
 * @param {string} path
 */
export function escapeNonAscii(path) {
  writeFileSync(path, readFileSync(path, "utf8").replace(/[\u0080-\uffff]/g, escaped));
}
