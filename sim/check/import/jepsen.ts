/**
 * What Jepsen's operations mean, whether they are written as EDN or as JSON, Elle's transactions included. Sources: jepsen.history's
 * Op, jepsen.independent, jepsen.tests.long-fork, Elle's list-append and rw-register, Knossos's multi-register.
 *
 * `:fail` says that the operation did not happen, of a `cas`, too: it constrains nothing. `:info` stays open for ever. What the
 * nemesis does (its process is no number) is left out. Where reads are invoked with `[key nil]`, or a `cas` with `[key old new]` or
 * `[key [old new]]`, values are jepsen.independent's tuples, and each key is an object of its own. Of a transaction's micro-operations the first is the name, `r`, `w` or `append`
 * (`read` and `write` in Knossos); they make a transaction of a `read` or a `write`, too, as the long fork test has them.
 */
import { isRecord } from "../../data/is-record.ts";
import type { HistoryEvent, OperationType } from "../history.ts";
import { isVersion, type Version } from "../version.ts";
import { jsonText } from "../whole.ts";
import { withAccounts } from "./accounts.ts";
import { Timeline } from "./by-time.ts";
import { inOrder } from "./ties.ts";
import { Drains } from "./drains.ts";
import { FirstValues, FirstZero, type MutableStep } from "./first-values.ts";
import type { Facts, Rename, Sink } from "./format.ts";
import { Names } from "./names.ts";
import { notesOf } from "./notes.ts";
import { StrangeFields } from "./strange-fields.ts";
import { isTime, Times } from "./times.ts";
import { isExchange, Workload } from "./workloads.ts";

/** The fields of an operation as they stand in the file; unknown ones are left alone. */
export interface Fields {
  readonly [name: string]: unknown;
}

/** In place of an `error`: the comparison is known to have been false, which constrains the state. */
export const COMPARED_FALSE = Symbol("the comparison was false");

/** Says what is wrong with a field, or with the operation as a whole; undefined names no field. */
export type Misfit = (field: string | undefined, message: string) => void;

/** What is wrong with a field, and where: where its operation begins if it is not there. */
export function misfitAt(begin: number, place: number | undefined, field: string, message: string): [at: number, message: string] {
  return place === undefined ? [begin, `${field} is missing: ${message}`] : [place, `${field}: ${message}`];
}

const FIELDS: readonly string[] = ["process", "type", "f", "value", "key", "time", "error", "index"];
/** What tests note down beside that. */
const ASIDE: readonly string[] = ["final?", "node", "nodes", "client", "exception", "debug", "ext", "msg", "latency", "clock-offsets", "end-process?", "link", "links", "position", "completion", "rebalance-log", "seek-to-beginning?", "poll-ms", "splitbrain/session", "splitbrain/mismatch", "splitbrain/version"];
const TYPES: readonly unknown[] = ["invoke", "ok", "fail", "info"];
/** Micro-operations, and what they are called here. */
const STEPS: { readonly [name: string]: string } = { r: "r", w: "w", append: "append", read: "r", write: "w" };
/** Operations whose values may be micro-operations. */
const TRANSACTIONS: readonly unknown[] = [undefined, "txn", "read", "write"];
/** So many events may come before one that shows whether values are tuples. */
const UNDECIDED = 10_000;

type Mutable<Value> = { -readonly [Field in keyof Value]: Value[Field] };

interface Waiting {
  readonly event: Mutable<HistoryEvent>;
  readonly line: number;
}

export class JepsenEvents {
  readonly #sink: Sink;
  /** What each process has open: a completion that lost its value takes it from there. */
  readonly #open = new Map<number, HistoryEvent>();
  readonly #rename: Rename | undefined;
  readonly #strange = new StrangeFields(FIELDS, ASIDE);
  readonly #names = new Names();
  readonly #times = new Times();
  readonly #drains: Drains;
  /** Processes with an open transaction: its completion may have lost its value. */
  readonly #transacting = new Set<number>();
  /** Events that wait for the answer whether their values are tuples. */
  #waiting: Waiting[] = [];
  #hasTuples: boolean | undefined;
  #hasInvocations: boolean | undefined;
  /** Of Knossos's registers. */
  #firstValues: FirstValues | undefined;
  readonly #firstZero = new FirstZero();
  readonly #workload = new Workload();
  readonly #timeline = new Timeline();
  /** Of transactions without a process, each of which is a session of its own. */
  #nameless = -1;

  constructor(sink: Sink, rename?: Rename) {
    this.#sink = sink;
    this.#rename = rename;
    this.#drains = new Drains(sink);
  }

  take(value: unknown, line: number, misfit: Misfit): void {
    if (!isRecord(value)) return misfit(undefined, "expected an operation: a map with :process, :type and :f");
    // Jepsen's history library gives an operation without a time the time -1.
    const fields: Fields = (value as Fields)["time"] === -1 ? { ...value, time: null } : (value as Fields);
    if (isNemesis(fields)) return;
    const event = this.#eventOf(fields, misfit);
    if (event === undefined) return;
    const strange = this.#strange.in(fields, line);
    if (event.f === "write" && event.type === "invoke" && fields["value"] === undefined) this.#strange.noteEmptyWrite(line);
    if (strange !== undefined) return misfit(strange.name, `unknown field, did you mean ${strange.meant}?`);
    if (!this.#timeline.goesOn(event, (fields["time"] ?? null) !== null)) misfit("time", "earlier than this process's previous event; give each client its own process ids and use a monotonic clock");
    if (fields["final?"] === true) this.#workload.noteLast();
    if (event.f === "txn") return this.#transaction(event, line, misfit);
    if (event.type === "invoke" && this.#hasTuples === undefined) this.#hasTuples = showsTuples(event);
    if (this.#hasTuples === undefined && this.#waiting.length < UNDECIDED) return void this.#waiting.push({ event, line });
    this.#flush();
    this.#emit(event, line);
  }

  end(): Facts {
    this.#flush();
    this.#drains.end();
    const { revisions = [], ...told } = this.#workload.end();
    const all = [...revisions, withAccounts, ...(this.#timeline.isJoined ? [inOrder] : [])];
    return { ...told, hasRealTime: this.#hasInvocations !== false, revisions: all, warnings: this.#strange.warnings(), ...this.#firstZero.end(), ...this.#firstValues?.end() };
  }

  #eventOf(fields: Fields, misfit: Misfit): Mutable<HistoryEvent> | undefined {
    const { value, key } = fields;
    const time = typeof fields["time"] === "number" ? Math.round(fields["time"]) : fields["time"];
    const type = nameOf(fields["type"]);
    const written = nameOf(fields["f"]);
    const named = written === undefined ? undefined : (this.#rename?.(written) ?? written);
    const told = processOf(fields["process"]);
    const completes = type !== "invoke" && this.#transacting.has((told as number | undefined) ?? this.#nameless);
    const exchanges = named === "txn" && (isExchange(value) || this.#open.get(told as number)?.f === "exchange");
    const isTransaction = !exchanges && (named === "txn" || (TRANSACTIONS.includes(named) && (completes || isSteps(value))));
    const f = isTransaction ? "txn" : exchanges ? "exchange" : named;
    if (isTransaction && told === undefined && (type === "invoke" || this.#hasInvocations !== true)) this.#nameless++;
    const process = told ?? (isTransaction ? this.#nameless : undefined);
    let isGood = true;
    const expect = (field: string, fits: boolean, expected: string): void => {
      if (fits) return;
      isGood = false;
      misfit(field, expected);
    };
    expect("process", Number.isSafeInteger(process) && (process as number) >= 0, "expected a non-negative integer or nemesis");
    expect("type", TYPES.includes(type), "expected invoke, ok, fail or info");
    expect("f", f !== undefined && f !== "", "expected an operation name");
    expect("time", time === undefined || time === null || isTime(time), "expected nanoseconds as a non-negative integer");
    if (!isGood) return undefined;
    return {
      process: process as number,
      client: this.#names.ofNumber(process as number),
      type: type as OperationType,
      f: this.#names.share(f!),
      key: key === undefined || key === null ? "" : this.#keyOf(key),
      value: value === undefined ? null : value,
      time: this.#times.of(time as number | bigint | string | null | undefined),
      ...errorOf(fields["error"], type),
      ...notesOf(fields, f),
      ...exportedOf(fields),
    };
  }

  #flush(): void {
    if (this.#waiting.length === 0) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { event, line } of waiting) this.#emit(event, line);
  }

  #emit(event: Mutable<HistoryEvent>, line: number): void {
    const invoked = event.type === "invoke" ? undefined : this.#open.get(event.process);
    if (this.#hasTuples === true) this.#takeKey(event);
    if (event.key === "" && invoked !== undefined) event.key = invoked.key;
    const problem = this.#workload.take(event, invoked);
    if (problem !== undefined) this.#sink.complain(line, 1, problem);
    if (invoked !== undefined && event.type !== "ok" && event.value === null) event.value = invoked.value;
    if (event.type === "invoke") this.#open.set(event.process, event);
    else this.#open.delete(event.process);
    this.#firstZero.note(event);
    this.#drains.take(event, line);
  }

  /** Out of its value; in a comparison the key stands beside what was expected, or before the pair. */
  #takeKey(event: Mutable<HistoryEvent>): void {
    const { f, value } = event;
    if (f === "cas" && isTriple(value)) [event.key, event.value] = [this.#keyOf(value[0]), value.slice(1)];
    else if (isPair(value)) [event.key, event.value] = [this.#keyOf(value[0]), value[1]];
  }

  #keyOf(key: unknown): string {
    return typeof key === "number" ? this.#names.ofNumber(key) : this.#names.share(typeof key === "string" ? key : jsonText(key));
  }

  #transaction(event: HistoryEvent, line: number, misfit: Misfit): void {
    const isLost = event.value === null && event.type !== "ok" && event.type !== "invoke";
    const steps = isLost ? null : this.#stepsOf(event.value, misfit);
    if (steps === undefined) return;
    if (steps !== null) this.#firstValues?.note(steps, event.type === "ok");
    this.#hasInvocations ??= event.type === "invoke";
    if (event.type === "invoke") this.#transacting.add(event.process);
    else this.#transacting.delete(event.process);
    // Where no transaction's beginning is told, nobody knows which were concurrent.
    if (!this.#hasInvocations) {
      if (event.type === "invoke") return misfit("type", "expected a completion, because the earlier operations have no invocations");
      this.#sink.event({ ...event, type: "invoke", value: steps?.map(([f, key, value]) => [f, key, f === "r" ? null : value]) ?? [] }, line);
    }
    this.#sink.event({ ...event, key: "", value: steps }, line);
  }

  #stepsOf(value: unknown, misfit: Misfit): readonly MutableStep[] | undefined {
    const bad = (message: string): undefined => void misfit("value", message);
    if (!Array.isArray(value)) return bad("expected micro-operations: [[:r x nil] [:append y 1]]");
    for (const step of value as readonly unknown[]) {
      if (!Array.isArray(step) || step.length < 2 || step.length > 3) return bad("expected each micro-operation to have a name, a key and a value: [:append x 1]");
      const name = nameOf(step[0]);
      if (name === undefined || !Object.hasOwn(STEPS, name)) return bad(`expected micro-operations :r, :w or :append, not ${jsonText(step[0])}`);
      if (name === "read" || name === "write") this.#firstValues ??= new FirstValues();
      if (step.length === 2 && STEPS[name] !== "r") return bad("expected each micro-operation to have a name, a key and a value: [:append x 1]");
    }
    return (value as readonly (readonly [string, unknown, unknown])[]).map(([name, key, one]) => [this.#names.share(STEPS[nameOf(name)!]!), this.#keyOf(key), one ?? null]);
  }
}

/** What the nemesis does is none of the clients' business: it has a name and no number, or one below 0, and all that it does is info. */
function isNemesis({ process, type }: Fields): boolean {
  if (typeof process === "number") return process < 0;
  if (typeof process !== "string" || /^\d+$/.test(process)) return false;
  return nameOf(process) === "nemesis" || nameOf(type) === "info";
}

/** In JSON some write a process's number as a text. */
function processOf(process: unknown): unknown {
  return typeof process === "string" && /^\d{1,15}$/.test(process) ? Number(process) : process;
}

/** A keyword's name; in JSON some write its colon, too. */
function nameOf(value: unknown): string | undefined {
  if (typeof value !== "string") return undefined;
  return value.startsWith(":") ? value.slice(1) : value;
}

function isPair(value: unknown): value is readonly [unknown, unknown] {
  return Array.isArray(value) && value.length === 2;
}

function isTriple(value: unknown): value is readonly [unknown, unknown, unknown] {
  return Array.isArray(value) && value.length === 3;
}

function isSteps(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every((step) => Array.isArray(step) && Object.hasOwn(STEPS, nameOf(step[0]) ?? ""));
}

/** Whether an invocation's value is a tuple of jepsen.independent; undefined where it may or may not be. */
function showsTuples({ f, value }: HistoryEvent): boolean | undefined {
  if (f === "cas" && isTriple(value)) return true;
  if (!isPair(value) || isExchange(value)) return false;
  if (f === "cas" || f === "insert") return isPair(value[1]);
  return value[1] === null && f !== "write" ? true : undefined;
}

/** Our `mismatch` would say that a comparison was false, which no `:fail` of Jepsen's says. */
function errorOf(error: unknown, type: string | undefined): { readonly error?: string } {
  if (error === COMPARED_FALSE) return { error: "mismatch" };
  if (error === undefined || error === null || type === "invoke" || type === "ok") return {};
  const text = typeof error === "string" ? error : jsonText(error);
  return { error: text === "mismatch" ? "did not happen: mismatch" : text };
}

/** What `export --to jepsen` adds, because Jepsen's format cannot express it and a verdict may depend on it. */
function exportedOf(fields: Fields): Partial<HistoryEvent> | undefined {
  const client = fields["splitbrain/session"];
  if (typeof client !== "string") return undefined;
  const version = fields["splitbrain/version"];
  return {
    client,
    ...(fields["splitbrain/mismatch"] === true && { error: "mismatch" }),
    ...([version].flat().every(isVersion) && { version: version as Version }),
  };
}
