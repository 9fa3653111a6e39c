import type { RunResult } from "../../scenario/outcome/result.ts";
import type { Failure } from "../jobs/job.ts";

/** Every way in which a run failed: the invariants that broke, in the order in which they did, then other expectations. */
export function failuresOf(result: RunResult): Failure[] {
  const invariants = result.expectations.some(({ name, verdict }) => name === "invariants" && verdict === "fail");
  const broken = invariants ? result.violations.map(({ invariant, message, event }): Failure => ({ name: invariant, message, shape: shapeOf(invariant, message), event })) : [];
  const failed = result.expectations
    .filter(({ name, verdict }) => verdict === "fail" && !(name === "invariants" && broken.length > 0))
    .map(({ name, detail, event }): Failure => ({ name, message: detail, shape: [name, ...anomalyIn(detail), ...assertionIn(name, detail)].join(": "), event: event ?? -1 }));
  return [...broken, ...failed];
}

/** With Adya's name for what is wrong begins what is said of transactions: `G-single: T7 read …`. */
const anomalyIn = (detail: string): readonly string[] => /^[A-Z][\w-]*(?=: )/.exec(detail) ?? [];

/** The place of the assertion that failed a test of `services`, which tells one failure from another. */
export function assertionIn(name: string, detail: string): string[] {
  const places = ["setup", "client", "check", "always"].includes(name) ? detail.match(/\([^()]+:\d+\)(?=, )/g) : null;
  return places?.slice(-1) ?? [];
}

/** Where an error was thrown, `(my-protocol.ts:12)`: a module has another name where it was written down anew. */
const PLACE = / \([^()\s]+:\d+\)$/;

/** What a message says first, without what differs between runs: `the nodes still differed at the end`. */
export function sortOf(message: string): string {
  const [first] = plainly(message.replace(/^(\w+), and \d+ more like it,/, "$1")).split(/[,;:(]|\.(?: |$)/) as [string];
  // Of clients that wait, since when is no matter: it was the last fault as long as there was one.
  return first.replace(/ after (?:the start|#)$/, "").trim().toLowerCase();
}

/** The name, and the message with what differs between runs taken out: names, numbers, and how many of them there are. */
function shapeOf(name: string, message: string): string {
  return `${name}: ${plainly(message.replace(PLACE, ""))}`;
}

/** Without names and numbers, and how many of them there are. */
const plainly = (message: string): string => message.replace(/\b[A-Za-z-]*\d[\w.-]*\b/g, "#").replace(/#(,? (and )?#)+/g, "#");
