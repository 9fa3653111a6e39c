/**
 * What tests of Jepsen's and Maelstrom's say in words of their own, in those of the models here. Sources: jepsen.tests.adya, causal and
 * causal-reverse; comments, monotonic and sequential as CockroachDB and TiDB are tested; Maelstrom's workloads.
 */
import { isRecord } from "../../data/is-record.ts";
import type { HistoryEvent } from "../history.ts";
import { EXCHANGES } from "../messages/partitions.ts";
import type { Facts, Recording } from "./format.ts";

type Mutable<Value> = { -readonly [Field in keyof Value]: Value[Field] };

/** Operations that are others by another name. */
const NAMES: { readonly [f: string]: string } = { broadcast: "add", "read-init": "read" };

export class Workload {
  /** Whether the test says of some reads that they are the last, so that no others need find what was added. */
  #hasLast = false;
  #marksFinalReads = false;
  #readsLists = false;
  #writesLists = false;
  /** Whether reads were invoked with a value: Knossos writes down there what they will return. */
  #foretells = false;
  readonly #used = new Set<string>();

  /** Puts an event into the models' words. `invoked`: what it completes. Returns what is wrong with its value, if anything is. */
  take(event: Mutable<HistoryEvent>, invoked: HistoryEvent | undefined): string | undefined {
    if (event.f === "broadcast") this.#hasLast = true;
    if (Object.hasOwn(NAMES, event.f)) event.f = NAMES[event.f]!;
    if (event.f === "insert") claim(event, invoked);
    if (event.f === "echo" && event.type === "ok") event.value = echoOf(event.value);
    if (EXCHANGES.includes(event.f)) event.value = exchanged(event.value);
    this.#note(event);
    return event.type === "ok" && invoked !== undefined ? strange(event, invoked.value) : undefined;
  }

  /** The test marks a read as its last. */
  noteLast(): void {
    this.#marksFinalReads = true;
    this.#hasLast = true;
  }

  #note({ f, type, value }: HistoryEvent): void {
    this.#used.add(f);
    if (f === "read" && type === "ok") this.#readsLists ||= Array.isArray(value);
    if (f === "write" && type === "invoke") this.#writesLists ||= Array.isArray(value);
    if (f === "read" && type === "invoke") this.#foretells ||= value !== null;
  }

  end(): Facts {
    const isOf = (...names: readonly string[]): boolean => [...this.#used].every((f) => names.includes(f));
    return {
      ...(this.#hasLast && isOf("add", "read") && { consistency: "eventual" }),
      revisions: [
        ...(this.#marksFinalReads ? [withUnmarkedReads] : []),
        ...(isOf("write", "read") && this.#readsLists && !this.#writesLists ? [withAdditions] : []),
        ...(isOf("write", "read", "cas") && this.#foretells ? [withoutForetold] : []),
      ],
    };
  }
}

/** Adya's G2: of two transactions, each of which found that nobody had inserted for a key, one may succeed. The value is `[id nil]` or `[nil id]`. */
function claim(event: Mutable<HistoryEvent>, invoked: HistoryEvent | undefined): void {
  const { value } = event;
  const isPair = Array.isArray(value) && value.length === 2 && (value[0] === null) !== (value[1] === null);
  if (isPair) event.value = (value as readonly unknown[])[0] ?? (value as readonly unknown[])[1];
  if (isPair || invoked?.f === "claim") event.f = "claim";
}

/** Whether a transaction sends and polls messages, as the test of Kafka has them. */
export function isExchange(value: unknown): boolean {
  return Array.isArray(value) && Array.isArray(value[0]) && /^:?(send|poll)$/.test(String(value[0][0]));
}

/** The steps of an exchange, with texts for the keys of partitions. */
function exchanged(steps: unknown): unknown {
  if (!Array.isArray(steps)) return steps;
  return steps.map((step: unknown) => (Array.isArray(step) ? [String(step[0]).replace(/^:/, ""), ...(step.length === 3 ? [String(step[1]), step[2]] : step.slice(1))] : step));
}

/** Maelstrom's nodes answer with a message, in which what they were told stands again. */
function echoOf(value: unknown): unknown {
  return typeof value === "object" && value !== null && "echo" in value ? value.echo : value;
}

/** Values that mean something else than those of a set or a register, which would be called wrong. */
function strange({ f, value }: HistoryEvent, asked: unknown): string | undefined {
  if (f === "add" && isRecord(value) && !isRecord(asked)) return "expected the added element, not a table row; Jepsen's monotonic workload is not supported";
  const isOfSubkeys = f === "read" && asked !== null && Array.isArray(value) && value.length === 2 && value[0] === asked && Array.isArray(value[1]);
  return isOfSubkeys ? "expected the value read, not a key with subkeys; Jepsen's sequential workload is not supported" : undefined;
}

/** Who writes single values and reads lists writes rows into a table: they are a set. */
function withAdditions(recording: Recording): Recording {
  const nameOf = (f: string): string => (f === "write" ? "add" : f);
  const named = <One extends { readonly f: string }>(one: One): One => ({ ...one, f: nameOf(one.f) });
  const { history, operations, functions = new Set() } = recording;
  return { ...recording, functions: new Set([...functions].map(nameOf)), history: history.map(named), ...(operations !== undefined && { operations: operations.map(named) }) };
}

/** Says of the other reads that they are not final, which is otherwise unknown if every final read failed. */
function withUnmarkedReads(recording: Recording): Recording {
  const noted = <One extends Pick<HistoryEvent, "f" | "notes">>(one: One): One => (one.f === "read" && one.notes === undefined ? { ...one, notes: NOT_FINAL } : one);
  const { history, operations } = recording;
  return { ...recording, history: history.map(noted), ...(operations !== undefined && { operations: operations.map(noted) }) };
}

const NOT_FINAL = { isFinal: false };

/** Who reads a register asks for nothing but what is in it. */
function withoutForetold(recording: Recording): Recording {
  const { history, operations } = recording;
  return {
    ...recording,
    history: history.map((event) => (event.f === "read" && event.type === "invoke" ? { ...event, value: null } : event)),
    ...(operations !== undefined && { operations: operations.map((one) => (one.f === "read" ? { ...one, input: null } : one)) }),
  };
}
