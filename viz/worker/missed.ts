/**
 * Finds a read that missed a write because of a partition. A store that responds without coordination violates
 * linearizability all the time, and the checker names only the first violation, which is less instructive. Only the
 * worker imports this file.
 */
import { operationsOf } from "../../sim/check/index.ts";
import { briefText } from "../../sim/explain/refutation.ts";
import { missedWrite } from "../../sim/observe/replicas/lost-writes/missed-write.ts";
import type { Trace } from "../../sim/trace/decode.ts";
import type { Desk } from "../model/indexing/desk.ts";
import type { Story, Trouble } from "../model/narrative/story.ts";
import { eventsOf } from "../workerHistory.ts";

const LEVEL = "linearizable";

/**
 * The run's failures ("troubles"). A read that missed a write is added to them if the checker's violation precedes
 * every fault. A fault's `cuts` are the links that it breaks.
 */
export function troublesUnderCuts(trace: Trace, desk: Desk, story: Story): readonly Trouble[] {
  const checkerViolation = story.troubles.find(({ type, title }) => type === "expectation" && title === LEVEL);
  const cuts = story.faults.filter(({ cuts }) => cuts.length > 0);
  if (checkerViolation === undefined || cuts.length === 0) return story.troubles;
  if (story.faults.some(({ begin }) => begin <= checkerViolation.event)) {
    return story.troubles;
  }
  const missed = missedWrite(operationsOf(eventsOf(trace)), cuts, (event) => answeredBy(desk, event));
  if (missed === undefined) return story.troubles;
  const { event, message, brief, key } = missed;
  const trouble = {
    ...checkerViolation,
    event,
    message,
    caption: briefText(brief),
    mentions: { names: [key], values: [] },
  };
  return [...story.troubles, trouble].sort((a, b) => a.event - b.event);
}

/** The node whose reply ended an operation, or -1 if none did. */
function answeredBy(desk: Desk, event: number): number {
  const { cause } = desk.eventAt(event);
  return cause < 0 ? -1 : desk.eventAt(cause).peer;
}
