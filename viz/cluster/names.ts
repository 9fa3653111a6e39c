/**
 * Short names of nodes, the same in every panel. There are two sizes: a label drops a prefix that similar names share
 * (`ledger-replica-eu-1` becomes `eu-1`), and a node's disc shows initials (`frankfurt-database-1` becomes `fd1`).
 */
import { roleName, type Names } from "../../sim/explain/names.ts";

/** A name of this length fits a table's column and a lane's label. */
const FITS_LABEL = 12;
const FITS_DISC = 4;

/** Each word keeps the separator that follows it. */
const wordsOf = (name: string): string[] => name.match(/[^\s\-_.:/]+[\s\-_.:/]*/g) ?? [name];

/**
 * Drops the leading words that a long name shares with its "family": all names that have the same first word. The word
 * before a number stays, so `payments-worker-1` and `payments-worker-2` become `worker-1` and `worker-2`.
 */
function withoutPrefix(name: string, names: readonly string[]): string {
  const words = wordsOf(name);
  const family = names.filter((other) => other.startsWith(words[0]!) && other !== name);
  if (family.length === 0 || [name, ...family].every(({ length }) => length <= FITS_LABEL)) return name;

  // Every name keeps its last word, and what remains of it must not start with a digit.
  const familyWords = [words, ...family.map(wordsOf)];
  const isSharedWord = (at: number): boolean =>
    familyWords.every((other) => at < other.length - 1 && other[at] === words[at]);
  const isNumberInAny = (at: number): boolean => familyWords.some((other) => /^\d/.test(other[at]!));

  let shared = 0;
  while (isSharedWord(shared)) shared += 1;
  while (shared > 0 && isNumberInAny(shared)) shared -= 1;
  return words.slice(shared).join("");
}

const shortNamesCache = new WeakMap<readonly string[], readonly string[]>();

/** `ledger-replica-eu-1` and `ledger-replica-us-1` as `eu-1` and `us-1`. Names that would collide stay whole. */
export function shortNames(names: readonly string[]): readonly string[] {
  if (names.every(({ length }) => length <= FITS_LABEL)) return names;
  if (!shortNamesCache.has(names)) {
    const short = names.map((name) => withoutPrefix(name, names));
    const isUnique = (name: string): boolean => short.indexOf(name) === short.lastIndexOf(name);
    shortNamesCache.set(
      names,
      short.map((name, at) => (isUnique(name) ? name : names[at]!)),
    );
  }
  return shortNamesCache.get(names)!;
}

/** What each node's disc says. A node that is named after its role gets the protocol's word for that role. */
export function discNames(nodes: readonly string[], clients: readonly string[], drawn?: Names["drawn"]): string[] {
  const short = shortNames(nodes).map((name) => name.replace(/^\w+(?=-\d+$)/, (role) => roleName(role, { drawn })));
  const endpoints = [...short, ...clients];
  return short.map((name) => (name.length <= FITS_DISC ? name : initialsOf(name, endpoints)));
}

/**
 * Abbreviates `frankfurt-database-1` as `fd1`. It takes up to three letters of each word if fewer could be mistaken for
 * one of `others`. A lone `c` is always avoided, because `c1` is a client.
 */
export function initialsOf(name: string, others: readonly string[] = []): string {
  const withoutDigits = (text: string): string => text.replace(/\d/g, "");
  const rivals = [...new Set(["c", ...others].map(withoutDigits))].filter((other) => other !== withoutDigits(name));
  const isUnambiguous = (lettersPerWord: number): boolean =>
    rivals.every((other) => abbreviated(other, lettersPerWord) !== withoutDigits(abbreviated(name, lettersPerWord)));
  return abbreviated(name, [1, 2].find(isUnambiguous) ?? 3);
}

/**
 * The first letters of each word, and each number in full. With several letters, `controller` becomes `ctl`, because it
 * starts like `consumer` and `coordinator`. A long result loses its middle, because names differ most at their ends.
 */
function abbreviated(name: string, lettersPerWord: number): string {
  const parts = name.match(/\d+|[A-Za-z][a-z]*|[^\s\-_.:/]+/g) ?? [name];
  const shortParts = parts.map((part) => {
    if (/^\d/.test(part)) return part;
    return part === "controller" && lettersPerWord > 1 ? "ctl" : part.slice(0, lettersPerWord);
  });
  const joined = shortParts.join("");
  return joined.length <= 5 ? joined : joined.slice(0, 3) + joined.slice(-2);
}
