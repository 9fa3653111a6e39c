/** Which machines of a run of services talked to which, and when. */
import { seconds } from "../../kernel/time.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { DeploymentOptions } from "../../scenario/services/config.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { outsiders } from "../../world/endpoints.ts";
import { Waits } from "./waits.ts";

export interface Link {
  readonly from: string;
  readonly to: string;
  /** When `from` first opened a connection; Infinity if it only answered. */
  openedNs: number;
  /** When it last sent data or tried to connect. */
  lastNs: number;
  /** When `to` last accepted a connection. */
  acceptedNs?: number;
  /** When it refused one, since it last accepted one. */
  refusalsNs: number[];
  /** Set once it has accepted one: when it had refused those before. */
  startupRefusalsNs?: readonly number[];
}

export interface Segment {
  readonly from: string;
  readonly to: string;
  readonly atNs: number;
}

/** A kernel sends these, even for a program that is stuck. */
const WITHOUT_DATA = new Set(["SYN-ACK", "ACK", "FIN", "RST"]);

export class Traffic {
  /** The segments with data from the earliest start of `check` on. */
  readonly late: Segment[] = [];
  /** The machines that have accepted a connection. */
  readonly listeners = new Set<string>();
  readonly waits: Waits;
  readonly names: readonly string[];
  readonly #links = new Map<number, Link>();
  readonly #lateFromNs: number;

  constructor({ world, deployment }: Scenario) {
    this.names = [...world.nodes, ...outsiders(world)];
    const { clients, operations } = world.workload;
    const writes = operations.some(({ f, weight }) => f === "write" && weight > 0);
    this.waits = new Waits(this.names, world.nodes.length, clients, writes && deployment?.requests !== undefined);
    this.#lateFromNs = (world.options as unknown as DeploymentOptions).checkFromNs;
  }

  event(event: TraceEvent): void {
    const { kind, name, node, peer, time } = event;
    if (kind !== "send") return this.waits.onCall(event);
    this.waits.onSend(event);
    if (name === "SYN-ACK") this.listeners.add(this.names[node] as string);
    if (WITHOUT_DATA.has(name)) return this.#onControl(event);
    const key = node * this.names.length + peer;
    let link = this.#links.get(key);
    if (link === undefined) {
      const [from, to] = [this.names[node] as string, this.names[peer] as string];
      link = { from, to, openedNs: Infinity, lastNs: time, refusalsNs: [] };
      this.#links.set(key, link);
    }
    link.lastNs = time;
    if (name === "SYN") link.openedNs = Math.min(link.openedNs, time);
    else if (time >= this.#lateFromNs) this.late.push({ from: link.from, to: link.to, atNs: time });
  }

  #onControl({ name, node, peer, time }: TraceEvent): void {
    const link = this.#links.get(peer * this.names.length + node);
    if (link === undefined || link.openedNs === Infinity) return;
    if (name === "SYN-ACK") link.startupRefusalsNs ??= link.refusalsNs;
    if (name === "SYN-ACK") [link.acceptedNs, link.refusalsNs] = [time, []];
    if (name === "RST") link.refusalsNs.push(time);
  }

  /** Whether a machine that was not listening yet, and did later, refused this node in the second before `atNs`. */
  wasTooEarly(node: string, atNs: number): boolean {
    const isRecent = (refusedNs: number): boolean => refusedNs <= atNs && atNs - refusedNs <= seconds(1);
    return this.links.some(({ from, startupRefusalsNs = [] }) => from === node && startupRefusalsNs.some(isRecent));
  }

  /** The machine that refused or reset a connection of a process in the last second before its exit. */
  refuserBefore({ node, atNs }: { readonly node: string; readonly atNs: number }): string | undefined {
    const isRecent = (ns: number): boolean => ns <= atNs && atNs - ns < seconds(1);
    return this.links.find(({ from, refusalsNs }) => from === node && refusalsNs.some(isRecent))?.to;
  }

  /** Whether it connected to others, and nothing tried to connect to it. */
  isOnlyClient(name: string): boolean {
    const { links } = this;
    const hasConnected = links.some(({ from, acceptedNs }) => from === name && acceptedNs !== undefined);
    return hasConnected && !links.some(({ to, openedNs }) => to === name && openedNs !== Infinity);
  }

  get links(): readonly Readonly<Link>[] {
    return [...this.#links.values()];
  }

  /** Whether it neither sent anything nor was sent anything. */
  isSilent(name: string): boolean {
    return !this.links.some(({ from, to }) => from === name || to === name);
  }
}
