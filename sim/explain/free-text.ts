/**
 * The only module that interprets sentences: those that users wrote (messages, titles, and the descriptions of a
 * protocol's events and metrics), and those that traces store in place of fields. All other code reads typed facts.
 *
 * It has three independent sections: messages of failures, a protocol's descriptions, and text in stored files. The
 * first mostly serves to recognize the same failure in two runs. A template is a message without the details that vary:
 * "n1 and n2 lead term 3" becomes "# lead term #".
 */
import { increment } from "../data/maps.ts";
import type { Counted } from "../metrics/metric.ts";
import type { ProcessEnding } from "../trace/ending.ts";
import { fieldText } from "./value.ts";

// Messages of invariants, assertions and exceptions

/** Where an error was thrown, `(my-protocol.ts:12)`. A shrunk scenario's module has another name. */
const SOURCE_LOCATION = / \([^()\s]+:\d+\)$/;

/** A message with `#` in place of each number, each name with a digit, and each list of those. */
export function templateOf(message: string): string {
  return message
    .replace(SOURCE_LOCATION, "")
    .replace(/\b[A-Za-z-]*\d[\w.-]*\b/g, "#")
    .replace(/#(,? (and )?#)+/g, "#");
}

/** Replaces numbers and durations with `#`. It is for errors, unknown checks and hangs, which have only a sentence. */
export const withoutFigures = (message: string): string =>
  message.replace(/(\d+[hm](?=\d))*(\d+[hm]\b|[\d.,]+(ns|us|ms|s)?)/g, "#");

/** Whether a long word looks like a random id: base64, hex, a UUID or a nanoid. Those may have no digit. */
function isRandomId(word: string): boolean {
  if (/[\d+=]/.test(word) || /^[a-f]+$/.test(word)) return true;

  const capitals = word.match(/[A-Z]/g)?.length ?? 0;
  return capitals > word.length / 4 && /[a-z]/.test(word);
}

/** The template of an exception's message, which often names a connection or a document. */
export const exceptionTemplateOf = (message: string): string =>
  templateOf(message.replace(SOURCE_LOCATION, "").replace(/[\w+/-]{8,}=*/g, (word) => (isRandomId(word) ? "#" : word)));

/** The template's first clause. Later ones give details, which change while a scenario shrinks. */
export function gistOf(message: string): string {
  const [clause = ""] = templateOf(message).split(/[,;:(]|\.(?: |$)/);
  return clause.trim().toLowerCase();
}

/** Two numbers that pytest, `node:assert`, vitest or Chai compared. */
const COMPARISON = /(?<![\w.-])(-?\d+(?:\.\d+)?) (?:[!=]==?|to be|to (?:deeply )?equal) \+?(-?\d+(?:\.\d+)?)(?![\w-])/;
const BARE_NUMBER = /(?<!\S)\d+(?![\w-])/g;
/**
 * vitest prints "Array" or "Object" in place of a long value, and pytest prints "one" for 1. They are values, not
 * words.
 */
const IGNORED_WORDS = new Set(["Array", "Object", "one"]);
/** A word, with any adjacent ellipsis, so that a truncated word can be recognized and ignored. */
const WORD = /(?:\.{3}|…)?[\p{L}\p{N}][\p{L}\p{N}_-]*(?:\.{3}|…)?/gu;
const MAX_WORDS = 100;

export type WordCounts = readonly (readonly [word: string, count: number])[];

/** `>` for a duplicate, as in `assert 2 == 1` or "ran 2 times", and `<` for a loss, as in "has 0 charges". */
function directionOf(message: string): string | undefined {
  const [, left, right] = COMPARISON.exec(message) ?? [];
  if (left !== undefined) return Number(left) > Number(right) ? ">" : "<";

  // "3 charges" counts only if it is the message's only number. In "4 rows, expected 5", the 4 says nothing about
  // duplicates. "2 times" always counts.
  const counted = message.match(BARE_NUMBER)?.length === 1 ? /(?<!\S)(\d+) [a-z]{3,}s\b/ : /(?<!\S)(\d+) times\b/;
  const count = Number(counted.exec(message)?.[1]);
  if (count > 1) return ">";
  return count === 0 ? "<" : undefined;
}

/** The words of a test's message, without ids, numbers and plural endings. Its direction counts as a word. */
export function wordsOfMessage(message: string): WordCounts {
  const direction = directionOf(message);
  const counts = new Map(direction === undefined ? [] : [[direction, 1]]);
  for (const text of message.match(WORD) ?? []) {
    const word = text.slice(0, 40).replace(/(?<=..)s$/, "");
    if (!/[\p{N}.…]/u.test(text) && !IGNORED_WORDS.has(text)) increment(counts, word);
  }
  return [...counts].slice(0, MAX_WORDS);
}

/** Whether a word of `before` is gone from `after`, and another word has become more frequent. */
function isReplacedIn(before: WordCounts, after: WordCounts): boolean {
  const earlier = new Map(before);
  const later = new Map(after);
  return before.some(([word]) => !later.has(word)) && after.some(([word, count]) => count > (earlier.get(word) ?? 0));
}

/**
 * Whether two messages describe different failures. They do if one replaces a word of the other, as "order is
 * missing" and "order is cancelled". Only dropping or adding words is no difference, because shrinking a run does
 * that too.
 */
export const isOtherWording = (counts: WordCounts, other: WordCounts): boolean =>
  isReplacedIn(counts, other) || isReplacedIn(other, counts);

export const withoutTimes = (message: string): string => message.replace(/ at \d[\d.]*[mµun]?s\b/g, "");

/** A program's log line without the parts that change at each start: times of day, Unix times and process ids. */
export const withoutLogStamps = (line: string): string =>
  line.replace(/\d\d:\d\d:\d\d([.,]\d+)?|\b\d{10}(\d{3})?(\.\d+)?\b|\bpid\W{1,3}\d+|(?<= )\[\d+\]/gi, "#");

/** Words and identifiers such as `k1/0000048`. */
export const tokensOf = (text: string): string[] => text.match(/[\p{L}\p{N}]+(?:[-_/.:][\p{L}\p{N}]+)*/gu) ?? [];

/** What a failure or a step is about, so that other steps and the replay's panels can show the same data. */
export interface Mentions {
  /** Keys and other identifiers, the most important first. From a message, all of its words. */
  readonly names: readonly string[];
  readonly values: readonly string[];
  /** A position in a log, from 1. */
  readonly index?: number | undefined;
}

/** What a message mentions: its words, the values that it says were returned or written, and a log position. */
export function mentionsIn(message: string): Mentions {
  const index = /\b(?:index|slot|entry) (\d+)\b/.exec(message)?.[1];
  const values = [...message.matchAll(/(?:returned|returns|write of|=) ([\w-]+)/g)].map(([, value]) => value!);
  return { names: tokensOf(message), values, ...(index !== undefined && { index: Number(index) }) };
}

// A protocol's descriptions of its events and metrics

export const firstSentence = (text: string): string => text.replace(/(?<=\.) \p{Lu}.*/su, "");

/**
 * What a metric counts, from its description. "Jobs that took effect twice." gives the `things` "jobs", and `that`
 * "took effect twice". Undefined if the description is no short noun phrase.
 */
export function countedIn(summary: string): Counted | undefined {
  const nounPhrase =
    /^(?:The number of |The )?((?!The |An? |How |number )[^,:;(`]{1,100}?)(?:[,:]|\.(?: |$)| \(| although )/;
  const phrase = nounPhrase.exec(summary)?.[1]?.replace(/^\p{Lu}(?=\p{Ll})/u, (letter) => letter.toLowerCase());
  const [, things, that] = /^((?:\S+ ){0,2}\S+s) that ((?:are|were|have|took|\w+ed) .+)$/.exec(phrase ?? "") ?? [];
  return phrase === undefined ? undefined : { things: things ?? phrase, that };
}

type Field = readonly [name: string, text: string];

/** A sentence that starts with one of these is about the node that emitted the event. */
const ACTORS = new Set(["node", "member", "worker", "leader", "primary", "follower", "candidate", "coordinator"]);

/**
 * An event as a phrase, from its declared meaning. With "A node declares `member` dead.", n3's event reads
 * `n3 declares n1 dead`. `unused` has the fields that the caller should show besides the phrase. If the meaning's
 * later sentences mention fields, those are the important ones, so `unused` has only them and at most one
 * identifier.
 */
export function phraseOfMeaning(
  name: string,
  meaning: string | undefined,
  emitter: string,
  fields: readonly Field[],
  isNode: (name: string) => boolean,
): { readonly text: string; readonly unused: readonly Field[] } {
  if (meaning === undefined) return { text: `${emitter}: ${name.replace(/[./]/g, " ")}`, unused: fields };

  // Fill in the fields that the first sentence quotes.
  const [, firstSentenceText = "", laterSentences = ""] = /^(.*?)(?:\.(\s.*)?)?$/s.exec(meaning) ?? [];
  const used = new Set<string>();
  const filled = firstSentenceText.replace(/`(\w+)`/g, (_, field: string) => {
    used.add(field);
    return fields.find(([fieldName]) => fieldName === field)?.[1] ?? field;
  });

  // Replace "a job" by the specific job, if the event has a field `job` with an identifier such as `job-7`.
  const sentence = filled.replace(/\ban? (\w+ed )?(\w+)/gi, (words, adjective = "", noun: string) => {
    const isFieldOfNoun = (field: string): boolean =>
      field === noun || (field === "name" && name.startsWith(`${noun}.`));
    const isIdentifier = (value: string): boolean => value !== emitter && /^[^\s[{]*\d$/.test(value);
    const [field, text] = fields.find(([fieldName, value]) => isFieldOfNoun(fieldName) && isIdentifier(value)) ?? [];
    if (field === undefined || text === undefined || used.has(field) || ACTORS.has(noun)) return words;
    used.add(field);
    return adjective + fieldText(noun, text);
  });

  const remaining = fields.filter(([field, text]) => !used.has(field) && text !== emitter && text !== "null");
  const isNoted = ([field]: Field): boolean => laterSentences.split(/\W+/).includes(field);
  const noted = remaining.filter(isNoted);
  // An identifier is a value such as `job-7`.
  const identifiers = remaining.filter((field) => !noted.includes(field) && /^[a-z]\S*\d/i.test(field[1]));
  const unused = fields.some(isNoted) ? [...identifiers.slice(0, 1), ...noted] : remaining;

  // Choose the subject.
  const [, noun = "", predicate = ""] = /^(?:An?|The) ([\p{L}-]+)((?:'s)? .*)$/su.exec(sentence) ?? [];
  // In a sentence without an object, such as "A node leads", a field that names another node gives the subject.
  const hasObject = /\b(another|an?|the|its|one)\b|`/.test(firstSentenceText.slice(2));
  const otherNode = hasObject ? undefined : remaining.find(([, text]) => isNode(text));
  if (noun === "node" && otherNode !== undefined) {
    return {
      text: `${emitter} reports that ${otherNode[1]}${predicate}`,
      unused: unused.filter((field) => field !== otherNode),
    };
  }

  const namesNodeInRole = ([field, text]: Field): boolean => field === noun && isNode(text);
  const isActor = noun === "node" || (ACTORS.has(noun) && !remaining.some(namesNodeInRole));
  // Nodes are often named after their role: database-2.
  const isNamedAfterRole = noun !== "" && emitter.startsWith(noun);
  if (isActor || isNamedAfterRole) return { text: emitter + predicate, unused };
  return { text: `${emitter}: ${sentence.replace(/^\p{Lu}(?!\p{Lu})/u, (letter) => letter.toLowerCase())}`, unused };
}

/**
 * Appends to an event's phrase the event `name` that an observer derived from it: `write.rolled-back` gives
 * `…, so a write is rolled back`. If the phrase counts several writes, it is not known how many that applies to, so
 * the subject is "at least one".
 */
export function withConsequence(phrase: string, name: string): string {
  if (phrase.includes(name.split(".").at(-1)!)) return phrase;
  const [, noun, state] = /^(?:.*\/)?([a-z]+)\.((?:[a-z]+-)?[a-z]+ed(?:-back)?|late|lost|kept)$/.exec(name) ?? [];
  if (noun === undefined || state === undefined) return `${phrase}, so ${name.replace(/[./]/g, " ")}`;
  return `${phrase}, so ${subjectAndVerb(noun, phrase)} ${state.replace(/-(?=back)/, " ")}`;
}

function subjectAndVerb(noun: string, phrase: string): string {
  const isPlural = /[^s]s$/.test(noun);
  if (isPlural) return `${noun} are`;
  if (phrase.includes(` ${noun}s`)) return "at least one is";
  return `${/^[aeio]/.test(noun) ? "an" : "a"} ${noun} is`;
}

// Text in stored files. The events' text is part of a run's digest, so it cannot become fields.

type CrashReason =
  | { readonly type: "plain" | "exit" | "sync" | "error" }
  | { readonly type: "effects"; readonly applied: number; readonly of: number };

/** Parses the `reason` of a crash event. For an `exit`, the text reads on from a node's name: "exited with code 1". */
export function crashReasonOf(reason: string): CrashReason {
  const [, applied, of] = /^amid effects, (\d+) of (\d+) applied$/.exec(reason) ?? [];
  if (applied !== undefined) return { type: "effects", applied: Number(applied), of: Number(of) };
  if (/^(exited with code|was ended by|was killed after)/.test(reason)) return { type: "exit" };
  if (reason === "") return { type: "plain" };
  return { type: /^amid a sync$/.test(reason) ? "sync" : "error" };
}

/** How a process ended, from the `message` of a result that has no `ending`. */
export function endingIn(message: string): ProcessEnding {
  const [, code] = /^(?:exited with code |called process\.exit\()(-?\d+)/.exec(message) ?? [];
  if (code !== undefined) return { type: "exit", code: Number(code) };
  const [, signal] = /^was ended by (SIG\w+|signal \d+)/.exec(message) ?? [];
  if (signal !== undefined) return { type: "signal", signal };
  if (message.startsWith("was stopped, to rejoin")) return { type: "signal", signal: "SIGTERM" };
  return message.startsWith("called process.abort") ? { type: "signal", signal: "SIGABRT" } : { type: "error" };
}

/** The `blockedBy` of a `postgres.lock.wait` event. */
export const lockHoldersIn = (blockedBy: string): { client: string; process: number }[] =>
  [...blockedBy.matchAll(/(?:^|, )(.+?) \(process (\d+)\)/g)].map(([, client, id]) => ({
    client: client!,
    process: +id!,
  }));

/** Whether a hunt wrote a scenario's description. */
export const isGeneratedDescription = (text: string): boolean => text.startsWith("A shrunk scenario in which ");

/** A scenario from before the key `catches` names its mutant only in its description or a comment. */
export const mutantMentionedIn = (source: string): string | undefined => /--mutant[\s=]+([\w/-]+)/.exec(source)?.[1];

/**
 * Recovers the fields of an expectation's result from its `detail` sentence, for results before revision 2, which lack
 * them. The limit is still text.
 */
export function factsInDetail(name: string, detail: string) {
  const finding = detail
    .replace(/^(?:Violated, as expected|As expected, it does not hold): /, "")
    .replace(/^Measured /, `${name} is `);
  const [, text, comparison, quantity] = /^Measured .*?expected (([<>=!]=?) ?(.+?))(?:\)|\.(?: |$))/.exec(detail) ?? [];
  const [read] = /^read of \S+ by \S+ returned (\[.*?\]|\S+?)(?=, )/i.exec(withoutTimes(finding)) ?? [];
  const rest = withoutTimes(finding).replace(/\.$/, "");
  return {
    finding,
    brief: { read, rest: rest.slice(read?.length) },
    limit: text === undefined ? undefined : { text, comparison: comparison!, quantity: quantity! },
    symptom: detail.startsWith("A violation was expected") ? "absent" : undefined,
    anomaly: /^(G[\w-]+): /.exec(finding)?.[1],
    key: /^\w+ (?:of \S+ to|of) (\S+) (?:by|from) /.exec(finding)?.[1],
    transactions: finding.match(/\bT\d+\b/g)?.map((label) => Number(label.slice(1))),
  };
}
