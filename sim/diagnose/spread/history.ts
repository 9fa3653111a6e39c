/**
 * Repeats a run, and keeps what each replica held of every write. A trace has less, because hooks need the state.
 *
 * After each handler it reads the node twice. Its copies go to a `CopyRecord`, as in the run itself, which reports
 * `frontiers`. The changed keys of its `replicated` become `states`, which have the values.
 */
import { SortedMap } from "../../data/sorted-map.ts";
import { CausalTrace } from "../../explain/causes/trace.ts";
import { withoutConsole } from "../../platform/console.ts";
import { withoutMachine } from "../../platform/guard.ts";
import type { Copies, VersionVector } from "../../protocol/observation/copies.ts";
import { CopyRecord, type CopyFindings } from "../../record/copies/record.ts";
import type { Frontier } from "../../record/copies/store.ts";
import type { Write } from "../../record/copies/writes.ts";
import { FaultSpans } from "../../record/faults.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { SimulatedNode } from "../../world/node/simulated-node.ts";
import { CopyTracker, type Keeper } from "../../world/observe/copies.ts";
import { World } from "../../world/world.ts";
import { protocolRunning } from "../../observe/checks/rules/protocol-judge.ts";
import { plain } from "../calls/changes.ts";
import { isWrite } from "../../observe/replicas/copies.ts";
import { runningOf } from "../../observe/judge.ts";

/** A longer run is not repeated. */
const MOST_EVENTS = 100_000;

/** One key of a node's `replicated`, after a handler that changed it. */
export interface KeyState {
  readonly node: number;
  readonly event: number;
  readonly timeNs: number;
  /** Plain data, or undefined if the key is gone. */
  readonly entry: unknown;
  /** NaN unless the protocol declares a numeric version. */
  readonly version: number;
  /** Equal for equal entries. */
  readonly digest: string | undefined;
  /** The write whose message the node was handling. */
  readonly cause: Write | undefined;
}

/** A node's `drawn.replicas.hints`, after a handler that changed them. */
export interface HintState {
  readonly timeNs: number;
  readonly hints: SortedMap<string, unknown>;
}

function append<Item>(lists: Map<string, Item[]>, key: string, item: Item): void {
  if (!lists.has(key)) lists.set(key, []);
  lists.get(key)!.push(item);
}

const itemOf = (items: unknown, key: string): unknown =>
  items instanceof SortedMap ? items.get(key) : Object(items)[key];

/** `replicated` may leave out the version that the drawn field has. */
function versionOf(node: SimulatedNode, key: string, entry: unknown): number {
  const { field, version: name } = node.acting!.protocol.drawn?.replicas ?? {};
  if (typeof name !== "string") return NaN;

  const drawnEntry = (): unknown => (typeof field === "string" ? itemOf(node.show()?.[field], key) : undefined);
  const version: unknown = Object(entry)[name] ?? Object(drawnEntry())[name];
  return typeof version === "number" ? version : NaN;
}

export class WriteHistory implements TraceSink {
  readonly takesAnnotations = false;
  readonly scenario: Scenario;
  readonly trace: CausalTrace;
  readonly record: CopyRecord;
  readonly faults = new FaultSpans();
  /** Undefined if the protocol has no copies that can be used. */
  findings: CopyFindings | undefined;
  /** By key, or for a node's version vector by its place. */
  readonly frontiers = new Map<string, Frontier[]>();
  /** By key. */
  readonly states = new Map<string, KeyState[]>();
  /** By node. */
  readonly hints: HintState[][];
  /** By their ids: the invocations, and the messages between nodes. */
  readonly invocations = new Map<number, TraceEvent>();
  readonly sends = new Map<number, TraceEvent>();
  /** By write: how far the clock of the node that last received its request was ahead. */
  readonly skews = new Map<Write, number>();
  readonly #world: World | undefined;
  readonly #keepers: (Keeper | undefined)[] = [];
  readonly #trackers: CopyTracker[];
  readonly #vectors: VersionVector[] = [];
  #hasCopies = true;
  #hasKeys = true;

  /** Undefined if the protocol shows no replicated state, or if the run is long or has guests. */
  static of(scenario: Scenario, events: number): WriteHistory | undefined {
    const { protocol } = scenario;
    const hasGuests = isAsyncNode(protocol) || runningOf(protocol) !== protocolRunning;
    if (events > MOST_EVENTS || protocol.replicated === undefined || hasGuests) return undefined;
    const history = withoutConsole(() => withoutMachine(() => new WriteHistory(scenario, events)));
    return history.#world!.nodes.some(({ isByzantine }) => isByzantine) ? undefined : history;
  }

  private constructor(scenario: Scenario, events: number) {
    const { world: config, protocol, luck = [] } = scenario;
    const { nodes } = config;
    this.scenario = scenario;
    this.trace = new CausalTrace({ nodes, clients: [] });
    this.hints = nodes.map(() => []);
    this.#trackers = nodes.map(
      (_, node) =>
        new CopyTracker(
          () => this.#keepers[node],
          () => {},
        ),
    );
    this.record = new CopyRecord({
      nodes: nodes.length,
      isWrite,
      nameOf: (endpoint) => this.#world!.nameOf(endpoint),
      skewOf: (endpoint) => this.#skewOf(endpoint),
      isReplicaOf: (node, key) => this.isReplicaOf(node, key),
      onFrontier: (scope, frontier) => append(this.frontiers, scope, frontier),
    });
    const world = (this.#world = new World(config, protocol, {
      sinks: [this.trace, this.record, this.faults, this],
      invariants: false,
      onHandler: (node, event, hasEffectsLeft) => hasEffectsLeft && this.#read(node as SimulatedNode, event),
    }));

    const reseeds = [...luck];
    // The last event of a run is its end, which no step makes.
    while (world.events < events - 1 && world.nextEventAt <= world.endNs) {
      while (reseeds.length > 0 && reseeds[0]!.fromNs < world.nextEventAt) world.streams.renew(reseeds.shift()!.seed);
      world.step();
    }

    const findings = this.#hasCopies ? this.#endRecord() : undefined;
    this.findings = findings?.hasOtherOrder ? undefined : findings;
    if (!this.#hasKeys) this.states.clear();
  }

  #endRecord(): CopyFindings | undefined {
    try {
      return this.record.end();
    } catch {
      return undefined; // The run has a remark about the hook.
    }
  }

  #skewOf(endpoint: number): number {
    const world = this.#world;
    return world === undefined ? 0 : (world.processOf(endpoint)?.clockNow ?? world.now) - world.now;
  }

  event(event: TraceEvent): void {
    const { id, kind, node, peer } = event;
    if (kind === "invoke") this.invocations.set(id, { ...event });
    if (kind !== "send") return;

    const isBetweenNodes = !this.trace.isClient(node) && !this.trace.isClient(peer);
    if (isBetweenNodes) this.sends.set(id, { ...event });
  }

  /** Unlike the trace, this knows the names of clients. */
  nameOf(endpoint: number): string {
    return this.#world!.nameOf(endpoint);
  }

  /** In order of invocation. */
  get writes(): Write[] {
    return [...this.record.writes.all.values()];
  }

  /** At the end of the run, or when the node last ran. */
  isReplicaOf(node: number, key: string): boolean {
    const keeper = this.#keepers[node];
    if (keeper === undefined || !this.#world!.nodes[node]!.isThere) return false;
    try {
      return keeper.replicated() !== undefined && keeper.protocol.holds?.(keeper.state, key) !== false;
    } catch {
      return false; // The run has reported that as a violation.
    }
  }

  /** A hook that throws, or returns another shape than we can follow, is not read again. */
  #read(node: SimulatedNode, event: number): void {
    const { acting, index } = node;
    const input = this.trace.at(event);
    if (acting === undefined || input === undefined || this.trace.isClient(index)) return;
    this.#keepers[index] = acting;

    const cause = input.kind === "deliver" ? this.record.writes.all.get(input.operation) : undefined;
    const isRequest = cause?.client === input.peer;
    if (cause !== undefined && isRequest) this.skews.set(cause, this.#skewOf(index));
    try {
      if (this.#hasCopies) this.record.read(index, event, this.#copiesOf(node, isRequest));
    } catch {
      this.#hasCopies = false;
    }
    try {
      if (this.#hasKeys) this.#readKeys(node, { node: index, event, timeNs: input.time, cause });
    } catch {
      this.#hasKeys = false;
    }
  }

  /** Without `copies`, a version vector that the protocol declares for the replay serves as well. */
  #copiesOf(node: SimulatedNode, isRequest: boolean): Copies {
    const { protocol, state } = node.acting!;
    if (protocol.copies !== undefined) return protocol.copies(state, node.storage.buffer.files);
    const field = protocol.drawn?.replicas?.seen;
    if (field === undefined) return {};

    // If a request raises exactly one count, that is the dot of its update.
    const seen = plain(node.show()?.[field] ?? {}) as VersionVector;
    const before = this.#vectors[node.index] ?? {};
    const [grown, other] = Object.entries(seen).filter(([replica, nth]) => nth > (before[replica] ?? 0));
    this.#vectors[node.index] = seen;
    return { updates: { seen, made: isRequest && grown && !other ? { replica: grown[0], nth: grown[1] } : null } };
  }

  #readKeys(node: SimulatedNode, at: Omit<KeyState, "entry" | "version" | "digest">): void {
    const acting = node.acting!;
    const held = acting.replicated();
    if (held === undefined) return;
    for (const [key, digest] of this.#trackers[at.node]!.look(held).changes) {
      const entry = itemOf(held, key);
      append(this.states, key, { ...at, digest, entry: plain(entry), version: versionOf(node, key, entry) });
    }

    const field = acting.protocol.drawn?.replicas?.hints;
    const hints = field === undefined ? undefined : node.show()?.[field];
    const hintStates = this.hints[at.node]!;
    // Only an immutable map can be kept without a copy.
    if (hints instanceof SortedMap && hints !== hintStates.at(-1)?.hints) {
      hintStates.push({ timeNs: at.timeNs, hints });
    }
  }
}
