import { quote } from "./quantities.ts";
import { isSelectorWord } from "./selectors.ts";

/** Why a node's name is invalid or already taken. Undefined if it can be used. */
export function nameProblem(name: string, taken: readonly string[]): string | undefined {
  if (!/^[A-Za-z][A-Za-z0-9_-]*$/.test(name)) {
    return `${quote(name)} is not a valid node name: start with a letter, then use letters, digits, - and _`;
  }
  if (/^c\d+$/.test(name)) return `${quote(name)} is not a valid node name: it is reserved for a client`;
  if (isSelectorWord(name)) return `${quote(name)} is not a valid node name: it is reserved as a selector`;
  return taken.includes(name) ? `duplicate node ${quote(name)}` : undefined;
}
