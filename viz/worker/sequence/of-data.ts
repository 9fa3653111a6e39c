/**
 * A service's failure as a sequence diagram. Each request (a "lane" of the story) has a lifeline, and so has each
 * server or file system that holds the data which the requests share. An "exchange" is one step of a request on such
 * a server or file. A row's `from` and `to` are indexes of lifelines, and -1 means a row across all of them.
 */
import { NO_LINE } from "../../../sim/explain/data/report.ts";
import { heaviest, shownSteps, type DataStep, type DataStory } from "../../../sim/explain/data/story.ts";
import { framesText, readerOf, laneLetter, stepParts, withSeen } from "../../../sim/explain/data/words.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import type { Lifeline, SequenceRow } from "../../model/narrative/story.ts";
import type { LockWait } from "./lock-waits.ts";
import type { Diagram } from "./lifelines.ts";

const MOST_ROWS = 14;
const DETAILS: { readonly [kind: string]: string } = { call: "a call of the test", check: "the test's check" };

const isOnFile = (step: DataStep): boolean => step.type === "exchange" && step.protocol === "file";

/** A machine's files have a separate lifeline. */
function serverOf(step: DataStep): string | undefined {
  if (step.type === "exchange") return isOnFile(step) ? `files on ${step.client}` : step.server;
  return step.type === "missing" || step.type === "refused" ? step.server : undefined;
}

/** The order of the lifelines: the first request, then the servers and files, then the other requests. */
class Columns {
  readonly lifelines: Lifeline[];
  readonly #servers: string[];
  readonly #nodes: string[];

  constructor({ lanes }: DataStory, steps: readonly DataStep[]) {
    const requestSteps = steps.filter(({ lane }) => lane !== undefined);
    this.#servers = [...new Set(requestSteps.flatMap((step) => serverOf(step) ?? []))];
    this.#nodes = lanes.map(({ node }) => node).toSpliced(1, 0, ...this.#servers);
    this.lifelines = lanes
      .map(({ kind, node, request }, at) => ({
        name: `${laneLetter(at)} on ${node}`,
        detail: request ?? DETAILS[kind] ?? "background work",
      }))
      .toSpliced(1, 0, ...this.#servers.map((name) => ({ name, detail: "" })));
  }

  ofLane(lane: number): number {
    return lane === 0 ? 0 : lane + this.#servers.length;
  }

  /** The server's column, or -1 if no request used it. */
  ofServer(name: string): number {
    const at = this.#servers.indexOf(name);
    return at < 0 ? at : 1 + at;
  }

  /** -1, which means all columns, unless exactly one is on these nodes. */
  ofNodes(nodes: readonly string[]): number {
    const columns = [...this.#nodes.keys()].filter((at) => nodes.includes(this.#nodes[at] as string));
    return columns.length === 1 ? (columns[0] as number) : -1;
  }
}

/** A request's step on a server is an arrow to that server. A step without a server stays on one lifeline. */
function rowOf(step: DataStep, { lanes, steps }: DataStory, columns: Columns): SequenceRow {
  const [action, outcome] = stepParts(step, false, steps);
  const { event, timeNs, lane, stack, noLine } = step;
  const server = serverOf(step);
  const target = server === undefined ? undefined : columns.ofServer(server);

  // A step without a lane, such as a fault, goes to its server's column or to that of its node.
  let nodes: readonly string[] = [];
  if (step.type === "fault") nodes = step.nodes;
  else if ("node" in step) nodes = [step.node];
  const from = lane === undefined ? (target ?? columns.ofNodes(nodes)) : columns.ofLane(lane);

  const isUndelivered = step.type === "exchange" && step.fate === "undelivered";
  const isLost = step.type === "missing" || step.type === "refused" || isUndelivered;
  const node = lane === undefined ? (nodes[0] ?? server) : lanes[lane]?.node;

  let type: SequenceRow["type"] = "message";
  if (step.type === "fault") type = "fault";
  else if (isLost) type = "lost";
  // Column 0 is a request's, so `!target` means that the step has no server.
  else if (lane === undefined || !target) type = "note";

  const text = step.type === "exchange" && from >= 0 ? step.text : action;
  return {
    type,
    event,
    timeNs,
    from,
    to: target ?? from,
    label: readerOf(step) + text,
    change: withSeen(outcome, step, steps),
    place: framesText(step),
    stack,
    site: step.helpers,
    noLine: noLine && NO_LINE[noLine],
    instance: step.mark?.node ?? node,
  };
}

/**
 * The diagram of the story's most important steps. `failure` is the last of the summary's steps, and ends the
 * diagram.
 */
export function dataSequenceOf(story: DataStory, failure?: Step, waits: readonly LockWait[] = []): Diagram {
  const summarySteps = shownSteps(story);
  const importantSteps = heaviest(story.steps, MOST_ROWS);
  // A sync or a wait for a lock has a low weight, but the writes cannot be understood without them.
  const steps = story.steps.filter((step) => importantSteps.includes(step) || isOnFile(step));
  const columns = new Columns(story, steps);
  const sequence = steps.map((step): SequenceRow => ({
    ...rowOf(step, { ...story, steps }, columns),
    step: summarySteps.indexOf(step),
  }));
  // A wait for a lock gets a row if it happened during one of the steps that are shown.
  for (const { event, timeNs, client, server, statement, lock, blockedBy } of waits) {
    const isDuring = (step: DataStep): boolean =>
      step.type === "exchange" &&
      step.client === client &&
      step.server === server &&
      step.sentNs <= timeNs &&
      (event <= step.event || step.reply === undefined);
    if (!steps.some(isDuring)) continue;

    const at = columns.ofServer(server);
    const label = `${client} waits for ${lock}, behind ${blockedBy}`;
    const row = { type: "wait", event, timeNs, from: at, to: at, label, change: statement, instance: server } as const;
    sequence.splice(sequence.findLastIndex((earlier) => earlier.event <= event) + 1, 0, row);
  }

  if (failure !== undefined) {
    const { event, timeNs, text: label } = failure;
    const last = {
      event,
      timeNs,
      from: -1,
      to: -1,
      label,
      change: "",
      stack: story.assertion,
      step: summarySteps.length,
    };
    sequence.push({ type: "note", ...last });
  }
  return { sequence, lifelines: columns.lifelines };
}
