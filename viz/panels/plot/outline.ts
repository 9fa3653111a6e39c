/**
 * A run's figure (its plot of operations, roles and faults), and what the index adds to it. The worker builds no figure
 * for a very long trace. Such a run gets an "outline" instead: a figure that is made from the index alone. The index is
 * the page's own table of the run's events and operations (`Run`). A lane is the row of one node or client, and a span
 * is a period in it with one role or status.
 */
import { getOrAdd } from "../../../sim/data/maps.ts";
import { buildFigure } from "../../../sim/explain/figure/build.ts";
import {
  markOf,
  type FigureOperation,
  type Period,
  type RoleSpan,
  type RunFigure,
} from "../../../sim/explain/figure/model.ts";
import { leaderLabel, roleType } from "../../../sim/explain/figure/roles.ts";
import { writeNotesOf } from "../../../sim/explain/write-fates.ts";
import { firstWhere } from "../../../sim/record/copies/notes.ts";
import { NEVER } from "../../model/indexing/intervals.ts";
import type { Run } from "../../model/run.ts";
import type { ValueSpan } from "../../drawing/laneValues.ts";
import { faultLook } from "../../../sim/explain/figure/fault-look.ts";
import { hasNoEnd } from "../../../sim/record/faults.ts";

/** How each outcome is drawn. `mismatch` is a failed compare-and-set, and `info` an unknown outcome. */
const FATES = { ok: "served", mismatch: "served", fail: "failed", info: "timedOut", pending: "inFlight" } as const;
/** With more operations in view, the figure's sample is used instead. */
const MOST_EXACT = 1_500;
/** With more operations in view, they get no names. Names need the events, which the page requests from its worker. */
const MOST_NAMED = 100;

const outlines = new WeakMap<Run, RunFigure>();
const writeNotes = new WeakMap<Run, ReturnType<typeof writeNotesOf>>();

/** The run's figure: the worker's if it built one, and otherwise an outline, which is cached. */
export function figureIn(run: Run): RunFigure {
  return getOrAdd(outlines, run, () => run.story.figure ?? outlineOf(run));
}

function outlineOf(run: Run): RunFigure {
  const { header, result, summary } = run.story;
  const operations = Array.from(run.operations.start, (_, at) => operationAt(run, at, false));
  const facts = { endNs: run.endNs, spans: spansOf(run), faults: faultsOf(run), losses: [], operations };
  return buildFigure(header, { ...facts, steps: summary?.steps ?? [], isOutline: true }, result, summary);
}

/** The figure with every lane: followers, the leaders of parts, what consumers own, and faults that had no effect. */
export function withAllLanes(run: Run, values: readonly ValueSpan[] = []): RunFigure {
  const valueSpans = values.map(({ node, from, until, type, label }) => ({
    node: run.nodes[node]!,
    type,
    label,
    ...periodOf(run, from, until),
  }));
  return { ...figureIn(run), spans: [...spansOf(run), ...valueSpans], faults: faultsOf(run) };
}

function periodOf(run: Run, from: number, until: number): Period {
  const last = Math.min(until, run.count - 1);
  return { fromNs: run.timeOf(from), untilNs: run.timeOf(last), events: [from, last] };
}

/** Every fault of the run. What the worker's figure recorded about a fault overrides the index's text and period. */
function faultsOf(run: Run): RunFigure["faults"] {
  const recorded = new Map(run.story.figure?.faults.map((fault) => [fault.event, fault]));
  return run.story.faults.map(({ name, kind, data = {}, begin, end, did, nodes: targets }) => {
    const nodes = targets.map((node) => run.endpoints[node]!);
    const text = did ? `${name} ${nodes.join(", ")}` : `${name}: no effect`;
    return {
      text,
      short: did ? name : text,
      ...periodOf(run, begin, end),
      ...recorded.get(begin),
      nodes: did ? nodes : undefined,
      look: did && !hasNoEnd(kind) ? faultLook(kind, data, run.nodes) : undefined,
    };
  });
}

/** The spans of every lane: the nodes' roles, the partitions' leaders, and the clients' status. */
function spansOf(run: Run): RoleSpan[] {
  const { header, spans, partSpans } = run.story;
  const roleSpans: RoleSpan[] = [];
  const add = (
    node: number,
    { from, until }: { from: number; until: number },
    type: RoleSpan["type"],
    label: string,
    term?: number,
  ): void => {
    if (from < until) roleSpans.push({ node: run.endpoints[node]!, ...periodOf(run, from, until), type, label, term });
  };

  const partLeaders = partSpans.flat().filter(({ role, status }) => role === "leader" && status === "up");
  for (const span of [...partLeaders, ...spans.flat()]) {
    const { node, status, role, part, away } = span;
    const term = span.term < 0 ? undefined : span.term;
    if (status !== "up") add(node, span, status, away ?? status);
    else if (roleType(role) === "follows") add(node, span, "follows", "", span.term);
    else add(node, span, roleType(role), leaderLabel(part ? `leader of ${part}` : role, term, header), term);
  }

  for (const span of run.partitionLeaders) add(span.node, span, "leads", `leader, ${span.label}`);
  for (const { endpoint, spans, rebalances } of run.clientLanes) {
    for (const span of spans) {
      const { status, label } = span;
      if (status !== "up") {
        add(endpoint, span, status === "paused" ? status : "down", status);
        continue;
      }

      if (label === "") add(endpoint, span, "follows", label, 0);
      else add(endpoint, span, "owns", label);
      for (const { from, until, reason } of rebalances) {
        const overlap = { from: Math.max(from, span.from), until: Math.min(until, span.until) };
        add(endpoint, overlap, "rebalances", reason === "" ? "rebalance" : `rebalance: ${reason}`);
      }
    }
  }

  // Nodes are down until they boot, at time zero.
  return roleSpans.filter(({ untilNs }) => untilNs > 0);
}

/** An operation as far as the index knows it. */
function operationAt(run: Run, at: number, isNamed: boolean): FigureOperation {
  const id = run.operations.start[at]!;
  const end = run.operations.end[at]!;
  if (!writeNotes.has(run)) writeNotes.set(run, writeNotesOf(run.story.result?.fates));
  const operation = {
    id,
    endEvent: end === NEVER ? -1 : end,
    name: "operation",
    text: (isNamed && `${run.nameOf(id)} ${run.keyOf(id)}`.trim()) || "operation",
    key: "",
    client: run.endpoints[run.clientOf(at)] ?? "",
    sentNs: run.timeOf(id),
    endNs: run.timeOf(Math.min(end, run.count - 1)),
    fate: FATES[run.outcomeOf(at)],
    attempts: [],
    ...writeNotes.get(run)!(id),
  };
  return Object.assign(operation, { mark: markOf(operation), row: run.story.figure ? -1 : 0 });
}

/**
 * The operations that overlap a range of events. That includes those outside the workload, such as polls and final
 * reads. If the range has too many, it returns the figure's sample of the whole run instead.
 */
export function operationsBetween(run: Run, firstEvent: number, lastEvent: number): readonly FigureOperation[] {
  const { operations, unsampled } = figureIn(run);
  const count = run.operations.countBegunIn(firstEvent, lastEvent);
  if (count > MOST_EXACT) return operations;

  const found: FigureOperation[] = [];
  run.operations.visitTouching(firstEvent, lastEvent, (at) => {
    const id = run.operations.start[at]!;
    // `unsampled` is the figure's full list, in order of id. Its records have more detail than the index.
    const known = unsampled[firstWhere(unsampled, (operation) => operation.id >= id)];
    found.push(known?.id === id ? known : operationAt(run, at, count <= MOST_NAMED));
  });
  return found;
}
