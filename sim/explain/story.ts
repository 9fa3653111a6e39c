/** The key moments of a run: what a report prints and a viewer marks. */
import { hasEffect } from "../faults/kinds.ts";
import type { Outage } from "../metrics/outages/outage.ts";
import { LEAVES, type Annotation, type TraceEvent, type TraceSink } from "../trace/event.ts";
import { describeRecovery } from "./disks.ts";
import { failoverPhrase } from "./failover.ts";
import { crashTiming, describeFault, describeFaultEnd } from "./fault.ts";
import { isProcessEnd } from "./process-end.ts";
import { endpointName, termName, type Names } from "./names.ts";
import { outageText } from "./outages.ts";
import { PartitionLines, type PartitionLine } from "./partitions.ts";
import { countOf } from "./units.ts";
import { Waits } from "./wait.ts";
import type { WorkloadOptions } from "./workload.ts";
import { describeServerEvent } from "./wire/events.ts";

/** Faults whose end says nothing: what changed shows at the nodes, or stays. */
const isToldByItsNodes = (kind: string): boolean => hasEffect(kind, "shutdown", "membership", "diskDamage");

const WON_IN_PART = "/election.won";
const PROMOTED = "primary.promoted";

/** In order of importance. */
export const momentKinds = ["violation", "fault", "outage", "leader", "node"] as const;
export type MomentKind = (typeof momentKinds)[number];

export interface Moment {
  /** Virtual time in nanoseconds. */
  readonly timeNs: number;
  /** The id of the event. */
  readonly event: number;
  readonly kind: MomentKind;
  /** One sentence, without a full stop. */
  readonly text: string;
  /** Of an election in a part of the protocol: that part. */
  readonly part?: string;
}

export interface StoryOptions extends WorkloadOptions {
  readonly names: Names;
  /** At most so many moments are told. */
  readonly atMost?: number;
}

/** Collects the moments of a run as it goes, within a bounded memory. */
export class Story implements TraceSink {
  readonly #names: Names;
  readonly #atMost: number;
  readonly #moments: Record<MomentKind, Moment[]> = { violation: [], fault: [], outage: [], leader: [], node: [] };
  readonly #leftOut: Record<MomentKind, number> = { violation: 0, fault: 0, outage: 0, leader: 0, node: 0 };
  readonly #waits: Waits;
  readonly #partitions = new PartitionLines();
  #nowNs = 0;
  /** Whether the protocol says who is elected. Of any other, the roles that its nodes show tell who leads. */
  #hasElections = false;
  /** Moments that come from a node's role alone. They are dropped when the first election is reported. */
  readonly #byRole = new Set<Moment>();

  constructor(options: StoryOptions) {
    this.#names = options.names;
    this.#waits = new Waits(options);
    this.#atMost = options.atMost ?? 40;
  }

  event(event: TraceEvent): void {
    this.#nowNs = event.time;
    this.#waits.event(event);
    switch (event.kind) {
      case "emit":
        return this.#emit(event);
      case "crash":
        return this.#crash(event);
      case "boot":
        return this.#boot(event);
      case "recover":
        return this.#tell("node", event.time, event.id, `${endpointName(event.node, this.#names)} ${describeRecovery(event.name)}`);
      case "fault":
        return this.#fault(event);
      case "faultEnd":
        // What ends a crash is the node's boot: it may still be held down by another fault. What has rotted stays so.
        if (isToldByItsNodes(event.name) && !("answer" in Object(event.data))) return;
        return this.#tell("fault", event.time, event.id, describeFaultEnd(event.name, event.data));
    }
  }

  annotation(annotation: Annotation): void {
    if (annotation.type === "change") return this.#change(annotation);
    if (annotation.type !== "violation") return;
    const { invariant, message, time, event } = annotation.violation;
    this.#tell("violation", time, event, `invariant “${invariant}” is violated: ${message}`);
  }

  /** What is told, in order of time, and how many moments of each kind are not. */
  tell(outages: readonly Outage[] = this.#waits.outages): { readonly moments: readonly Moment[]; readonly leftOut: Readonly<Record<MomentKind, number>> } {
    const moments: Moment[] = [];
    const leftOut = { ...this.#leftOut, outage: Math.max(0, outages.length - this.#atMost) };
    // The longest first, so that those left out are the short ones.
    const longest = outages.toSorted((a, b) => b.untilNs - b.fromNs - (a.untilNs - a.fromNs)).slice(0, this.#atMost);
    this.#moments.outage = longest.map((outage) => ({ timeNs: outage.fromNs, event: outage.event, kind: "outage", text: outageText(outage) }));
    // One of each kind in turn, so that a hundred violations leave room for what led to them.
    for (let turn = 0; turn < this.#atMost; turn += 1) {
      for (const kind of momentKinds) {
        const moment = this.#moments[kind][turn];
        if (moment === undefined) continue;
        if (moments.length < this.#atMost) moments.push(moment);
        else leftOut[kind] += 1;
      }
    }
    return { moments: moments.sort((a, b) => a.timeNs - b.timeNs || a.event - b.event), leftOut };
  }

  #emit(event: TraceEvent): void {
    if (event.name === PROMOTED || event.name.endsWith(`/${PROMOTED}`)) return this.#promote(event);
    const failover = event.name === "redis.failover" ? describeServerEvent(endpointName(event.node, this.#names), event.name, event.data) : undefined;
    if (failover !== undefined) return this.#tell("node", event.time, event.id, failover);
    const phrase = failoverPhrase(event);
    if (phrase !== undefined) return this.#tell("node", event.time, event.id, `${endpointName(event.node, this.#names)} ${phrase}`);
    const line = this.#partitions.lineFor(event, () => endpointName(event.node, this.#names));
    if (line !== undefined) return this.#tellOfPartitions(line, event);
    if (event.name.endsWith(WON_IN_PART)) return this.#electInPart(event, event.name.slice(0, -WON_IN_PART.length));
    if (event.name !== "election.won") return;
    if (!this.#hasElections) this.#moments.leader = this.#moments.leader.filter((moment) => !this.#byRole.has(moment));
    this.#hasElections = true;
    const { term } = (event.data ?? {}) as { readonly term?: number };
    const inTerm = term === undefined ? "" : ` in ${termName(this.#names)} ${term}`;
    this.#tell("leader", event.time, event.id, `${endpointName(event.node, this.#names)} is elected leader${inTerm}`);
  }

  #tellOfPartitions({ kind, text, replaces }: PartitionLine, { time, id }: TraceEvent): void {
    if (replaces === undefined) return this.#tell(kind, time, id, text);
    const told = this.#moments[kind];
    const at = told.findLastIndex((moment) => moment.timeNs === time && moment.text === replaces);
    if (at >= 0) told[at] = { ...told[at]!, text };
  }

  /** In traces of earlier versions the controller emits the event, and names the promoted node in `primary`. */
  #promote({ data, id, name, node, time }: TraceEvent): void {
    const { primary } = (data ?? {}) as { readonly primary?: unknown };
    const promoted = typeof primary === "string" ? primary : endpointName(node, this.#names);
    const part = name === PROMOTED ? undefined : name.slice(0, -PROMOTED.length - 1);
    this.#tell("leader", time, id, `${promoted} is promoted to primary${part === undefined ? "" : ` of ${part}`}`, part);
  }

  #electInPart({ data, id, node, time }: TraceEvent, part: string): void {
    const { term } = (data ?? {}) as { readonly term?: number };
    const inTerm = term === undefined ? "" : ` in ${termName(this.#names)} ${term}`;
    this.#tell("leader", time, id, `${endpointName(node, this.#names)} is elected leader of the ${part} group${inTerm}`, part);
  }

  #change({ change: { role }, node, event }: Extract<Annotation, { readonly type: "change" }>): void {
    if (this.#hasElections || role?.type !== "set" || role.value !== "leader") return;
    this.#tell("leader", this.#nowNs, event, `${endpointName(node, this.#names)} becomes leader`);
    const told = this.#moments.leader.at(-1);
    if (told?.event === event && told.text.endsWith("becomes leader")) this.#byRole.add(told);
  }

  /** A crash by a fault is told by the fault, unless that lay in wait. */
  #crash(event: TraceEvent): void {
    // A fault reports its own crashes. Those of an explicit schedule have no fault.
    if ((event.reason === "" && event.fault >= 0) || event.reason === LEAVES) return;
    if (isProcessEnd(event.reason)) return this.#tell("node", event.time, event.id, `${endpointName(event.node, this.#names)} ${event.reason}`);
    const how = event.reason === "" ? "" : event.reason.startsWith("amid ") ? ` ${crashTiming(event.reason)}` : `: ${event.reason}`;
    this.#tell("node", event.time, event.id, `${endpointName(event.node, this.#names)} crashes${how}`);
  }

  #boot(event: TraceEvent): void {
    if (event.incarnation <= 1) return;
    this.#tell("node", event.time, event.id, `${endpointName(event.node, this.#names)} is back up`);
  }

  #fault(event: TraceEvent): void {
    const { name } = (event.data ?? {}) as { readonly name?: string };
    const phrase = describeFault(event.name, event.data, this.#names.nodes);
    this.#tell("fault", event.time, event.id, name === undefined ? phrase : `${name}: ${phrase}`);
  }

  #tell(kind: MomentKind, timeNs: number, event: number, text: string, part?: string): void {
    const told = this.#moments[kind];
    if (told.length < this.#atMost) told.push({ timeNs, event, kind, text, ...(part !== undefined && { part }) });
    else this.#leftOut[kind] += 1;
  }
}

/** `not shown: 3 leader changes`, or nothing where everything is. */
export function describeLeftOut(leftOut: Readonly<Record<MomentKind, number>>): string {
  const words: Readonly<Record<MomentKind, string>> = { violation: "violation", fault: "fault event", outage: "outage", leader: "leader change", node: "node event" };
  const parts = momentKinds.filter((kind) => leftOut[kind] > 0).map((kind) => countOf(leftOut[kind], words[kind]));
  return parts.length === 0 ? "" : `not shown: ${parts.join(", ")}`;
}
