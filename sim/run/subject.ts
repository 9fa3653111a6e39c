/** What the driver needs to know about the system under test, which is a protocol or services. */
import { commandOf } from "../runtime/process.ts";
import type { Scenario } from "../scenario/scenario.ts";

export interface Hosting {
  /** A lean run keeps its digest, by which the repeat of a failure shows that real programs are deterministic. */
  readonly keepsDigest?: boolean;
  /** Whether its nodes are processes of this machine. */
  isNative(scenario: Scenario): boolean;
}

/** The key under which a protocol brings its own `Subject`, which `campaign/subject.ts` defines. */
export const SUBJECT = Symbol.for("splitbrain.subject");

const protocolHosting: Hosting = { isNative: ({ protocol }) => commandOf(protocol) !== undefined };

export const hostingOf = (protocol: object): Hosting => Reflect.get(protocol, SUBJECT)?.running ?? protocolHosting;

/** Processes have a limit on their CPU time. One on wall time would trip on a busy machine, so it is a last resort. */
export const wallLimitMs = (limitMs: number, scenario?: Scenario): number =>
  scenario && hostingOf(scenario.protocol).isNative(scenario) ? Math.min(2 ** 31 - 1, 20 * limitMs) : limitMs;
