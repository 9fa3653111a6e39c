/**
 * Counts the named assertions of one run, and reports those that fail. Real programs send them as records, each of
 * which says whether one assertion held. `always` must hold every time, `unreachable` must never be reached, and
 * `sometimes` only records that it held. `finish` adds the totals to the run's report.
 */
import type { GuestCtx } from "../../guests/common/guest.ts";
import type { AssertionCount } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import type { AssertionRecord } from "../../guests/contract/records.ts";
import type { Marks } from "./code-facts.ts";

type Count = { -readonly [Key in keyof AssertionCount]: AssertionCount[Key] };

/** A name that contains a value, such as an id, would make every record a separate assertion. */
const MAX_ASSERTIONS = 10_000;
const MAX_DETAILS_LENGTH = 2_000;
const MAX_QUOTED_LENGTH = 200;

const truncated = (text: string, length: number): string => (text.length > length ? `${text.slice(0, length)}…` : text);

function messageOf({ kind, name, details }: AssertionRecord): string {
  const json = JSON.stringify(details ?? {});
  const suffix = json === "{}" ? "" : ` ${truncated(json, MAX_DETAILS_LENGTH)}`;
  return `${kind === "unreachable" ? "Unreachable code was reached – " : ""}${name}${suffix}`;
}

export class AssertionLog {
  /** Whether a real program has written a record, so that it may fail the run at any time. */
  isInUse = false;
  /** Whether an Antithesis SDK has started, and no program has called its `setup_complete` yet. */
  awaitsSetup: boolean | undefined;
  readonly #orchestrator: Orchestrator;
  readonly #counts = new Map<string, Count>();
  /** How many times an `always` assertion has held. */
  #evaluations = 0;

  constructor(orchestrator: Orchestrator) {
    this.#orchestrator = orchestrator;
  }

  /** Counts a record. Only the first success of a `sometimes`, and the first failure of another kind, is reported. */
  add(record: AssertionRecord, ctx: Pick<GuestCtx, "self" | "log" | "sometimes">): void {
    const { kind, name, holds, place, isOptional } = record;
    this.isInUse = true;
    const held = Number(holds === true);
    const failed = Number(holds === false);
    const count = this.#count({ kind, name, held, failed, ...(place && { place }), ...(isOptional && { isOptional }) });
    if (kind === "always") this.#evaluations += held;
    if (kind === "sometimes" && held === 1 && count.held === 1) ctx.sometimes(name);

    const isFirstFailure = kind !== "sometimes" && failed === 1 && count.failed <= 1;
    if (!isFirstFailure) return;
    const error = { message: messageOf(record), stack: place === undefined ? "" : `    at ${withColumn(place)}` };
    ctx.log("error", `assertion failed: ${error.message}`);
    this.#orchestrator.note({ type: "failed", stage: "always", node: ctx.self, ...error });
  }

  /** Adds to an assertion's counts, and returns its totals. Beyond `MAX_ASSERTIONS`, new names are not kept. */
  #count(increment: AssertionCount): AssertionCount {
    const key = `${increment.kind} ${increment.name}`;
    const known = this.#counts.get(key);
    if (known === undefined && this.#counts.size < MAX_ASSERTIONS) this.#counts.set(key, { ...increment });
    if (known === undefined) return increment;
    known.held += increment.held;
    known.failed += increment.failed;
    if (increment.place !== undefined) known.place ??= increment.place;
    return known;
  }

  /** An SDK has started, or a program has called `setup_complete`. After the latter, `awaitsSetup` stays false. */
  onLifecycle(type: "sdk" | "setupComplete"): void {
    this.isInUse = true;
    this.awaitsSetup = type === "sdk" && this.awaitsSetup !== false;
  }

  /** Notes a line that is not a valid record. */
  refuse(node: string, line: string, reason: string, isInterrupted = false): void {
    const facts = { line: truncated(line, MAX_QUOTED_LENGTH), reason, isInterrupted };
    this.#orchestrator.note({ type: "unreadable", node, ...facts });
  }

  /** Notes the totals. `declared` has the names in the source files, so that those never reached appear with 0. */
  finish(declared: readonly Marks[]): void {
    const orchestrator = this.#orchestrator;
    for (const kind of ["always", "sometimes"] as const) {
      for (const name of declared.flatMap((marks) => marks[kind])) this.#count({ kind, name, held: 0, failed: 0 });
    }
    if (this.#counts.size > 0) orchestrator.note({ type: "assertions", node: "", counts: [...this.#counts.values()] });
    if (this.#evaluations > 0) orchestrator.note({ type: "evaluated", node: "", count: this.#evaluations });
  }
}

/** Turns `file:line` into `file:line:1`, because a stack frame needs a column. */
export const withColumn = (place: string): string => (/:\d+:\d+$/.test(place) ? place : `${place}:1`);
