/** Counts the named assertions of one run, and reports those that fail. */
import type { GuestCtx } from "../../guests/common/guest.ts";
import type { AssertionCount } from "../../runtime/assertions.ts";
import type { Orchestrator } from "../../runtime/process.ts";
import type { AssertionRecord } from "../../guests/contract/records.ts";
import type { Marks } from "./code-facts.ts";

type Count = { -readonly [Key in keyof AssertionCount]: AssertionCount[Key] };

/** A name that contains a value, such as an id, would make every record an assertion of its own. */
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
  #evaluations = 0;

  constructor(orchestrator: Orchestrator) {
    this.#orchestrator = orchestrator;
  }

  add(record: AssertionRecord, ctx: Pick<GuestCtx, "self" | "log" | "sometimes">): void {
    const { kind, name, holds, place, isOptional } = record;
    this.isInUse = true;
    const held = Number(holds === true);
    const failed = Number(holds === false);
    const count = this.#count({ kind, name, held, failed, ...(place && { place }), ...(isOptional && { isOptional }) });
    if (kind === "always") this.#evaluations += held;
    if (kind === "sometimes" && held === 1 && count.held === 1) ctx.sometimes(name);
    if (kind === "sometimes" || failed === 0 || count.failed > 1) return;
    const error = { message: messageOf(record), stack: place === undefined ? "" : `    at ${withColumn(place)}` };
    ctx.log("error", `assertion failed: ${error.message}`);
    this.#orchestrator.note({ type: "failed", stage: "always", node: ctx.self, ...error });
  }

  /** Returns the sum so far. */
  #count(more: AssertionCount): AssertionCount {
    const key = `${more.kind} ${more.name}`;
    const known = this.#counts.get(key);
    if (known === undefined && this.#counts.size < MAX_ASSERTIONS) this.#counts.set(key, { ...more });
    if (known === undefined) return more;
    known.held += more.held;
    known.failed += more.failed;
    if (more.place !== undefined) known.place ??= more.place;
    return known;
  }

  onLifecycle(type: "sdk" | "setupComplete"): void {
    this.isInUse = true;
    this.awaitsSetup = type === "sdk" && this.awaitsSetup !== false;
  }

  refuse(node: string, line: string, reason: string, isInterrupted = false): void {
    const facts = { line: truncated(line, MAX_QUOTED_LENGTH), reason, isInterrupted };
    this.#orchestrator.note({ type: "unreadable", node, ...facts });
  }

  /** `declared` are the names that the source files show. */
  finish(declared: readonly Marks[]): void {
    const orchestrator = this.#orchestrator;
    for (const kind of ["always", "sometimes"] as const) {
      for (const name of declared.flatMap((marks) => marks[kind])) this.#count({ kind, name, held: 0, failed: 0 });
    }
    if (this.#counts.size > 0) orchestrator.note({ type: "assertions", node: "", counts: [...this.#counts.values()] });
    if (this.#evaluations > 0) orchestrator.note({ type: "evaluated", node: "", count: this.#evaluations });
  }
}

/** A frame of a stack has a column. */
export const withColumn = (place: string): string => (/:\d+:\d+$/.test(place) ? place : `${place}:1`);
