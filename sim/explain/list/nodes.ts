/**
 * The timeline's items for faults, their ends, crashes, restarts and damage to disks.
 *
 * Most events give one item each. Three kinds of event are instead folded into an earlier item, by rewriting its text:
 * a node that keeps crashing for one reason, nodes that restart at the same instant, and the files that one crash lost.
 */
import { hasEffect } from "../../faults/kinds.ts";
import { formatInstant } from "../../text/times.ts";
import { countOf } from "../../text/units.ts";
import { LEAVES, type TraceEvent } from "../../trace/event.ts";
import { lostFileOf, type LostFile } from "../../trace/lost-files.ts";
import { describeDisk, describeLostFiles, describeRecovery } from "../disks.ts";
import { crashPhrase, describeFault, describeFaultEnd, plainFaultText, type FaultData } from "../fault.ts";
import { crashReasonOf, withoutLogStamps } from "../free-text.ts";
import { endpointName } from "../names.ts";
import { listOf } from "../value.ts";
import { withGroupNames, type Cluster } from "./groups.ts";
import { COLLECTED_MOMENTS, leaveOut, type LeftOut, type Moment } from "./moment.ts";

/** More nodes that restart together are only counted. */
const MAX_NAMED_NODES = 5;

/** A node that ends by itself again and again for one reason, with no fault in between. It gets one item. */
interface CrashLoop {
  /** The text of the first crash. */
  readonly text: string;
  readonly crash: Moment;
  /** Its latest restart, whose item is removed if it crashes again. */
  restart?: Moment | undefined;
  repeats: number;
}

/** The files that one crash has changed. */
interface FileLoss {
  readonly cause: number;
  readonly node: number;
  readonly files: LostFile[];
  readonly item: Moment;
}

export class NodeSteps {
  readonly leftOut: LeftOut = {};
  /** By node: whether it has written to its disk since its last sync. `RunSteps` keeps it current. */
  readonly hasUnsynced: boolean[] = [];
  readonly #names: Cluster;
  readonly #itemsByKind = { fault: new Set<Moment>(), node: new Set<Moment>(), violation: new Set<Moment>() };
  /** By number: the degradations and `block` faults that have not ended. */
  readonly #activeFaults = new Map<number, { readonly kind: string; readonly data: FaultData }>();

  /** By node. */
  readonly #crashLoops = new Map<number, CrashLoop>();
  #lastFileLoss: FileLoss | undefined;
  /** The latest restart's item, and the nodes that share it. */
  #lastRestart: { readonly item: Moment; readonly nodes: string[] } | undefined;

  constructor(names: Cluster) {
    this.#names = names;
  }

  /** Not in order of time. */
  get moments(): Moment[] {
    return Object.values(this.#itemsByKind).flatMap((items) => [...items]);
  }

  /** Adds an item for an event, or only counts it if there are too many. */
  add(
    event: Pick<TraceEvent, "id" | "time">,
    kind: "fault" | "node" | "violation",
    text: string,
    effect?: Moment["effect"],
  ): Moment {
    const item: Moment = { timeNs: event.time, event: event.id, kind, text, effect };
    const items = this.#itemsByKind[kind];
    if (items.size < COLLECTED_MOMENTS) items.add(item);
    else leaveOut(this.leftOut, item);
    return item;
  }

  event(event: TraceEvent): void {
    switch (event.kind) {
      case "crash":
        return this.#onCrash(event);
      case "boot":
        return this.#onBoot(event);
      case "damage":
        return this.#onDamage(event);
      case "recover":
        this.add(event, "node", `${endpointName(event.node, this.#names)} ${describeRecovery(event.name)}`);
        return;
      case "fault":
        return this.#onFault(event);
      case "faultEnd":
        return this.#onFaultEnd(event);
    }
  }

  #onCrash(event: TraceEvent): void {
    const { node, reason, fault, time } = event;
    this.hasUnsynced[node] = false;

    // A fault's item covers its crash, unless the crash came later, with a reason. An explicit schedule has no faults.
    const isCoveredByFault = reason === "" && fault >= 0;
    if (isCoveredByFault || reason === LEAVES) return;

    const text = `${endpointName(node, this.#names)} ${crashPhrase(reason)}`;
    const loop = this.#crashLoops.get(node);
    const repeatsLastCrash = loop !== undefined && withoutLogStamps(loop.text) === withoutLogStamps(text);
    if (repeatsLastCrash) return this.#extendCrashLoop(loop, time);

    const crash = this.add(event, "node", text, "crash");
    const { type } = crashReasonOf(reason);
    const hasEndedByItself = type === "error" || type === "exit";
    if (hasEndedByItself) this.#crashLoops.set(node, { text, crash, repeats: 0 });
    else this.#crashLoops.delete(node);
  }

  #extendCrashLoop(loop: CrashLoop, timeNs: number): void {
    loop.repeats += 1;
    if (loop.restart !== undefined) this.#itemsByKind.node.delete(loop.restart);
    const repeats = `and ${countOf(loop.repeats, "more time")}, until ${formatInstant(timeNs)}`;
    rewrite(loop.crash, `${loop.text} (${repeats})`);
  }

  #onBoot(event: TraceEvent): void {
    const isFirstBoot = event.incarnation <= 1;
    if (isFirstBoot) return;

    const name = endpointName(event.node, this.#names);
    const loop = this.#crashLoops.get(event.node);
    if (loop !== undefined) {
      loop.restart = this.add(event, "node", `${name} is back up`, "restart");
      return;
    }

    const last = this.#lastRestart;
    const joinsLastRestart = last?.item.timeNs === event.time;
    if (!joinsLastRestart) {
      this.#lastRestart = { item: this.add(event, "node", `${name} is back up`, "restart"), nodes: [name] };
      return;
    }

    last.nodes.push(name);
    const nodes = last.nodes.length > MAX_NAMED_NODES ? countOf(last.nodes.length, "node") : listOf(last.nodes);
    rewrite(last.item, `${nodes} are back up`);
  }

  /** Only a real program's files are named, and those of one crash together. */
  #onDamage(event: TraceEvent): void {
    const { node, cause, name: path, reason } = event;
    const nodeName = endpointName(node, this.#names);
    if (reason === "bitrot" && path.startsWith("/")) {
      this.add(event, "node", describeDisk(event, nodeName));
      return;
    }

    const file = lostFileOf(event);
    if (file === undefined) return;

    let loss = this.#lastFileLoss;
    if (loss?.cause !== cause || loss.node !== node) {
      loss = { cause, node, files: [], item: this.add(event, "node", "") };
      this.#lastFileLoss = loss;
    }
    loss.files.push(file);
    rewrite(loss.item, `${nodeName} loses ${describeLostFiles(loss.files)}`);
  }

  #onFault(event: TraceEvent): void {
    const { name: kind, fault } = event;
    const data: FaultData = Object(event.data);
    this.#crashLoops.clear();
    if (isDegradation(kind) || kind === "block") this.#activeFaults.set(fault, { kind, data });

    // The end of the healed fault has its own item, so an unnamed `heal` needs none.
    const healsOneFault = kind === "heal" && data["only"] !== undefined && data.did;
    if (healsOneFault && data.name === undefined) return;

    const text = withGroupNames(this.#faultText(kind, data), data, this.#names);
    this.add(event, "fault", text, kind === "heal" ? "end" : undefined);
  }

  /** The full description is used only if one of the fault's nodes has unsynced writes to lose. */
  #faultText(kind: string, data: FaultData): string {
    const { nodes } = this.#names;
    const mayLoseWrites = data.nodes?.some((node) => this.hasUnsynced[nodes.indexOf(node)]);
    if (!mayLoseWrites) return plainFaultText(kind, data, nodes);

    const label = data.name === undefined ? "" : `${data.name}: `;
    return label + describeFault(kind, data, nodes);
  }

  #onFaultEnd(event: TraceEvent): void {
    const { name: kind, fault } = event;
    const endData: FaultData = Object(event.data);
    const groups = this.#activeFaults.get(fault)?.data.groups;
    this.#activeFaults.delete(fault);

    if (endData.did === false) return;
    const hasReply = "answer" in endData;
    if (hasSilentEnd(kind) && !hasReply) return;

    const data = { ...endData, ...(groups && { groups }) };
    const text = withGroupNames(describeFaultEnd(kind, data), data, this.#names);
    const caveat = this.#isStillDegraded(kind, data.nodes ?? []) ? ", but that of another fault remains" : "";
    this.add(event, "fault", text + caveat, "end");
  }

  /** Whether another degradation of this kind is active on one of the nodes. */
  #isStillDegraded(kind: string, nodes: readonly string[]): boolean {
    if (!isDegradation(kind)) return false;
    const sameKind = [...this.#activeFaults.values()].filter((other) => other.kind === kind);
    return sameKind.some(({ data }) => data.nodes?.some((node) => nodes.includes(node)));
  }
}

/** The end of such a fault needs no item: what changed shows at the nodes, or stays. */
const hasSilentEnd = (kind: string): boolean => hasEffect(kind, "shutdown", "membership", "diskDamage");

/** Several faults of such a kind can act on one node at once. */
const isDegradation = (kind: string): boolean => ["slow", "flaky", "diskSlow"].includes(kind);

/** Replaces the text of an item that is already in the list. */
function rewrite(item: Moment, text: string): void {
  Object.assign(item, { text });
}
