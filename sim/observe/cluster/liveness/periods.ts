/**
 * Divides a run into *periods*, in each of which the cluster's state (cluster-state.ts) is constant for one guarantee.
 * A fault that leaves the state as it was, such as 1 ms of delay, starts no period.
 *
 * The state is read after each fault. What changes by itself, such as a backlog or the voters, is sampled when an
 * operation starts or ends.
 */
import type { Change } from "../../../check/progress.ts";
import { hasEffect } from "../../../faults/kinds.ts";
import type { LiveMembers } from "../../../protocol.ts";
import type { Run } from "../../../run/run.ts";
import type { Applicability } from "../../../scenario/outcome/expectations.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { World } from "../../../world/world.ts";
import { clusterStateOf, degraded, servedClients, type ClusterState } from "./cluster-state.ts";
import { isOverloaded, isThrottled, linkFlaw } from "./soundness.ts";

/** The state shows all that these faults do. Any other starts a period when it begins and when it ends. */
const MEASURED: ReadonlySet<string> = new Set([
  ...["partition", "isolate", "block", "bridge", "ring", "slow", "flaky", "duplicate", "corrupt", "burst", "throttle"],
  ...["crash", "restart", "pause", "slowCpu", "skew", "join", "leave", "heal"],
  ...["diskSlow", "diskStall", "diskFull", "diskError"],
]);
/** These go on changing links or disks without an event, so nothing is guaranteed while one is active. */
const UNMEASURED: ReadonlySet<string> = new Set(["swizzle", "lostWrite", "misdirected"]);
/** Reading the state takes time for each node, so a larger cluster is sampled less often. */
const NODES_PER_SAMPLE = 10;

export interface Period extends ClusterState {
  readonly sinceNs: number;
  /** The clients that the guarantee covers. Empty unless it is `progress`. */
  readonly clients: ReadonlySet<number>;
  /** A command or a damaged disk may have taken data or a member away, which the state would not show. */
  readonly mayHideLoss: boolean;
  /**
   * Whether a violation is a failure although the period is not the last. After a hidden loss, or while clocks
   * disagree, a correct protocol may be waiting for the next change.
   */
  readonly isBinding: boolean;
}

export class Periods {
  /** Called when a period starts, with the change that starts it. `untilNs` is the end of the earlier one. */
  onNext: ((next: Period, untilNs: number, change: Change) => void) | undefined;
  readonly #run: Run;
  readonly guarantee: LiveMembers["guarantee"];
  /** The longest sound delay. */
  readonly limitNs: number;
  /** Undefined until the first `review`. */
  current: Period | undefined;
  /** Equal for equal states. Undefined after a change that the state does not show. */
  #signature: string | undefined;
  #readNs = 0;
  #sampledNs = 0;
  /** The changes since the state was read. */
  #changes: Change[] = [];
  #hadCommand = false;
  #hadDamage = false;
  /** The directions between nodes that have carried a message since the last fault, and the flawed ones by number. */
  readonly #usedLinks = new Set<number>();
  readonly #flawedLinks = new Map<number, readonly [from: number, to: number]>();

  constructor(run: Run, guarantee: LiveMembers["guarantee"], limitNs: number) {
    this.#run = run;
    this.guarantee = guarantee;
    this.limitNs = limitNs;
  }

  onFault(event: TraceEvent): void {
    const { did, command } = Object(event.data);
    if (did === false) return;
    this.onChange(event);
    this.#usedLinks.clear();
    if (!MEASURED.has(event.name) || command !== undefined) this.#signature = undefined;
    this.#hadCommand ||= command !== undefined;

    const { config, schedules } = this.#run.world;
    const losesDisk = config.faults[schedules.positions[event.fault] ?? -1]?.params["lose"] === "disk";
    this.#hadDamage ||= losesDisk || hasEffect(event.name, "diskDamage", "byzantine");
  }

  onChange({ time, kind }: Change): void {
    this.#changes.push({ time, kind });
  }

  onSend(from: number, to: number): void {
    const { world } = this.#run;
    const size = world.nodes.length;
    const direction = from * size + to;
    // A throttle becomes a flaw without an event, when its node's traffic first exceeds it.
    const isNewlyThrottled = (node: number) => this.#isInCore(node) && isThrottled(world, node, this.limitNs);
    if (world.post.cards !== undefined && [from, to].some(isNewlyThrottled)) this.#onFlaw();
    if (from >= size || to >= size || from === to || this.#usedLinks.has(direction)) return;

    this.#usedLinks.add(direction);
    if (this.#flawedLinks.has(direction) || linkFlaw(world, from, to, this.limitNs) === undefined) return;
    this.#flawedLinks.set(direction, [from, to]);

    // A link to a node outside the core changes nothing.
    if (this.#isInCore(from) && this.#isInCore(to)) this.#onFlaw();
  }

  #isInCore(node: number): boolean {
    return this.current?.core.has(node) === true;
  }

  /** Idle clients cause no sample, so the fault could end unseen, and its whole length would count against the protocol. */
  #onFlaw(): void {
    this.onChange(this.#now);
    if (this.current!.applicability.type === "applies") this.review();
  }

  /** Reviews the state if it may have changed. */
  sample(): void {
    const { world } = this.#run;
    const period = this.current!;
    if (this.#changes.length > 0) return this.review();
    if (world.now - this.#sampledNs < this.limitNs) return;
    this.#sampledNs = world.now;

    const isSettled = period.applicability.type === "applies" && period.isComplete && !period.mayHideLoss;
    const isDue = !isSettled && world.now - this.#readNs >= (this.limitNs * world.nodes.length) / NODES_PER_SAMPLE;
    if (isDue || (isSettled && world.nodes.some(({ index }) => isOverloaded(world, index, this.limitNs)))) {
      this.review();
    }
  }

  /** Reads the state, and starts a period if it has changed. */
  review(): void {
    const { world } = this.#run;
    for (const [direction, [from, to]] of this.#flawedLinks) {
      if (linkFlaw(world, from, to, this.limitNs) === undefined) this.#flawedLinks.delete(direction);
    }

    const ended = this.current;
    const [first = this.#now] = this.#changes;
    const last = this.#changes.at(-1) ?? first;
    const period = this.#periodOf(world, last.time);
    const signature = this.#signatureOf(period);
    const hasChanged = signature !== this.#signature;

    this.#signature = signature;
    this.#changes = [];
    this.#readNs = world.now;
    // The reason can change within a period, as when a node with a bad link crashes.
    if (!hasChanged) return void Object.assign(ended!, { applicability: period.applicability });
    this.current = period;
    this.onNext?.(period, first.time, last);
  }

  get #now(): Change {
    return { time: this.#run.world.now, kind: "observed" };
  }

  #periodOf(world: World, sinceNs: number): Period {
    const { limitNs, guarantee } = this;
    const flawedLinks = [...this.#flawedLinks.values()];
    const state = clusterStateOf(world, { guarantee, limitNs, flawedLinks, hadCommand: this.#hadCommand });

    const mayHideLoss = this.#hadCommand || this.#hadDamage;
    const clients = guarantee === "progress" ? servedClients(world, state, limitNs) : new Set<number>();
    const applicability = this.#withUnmeasured(state, mayHideLoss, guarantee === "progress" && clients.size === 0);
    const offsets = [...state.core].map((node) => clockOffsetNs(world, node));
    const doClocksAgree = offsets.every((offsetNs) => Math.abs(offsetNs - offsets[0]!) <= limitNs);
    const isBinding = applicability.type === "applies" && !mayHideLoss && doClocksAgree;
    // After a leading spread, V8 would give every period a hidden class of its own.
    return { sinceNs, clients, mayHideLoss, isBinding, ...state, applicability };
  }

  #withUnmeasured(
    { applicability, isComplete }: ClusterState,
    mayHideLoss: boolean,
    lacksClients: boolean,
  ): Applicability {
    if (applicability.type === "excused") return applicability;
    if (lacksClients) return degraded("no client had sound links to the cluster");

    const active = this.#run.faults.lasting.find((kind) => UNMEASURED.has(kind));
    if (active !== undefined) return degraded(`a fault is active: ${active}`);
    if (!mayHideLoss || isComplete) return applicability;
    return { type: "excused", kind: "tolerance", because: "a member is missing after a command or a damaged disk" };
  }

  /** A restart or a jump of the clock changes the state, although the core has the same nodes afterwards. */
  #signatureOf({ applicability, core, clients, isBinding }: Period): string {
    const { world } = this.#run;
    const nodes = [...core].map((node) => {
      const offset = Math.round(clockOffsetNs(world, node) / this.limitNs);
      return `${node}:${world.simulated(node).incarnation}:${offset}`;
    });
    // The final readers start late, and `progress` does not cover them.
    const firstReader = world.nodes.length + world.config.workload.clients;
    const workloadClients = [...clients].filter((client) => client < firstReader);
    return [applicability.type, isBinding, nodes, workloadClients, world.present].join(";");
  }
}

function clockOffsetNs(world: World, node: number): number {
  const { clockNow, steadyNow } = world.simulated(node);
  return clockNow - steadyNow;
}
