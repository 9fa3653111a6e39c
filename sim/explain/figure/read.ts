/**
 * Collects the data for a run's figure, which is a timeline of the nodes, in one pass over its trace: roles, faults,
 * data losses, operations and items of work. An operation's *fate* is how it ended, such as a write that was lost.
 * An *item of work* is something that the protocol tracks from acceptance to completion, such as a queued job.
 */
import { faultNoun, isCutLink } from "../links.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { Trace } from "../../trace/decode.ts";
import type { Annotation, TraceEvent, TraceHeader, TraceSink } from "../../trace/event.ts";
import { fatesOf } from "../fates.ts";
import { plainFaultText, type FaultData } from "../fault.ts";
import { timelineText, type Timeline } from "../meaning.ts";
import { describeCall } from "../event.ts";
import { operationText } from "../operation.ts";
import type { Step } from "../steps/step.ts";
import type { DataLoss, DescribedOperation, FigureFacts, FigureFault } from "./model.ts";
import { RoleRecorder } from "./roles.ts";
import { faultSpansFor, type FaultSpan } from "../../record/faults.ts";
import type { WorkItems } from "../../metrics/work/items.ts";
import { plottedValue } from "./values.ts";
import { workOf } from "./work.ts";
import { isInRanges } from "../../record/copies/notes.ts";
import type { FateNotes } from "../../metrics/fates/record.ts";

const MOST_SIDES = 3;

export interface ReadOptions {
  readonly steps: readonly Step[];
  readonly timeline?: Timeline | undefined;
  /** The data model, such as "kv". It is needed only if the trace's header names none. */
  readonly model?: string | undefined;
  readonly work?: readonly WorkItems[];
}

/** The input of `buildFigure`. `options.steps` are the numbered events of the run's explanation. */
export function readFacts(trace: Pick<Trace, "header" | "footer" | "forEach">, options: ReadOptions): FigureFacts {
  const { header, footer } = trace;
  const { model, work = [] } = options;
  const roles = new RoleRecorder(header);
  const faults = faultSpansFor(footer.result);
  const reader = new FactReader(header, options);
  const sinks = [roles, faults, reader, ...work];

  // `fatesOf` makes the pass, and the other readers see the same events.
  const forEach = (fateSink: TraceSink): void =>
    trace.forEach({
      event(event) {
        fateSink.event(event);
        for (const sink of sinks) sink.event(event);
      },
      annotation(annotation) {
        roles.annotation(annotation);
        reader.annotation(annotation);
      },
    });
  const fates = fatesOf({ header, footer, forEach }, model);

  // An item of work ends as lost if the run's result lists its id among the lost writes.
  const recordedLosses = (Object(footer.result).fates as FateNotes | undefined)?.copies?.losses ?? [];
  for (const { watch } of work) watch.endLost((id) => recordedLosses.find(({ ids }) => isInRanges(ids, id)));
  const { nowNs: endNs, losses, texts, stepNodes, trigger } = reader;

  return {
    endNs,
    losses,
    trigger,
    model,
    work: work
      .map((record) => workOf(record, [...header.nodes, ...header.clients], footer.events, endNs))
      .find(Boolean),
    spans: roles.spans,
    faults: faults.effective
      .filter(({ kind }) => !hasEffect(kind, "repair"))
      .map((span) => faultBarOf(span, header.nodes, endNs)),
    steps: options.steps.map(({ event, timeNs, kind, text }) => ({
      event,
      timeNs,
      kind,
      text,
      node: stepNodes.get(event),
    })),
    operations: fates.map((fate) => ({ ...fate, text: fate.name, ...texts.get(fate.id) })),
  };
}

/** Collects crashes and data losses, the operations' texts, each step's node, and the first violation's trigger. */
class FactReader {
  readonly losses: DataLoss[] = [];
  /** By the event that invoked the operation. */
  readonly texts = new Map<number, Pick<DescribedOperation, "text" | "value" | "isSize">>();
  /** By the event of a step: the node on which it happened. */
  readonly stepNodes: Map<number, string | undefined>;
  /** The message whose handler was running at the first violation, if there is one. */
  trigger: FigureFacts["trigger"];
  nowNs = 0;
  /** The delivery whose handler produces the current events. */
  #delivery: (NonNullable<FigureFacts["trigger"]> & { readonly id: number }) | undefined;
  #isViolated = false;
  readonly #endpoints: readonly string[];
  readonly #nodes: readonly string[];
  readonly #timeline: Timeline;
  /** The invocations that have not succeeded yet, by operation. */
  readonly #pending = new Map<number, { readonly id: number; readonly input: unknown }>();

  constructor({ nodes, clients }: TraceHeader, { steps, timeline = {} }: ReadOptions) {
    this.#nodes = nodes;
    this.#endpoints = [...nodes, ...clients];
    this.#timeline = timeline;
    this.stepNodes = new Map(steps.map(({ event }) => [event, undefined]));
  }

  event(event: TraceEvent): void {
    const { id, kind, time: timeNs, name, data } = event;
    const node = this.#nodes[event.node] ?? "";
    this.nowNs = timeNs;

    if (kind === "deliver") {
      this.#delivery = { id, node: this.#endpoints[event.node]!, from: this.#endpoints[event.peer]!, type: name };
    } else if (event.cause !== this.#delivery?.id) this.#delivery = undefined;

    if (node !== "" && this.stepNodes.has(id)) this.stepNodes.set(id, node);
    if (kind === "invoke" || kind === "ok") this.#describe(event);
    else if (kind === "crash") this.losses.push({ timeNs, node, text: `${node} crashes`, isCrash: true });
    // A protocol's `timeline` says what its own events mean. The kind "loss" marks a loss of data.
    else if (kind === "emit" && this.#timeline[name]?.kind === "loss") {
      const text = timelineText(this.#timeline, name, data, node);
      if (text !== undefined) this.losses.push({ timeNs, node, text, isCrash: false });
    }
  }

  annotation({ type }: Annotation): void {
    if (type !== "violation" || this.#isViolated) return;
    this.#isViolated = true;
    this.trigger = this.#delivery;
  }

  /** Describes an operation when it is invoked, and again with its result if it succeeds. */
  #describe({ id, kind, operation, name: f, key, data }: TraceEvent): void {
    const invoked = kind === "invoke" ? { id, input: data } : this.#pending.get(operation);
    if (invoked === undefined) return;
    if (kind === "invoke") this.#pending.set(operation, invoked);
    else this.#pending.delete(operation);

    // "info" means that the outcome is not known.
    const outcome = kind === "ok" ? "ok" : "info";
    // The argument of a `replace` is a pair. `operationText` would show that as a list of concurrent values.
    const text =
      f === "replace"
        ? describeCall(f, key, invoked.input)
        : operationText({ f, key, input: invoked.input, output: data, outcome });
    this.texts.set(invoked.id, { text, ...(kind === "ok" && plottedValue(f, invoked.input, data)) });
  }
}

/** A fault as a bar in the figure. If it splits the nodes into groups, the smallest group counts as affected. */
function faultBarOf(
  { event, kind, data, fromNs, untilNs }: FaultSpan,
  nodes: readonly string[],
  endNs: number,
): FigureFault {
  const targets = data.groups?.toSorted((a, b) => a.length - b.length)[0] ?? data.nodes ?? [];
  const noun = faultNoun(kind, isCutLink(kind, data));
  return {
    fromNs,
    untilNs: Math.min(untilNs, endNs),
    event,
    nodes: targets,
    text: plainFaultText(kind, data, nodes),
    short: data.name ?? (targets.length === 1 ? `${noun}: ${targets[0]}` : noun),
    sides: hasEffect(kind, "partition") ? sidesOf(data, nodes) : undefined,
  };
}

/** The sides of a partition. Undefined if there is one or too many, or if they overlap, as in a bridge or a ring. */
function sidesOf({ groups, nodes = [] }: FaultData, clusterNodes: readonly string[]): FigureFault["sides"] {
  const named = (groups ?? [nodes]).map((group) => group.filter((name) => clusterNodes.includes(name)));
  const members = named.flat();
  const sides = [...named, clusterNodes.filter((name) => !members.includes(name))].filter(({ length }) => length > 0);

  const areDisjoint = new Set(members).size === members.length;
  return areDisjoint && sides.length > 1 && sides.length <= MOST_SIDES ? sides : undefined;
}
