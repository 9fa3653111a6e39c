/** How verdicts speak of operations: who did what, with which result, when. */
import { abridge, abridgeMiddle, structureOf } from "../text/abridge.ts";
import type { Operation } from "./history.ts";
import { say, Sentence } from "./sentence.ts";
import { jsonText } from "./whole.ts";

const NS_PER_S = 1_000_000_000;
const NS_PER_MS = 1_000_000;
const LONGEST_VALUE = 60;
/** Of what is longer: so much of how it begins. */
const BEGINNING = 16;

export class Words {
  /** Whether the history has times; one without speaks of the positions of its events instead, from 1. */
  readonly timed: boolean;
  readonly #operations: readonly Operation[];

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.timed = operations.some(({ invokedAt, returnedAt }) => invokedAt !== 0 || (returnedAt !== 0 && returnedAt < Infinity));
  }

  /** `read of k3 by c2 returned 17 at 7.301s` */
  did(operation: Operation): Sentence {
    return new Sentence([this.#result(operation)], { kind: "result", operation: operation.index });
  }

  #result(operation: Operation): Sentence {
    const what = `${operation.f}${of(operation)} by ${who(operation)}`;
    const ended = this.ended(operation);
    if (operation.outcome === "mismatch")
      return say`${what} failed ${ended} because the value was not ${shown(pairOf(operation)[0])}`;
    if (isReading(operation) || isTelling(operation)) return say`${what} returned ${shown(operation.output)} ${ended}`;
    return say`${what} ${operation.f === "cas" ? "succeeded" : "completed"} ${ended}`;
  }

  /** `c1's write of 21 had completed at 7.2s`. `owner` replaces `c1's`. */
  hadDone(operation: Operation, owner = `${who(operation)}'s`): Sentence {
    const whose = `${owner} ${operation.f}`;
    if (isReading(operation)) return say`${whose} had returned ${shown(operation.output)} ${this.ended(operation)}`;
    const [expected, value] = isExchange(operation) ? pairOf(operation) : [undefined, operation.input];
    const what = isExchange(operation) ? ` from ${shown(expected)} to ${shown(value)}` : isBare(operation) ? "" : ` of ${shown(value)}`;
    return say`${whose}${what} had completed ${this.ended(operation)}`;
  }

  /** What is wrong with the value that an operation found, which no operation had written by then. */
  unwritten(culprit: Operation): Sentence {
    if (culprit.outcome === "mismatch") return say`, although no other value had been written`;

    const isComparison = culprit.f === "cas";
    const found = isComparison ? pairOf(culprit)[0] : culprit.output;
    const writesFound = (other: Operation): boolean =>
      jsonText(isExchange(other) ? pairOf(other)[1] : other.input) === jsonText(found);
    const subject = isComparison ? `, although ${shown(found)}` : ", which";
    return say`${subject} ${this.whenWritten(culprit, writesFound)}`;
  }

  /** `was never written`, unless an update that `writesValue` began after the culprit had returned. */
  whenWritten(culprit: Operation, writesValue: (update: Operation) => boolean): Sentence {
    const later = this.#operations.find(
      (other) => other.key === culprit.key && other.invoked > culprit.returned && !isReading(other) && writesValue(other),
    );
    if (later === undefined) return say`was never written`;
    return say`was written only later: ${who(later)}'s ${later.f} began ${this.began(later)}`;
  }

  /** `at 7.301s` */
  ended({ index, returned, returnedAt }: Operation): Sentence {
    const parts = this.timed ? ["at ", { timeNs: returnedAt }] : [`(event ${returned + 1})`];
    return new Sentence(parts, { kind: "return", operation: index });
  }

  began(operation: Operation): Sentence {
    return this.timed ? say`at ${this.start(operation)}` : this.start(operation);
  }

  /** `7.301s` */
  start({ invoked, invokedAt }: Operation): Sentence {
    return new Sentence([this.timed ? { timeNs: invokedAt } : `(event ${invoked + 1})`]);
  }
}

/** `c2`; a bare number says what it is. */
export function nameOf(client: string): string {
  return /^\d+$/.test(client) ? `client ${client}` : client;
}

export function who({ client }: Operation): string {
  return nameOf(client);
}

/** What an operation wrote to a register. */
export function writtenText({ f, input }: Operation): string {
  return shown(f === "cas" ? (input as readonly unknown[])[1] : input);
}

/** ` of k3`, ` of 21 to k3`, ` of k3 from 17 to 20`; a register without a name is not named. */
function of(operation: Operation): string {
  const { f } = operation;
  const key = /\p{Cc}/u.test(operation.key) ? jsonText(operation.key) : operation.key;
  if (isReading(operation)) return `${isBare(operation) ? "" : ` of ${shown(operation.input)}`}${key === "" ? "" : ` ${isBare(operation) ? "of" : "in"} ${key}`}`;
  if (isBare(operation)) return key === "" ? "" : ` of ${key}`;
  if (!isExchange(operation)) return ` of ${shown(operation.input)}${key === "" ? "" : ` ${TAKING.has(f) ? "from" : "to"} ${key}`}`;
  const [expected, value] = pairOf(operation);
  return `${key === "" ? "" : ` of ${key}`} from ${shown(expected)} to ${shown(value)}`;
}

/** Operations of which it matters what they returned. */
const READING: ReadonlySet<string> = new Set(["read", "get", "peek", "contains", "length", "dequeue", "pop", "deleteMin", "txn", "generate", "echo"]);
const TAKING: ReadonlySet<string> = new Set(["remove", "acquire"]);

function isReading({ f }: Operation): boolean {
  return READING.has(f);
}

/** Operations that always take a value, which may be null. */
const VALUED: ReadonlySet<string> = new Set(["write", "add", "remove", "contains"]);

function isBare({ f, input }: Operation): boolean {
  return input === null && !VALUED.has(f);
}

/** Whether a change says more than what it was asked: an offset, or whether anything changed. */
function isTelling({ f, input, output }: Operation): boolean {
  return f !== "cas" && output !== null && output !== undefined && shown(output) !== shown(input);
}

/** Operations with the value `[old, new]`. */
const isExchange = ({ f }: Operation): boolean => f === "cas" || f === "replace";

function pairOf({ input }: Operation): readonly [unknown, unknown] {
  return input as readonly [unknown, unknown];
}

/** The room for the count of the items that are left out. */
const COUNT = 12;

/** A value as people read it; of a long one, how it begins, which may tell it from others, and the end, where what was added last stands. */
export function shown(value: unknown): string {
  const text = jsonText(value);
  if (text.length <= LONGEST_VALUE) return text;
  const structure = structureOf(value);
  if (structure === undefined) return `${text.slice(0, BEGINNING)}…${text.slice(BEGINNING - LONGEST_VALUE)}`;
  const tail = LONGEST_VALUE - BEGINNING - COUNT;
  const ends = Array.isArray(structure) && abridgeMiddle(structure, BEGINNING, tail, jsonText);
  return ends || abridge(structure, LONGEST_VALUE, jsonText);
}

/** `7.301992s`; of clocks that count steps, or have just begun, `12ns`. */
export function secondsText(timeNs: number): string {
  // Of two clocks one may begin before the first event's.
  if (timeNs < 0) return `-${secondsText(-timeNs)}`;
  if (timeNs > 0 && timeNs < NS_PER_MS) return `${timeNs}ns`;
  const whole = Math.floor(timeNs / NS_PER_S);
  const rest = String(timeNs - whole * NS_PER_S).padStart(9, "0").replace(/0+$/, "");
  return `${whole}${rest === "" ? "" : `.${rest}`}s`;
}

/** `1 key`, `3,711 operations` */
export function count(number: number, noun: string, plural = `${noun}s`): string {
  return `${String(number).replace(/\B(?=(\d{3})+$)/g, ",")} ${number === 1 ? noun : plural}`;
}

/** That nobody did what would explain a value. Where somebody did with one that differs by its type alone, the harness is likely to be wrong, and that is said. */
export function neverDone(done: string, value: unknown, others: Iterable<unknown>): string {
  const twin = twinOf(value, others);
  return twin === undefined ? `, which was never ${done}` : `, ${kindOf(value)}, although the value ${done} was ${shown(twin.value)}, ${kindOf(twin.value)}`;
}

/** One of the others that reads the same, and has another type. */
export function twinOf(value: unknown, others: Iterable<unknown>): { readonly value: unknown } | undefined {
  const read = reading(value);
  for (const other of others) if (reading(other) === read && jsonText(other) !== jsonText(value)) return { value: other };
  return undefined;
}

/** A value as it reads, whatever its type. */
function reading(value: unknown): string {
  return jsonText(value).replace(/[\\"]/g, "");
}

/** `a string` */
export function kindOf(value: unknown): string {
  if (value === null || value === undefined) return "null";
  if (Array.isArray(value)) return "a list";
  const kinds: { readonly [type: string]: string } = { string: "a string", number: "a number", bigint: "a number", boolean: "a boolean" };
  return kinds[typeof value] ?? "an object";
}
