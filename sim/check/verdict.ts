/** What a checker says of a history. */
import type { Evidence } from "./evidence.ts";
import type { Operation } from "./history.ts";
import type { Text } from "./sentence.ts";

export type VerdictKind = "pass" | "fail" | "unknown";

/**
 * An order of one part of a history: of a key where each key is judged by itself; of what one session sees, or several, where each has an
 * order of its own (of a session guarantee the writes alone); else of everything, or for all others (`part` is empty).
 */
export interface LegalOrder {
  readonly part: string;
  /** Positions in the list of operations or transactions. What is open and need not have happened may be missing. */
  readonly order: readonly number[];
}

/** One step of a cycle: why `from` must stand before `to`; both are positions in the list of operations or transactions. */
export interface Reason {
  readonly from: number;
  readonly to: number;
  /** `ww`: overwritten by; `wr`: read by; `rw`: did not see the write of; `session`, `realtime`: ended before; others as a checker names them. */
  readonly kind: string;
  /** The key that it is about; empty where it is about none. */
  readonly key: string;
  /** A clause for people: `T3 read [1 2] of x, to which T5 appended 3`. */
  readonly why: string;
}

/** What a part of a history began with; all parts where it names none. Without a value: nobody saw it. */
export interface Began {
  readonly part?: string;
  readonly value?: unknown;
}

/** A failure's sentence without the times of its operations. It is `read`, if it starts with a read, and then `rest`. */
export interface Brief {
  readonly read?: string | undefined;
  readonly rest: string;
}

/** What a checker decided, and why. */
export interface Verdict {
  readonly verdict: VerdictKind;
  /** The level that was asked: `linearizable`, `readYourWrites`, … */
  readonly consistency: string;
  /** The sequential specification: `kv`, `register`, … */
  readonly model: string;
  /** Which algorithm decided. */
  readonly algorithm: string;
  /** What it stands on beside what the clients saw, such as versions that the protocol reported; undefined: on nothing. */
  readonly basis?: string | undefined;
  /** Where it is not what the model says, what the history began with: as it was given, or found out. */
  readonly initial?: readonly Began[] | undefined;
  /** Of a counter whose changes answer with its sum: whether that is the old one or the new one. */
  readonly answers?: "old" | "new" | undefined;
  /** Of a fail that hangs on what the history does not say, such as what it began with: how to say that. */
  readonly hint?: string | undefined;
  /** How many operations were judged. */
  readonly operations: number;
  /** Configurations explored, which do not depend on the machine. */
  readonly explored: number;
  /** What a pass rests on, if that is not simply its `operations`. */
  readonly evidence?: Evidence | undefined;
  /** One sentence. */
  readonly detail: string;
  /** Between checkers only: what `detail` was worded from. */
  readonly sentence?: Text | undefined;
  /** Of a fail on single operations: `detail` for a list of steps. */
  readonly brief?: Brief | undefined;
  /** Of a fail on transactions: the names of the anomalies found. */
  readonly anomalies?: readonly string[] | undefined;
  /** Of a pass, where the algorithm finds them: legal orders that together show it. */
  readonly witness?: readonly LegalOrder[] | undefined;
  /** Of a pass that stands on who saw whose write, where values do not tell it: positions of who saw and who wrote, -1 for what was there at first. */
  readonly sources?: readonly (readonly [reader: number, writer: number])[] | undefined;
  /**
   * Where it was asked for: of all levels that fit the model, the strongest that hold and the weakest that do not (what they
   * imply holds, and what implies them does not), and those that were not decided within a share of the budget.
   */
  readonly strongest?: readonly string[] | undefined;
  readonly weakest?: readonly string[] | undefined;
  readonly undecided?: readonly string[] | undefined;
  /** Of a fail: where it shows. */
  readonly failure?: {
    readonly key: string;
    /** How the check was violated: `diverged`, `late`, or the kind of operation that no order explains, such as `read`. */
    readonly symptom?: string | undefined;
    /** The one of `anomalies` that `detail` describes. */
    readonly anomaly?: string | undefined;
    /** If `detail` lists a cycle that is no named anomaly: its heading. */
    readonly title?: string | undefined;
    /** No rule says why the last operation is wrong; the search only found no order. */
    readonly isUnexplained?: true | undefined;
    /** The operations that refute it, as positions in the list of operations, the one that cannot be explained last. */
    readonly operations: readonly number[];
    /**
     * True where they are a history that fails by itself, in which what had not returned by the return of the last of them is
     * open, and of which none can be left out without those that saw what it wrote.
     */
    readonly isMinimal?: boolean | undefined;
    /** Where it is a circle of things that must stand before each other. */
    readonly cycle?: readonly Reason[] | undefined;
    /** The id of the trace event that it points to, -1 where there is none. */
    readonly event: number;
    /** Virtual time in nanoseconds. */
    readonly time: number;
  } | undefined;
}

/** Where a fail shows. `involved`: all operations that it takes, the one that cannot be explained last. */
export function failureAt(involved: readonly Operation[]): NonNullable<Verdict["failure"]> {
  const culprit = involved.at(-1)!;
  const others = involved.filter((operation) => operation !== culprit);
  const time = Number.isFinite(culprit.returnedAt) ? culprit.returnedAt : 0;
  const operations = [...new Set([...others, culprit])].map(({ index }) => index);
  const symptom = culprit.outcome === "mismatch" ? "mismatch" : culprit.f;
  return { key: culprit.key, symptom, operations, event: culprit.returnEvent, time };
}

/** Fail beats unknown, unknown beats pass; nothing at all is a pass. */
export function worst(verdicts: readonly VerdictKind[]): VerdictKind {
  if (verdicts.includes("fail")) return "fail";
  return verdicts.includes("unknown") ? "unknown" : "pass";
}
