/** The short form of an invariant: a predicate on a node's state. */
import { Log } from "../data/log.ts";
import type { NodeId } from "../protocol.ts";
import type { Breach, Invariant, View } from "./invariant.ts";

/** What a predicate can compare a node's state with. */
export interface InvariantContext<Shown> {
  /** The node that has just changed or booted. */
  readonly node: NodeId;
  /** Its previous state, even if it has crashed since. At its first boot, its present state. */
  readonly before: Shown;
  /** Whether it has restarted since `before`, and so has lost what was not on disk. */
  readonly restarted: boolean;
  /** The state of every node that has booted, including this one. A node that is down has its last state. */
  readonly all: readonly Shown[];
  /** The same without the nodes that are down. */
  readonly up: readonly Shown[];
}

interface Memory {
  readonly boots: Map<NodeId, number>;
  isViolated: boolean;
}

type Predicate<Shown> = (state: Shown, context: InvariantContext<Shown>) => boolean;

/**
 * An invariant that is checked whenever a node's state changes. A violation lists the fields that the predicate read.
 *
 *     defineInvariant<RaftShown>("applies only committed entries", (node) => node.lastApplied <= node.commitIndex);
 */
export function defineInvariant<Shown extends object = any>(name: string, holds: Predicate<Shown>): Invariant<Shown> {
  if (typeof name !== "string" || typeof holds !== "function")
    throw new TypeError('defineInvariant takes a name and a predicate: defineInvariant("name", (node) => …)');
  return {
    name,
    summary: "",
    begin: (): Memory => ({ boots: new Map(), isViolated: false }),
    memoryKey: (memory) => memory,
    onChange(memory: Memory, node, view) {
      const { boots, isViolated } = memory;
      if (isViolated) return undefined; // Two leaders would be reported again at each follower's next change.
      const boot = view.incarnation(node);
      const restarted = (boots.get(node) ?? boot) !== boot;
      boots.set(node, boot);
      const evaluate = (seen: View<Shown>): unknown => holds(seen.shown(node)!, new Context(node, restarted, seen));
      memory.isViolated = true; // Also if it throws.
      const result = evaluate(view);
      memory.isViolated = result !== true;
      if (result === true) return undefined;
      if (result === false) return describeReads(node, restarted, view, evaluate);
      return { message: `its predicate returned ${valueText(result)}, and must return true or false`, nodes: [node] };
    },
  };
}

/** The other nodes are read on demand: the explorer is much faster for an invariant that does not need them. */
class Context<Shown> implements InvariantContext<Shown> {
  readonly node: NodeId;
  readonly restarted: boolean;
  readonly #view: View<Shown>;

  constructor(node: NodeId, restarted: boolean, view: View<Shown>) {
    this.node = node;
    this.restarted = restarted;
    this.#view = view;
  }

  get before(): Shown {
    return this.#view.before(this.node) ?? this.#view.shown(this.node)!;
  }

  get all(): Shown[] {
    return this.#statesOf(this.#view.nodes);
  }

  get up(): Shown[] {
    return this.#statesOf(this.#view.nodes.filter((node) => this.#view.isUp(node)));
  }

  #statesOf(nodes: readonly NodeId[]): Shown[] {
    return nodes.map((node) => this.#view.shown(node)).filter((state) => state !== undefined);
  }
}

const MAX_NODES = 7;
const MAX_VALUE_LENGTH = 80;

/** Evaluates the predicate again, and lists what it reads: "n2 restarted and has commitIndex 0 (was 4)". */
function describeReads<Shown extends object>(
  changed: NodeId,
  restarted: boolean,
  view: View<Shown>,
  evaluate: (view: View<Shown>) => unknown,
): Breach {
  const reads = new Map([[changed, new Set<string>()]]);
  evaluate(reportingReads(view, (node, field) => reads.set(node, (reads.get(node) ?? new Set<string>()).add(field))));
  const clauses = [...reads].slice(0, MAX_NODES).map(([node, fields]) => {
    const now = view.shown(node)!;
    const values = [...fields].map((field) => {
      const [is, was] = [now, view.before(node) ?? now].map((state) => valueText(Reflect.get(state, field)));
      return `${field} ${is}${is === was ? "" : ` (was ${was})`}`;
    });
    if (values.length === 0) return `${node} ${restarted ? "restarted" : "changed"}`;
    return `${node} ${node === changed && restarted ? "restarted and " : ""}has ${values.join(", ")}`;
  });
  const more = reads.size > MAX_NODES ? `; and ${reads.size - MAX_NODES} more` : "";
  return { message: clauses.join("; ") + more, nodes: [changed] };
}

function valueText(value: unknown): string {
  if (value instanceof Log) return `of length ${value.length}`;
  const text = typeof value === "object" || typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}

/** The same view, which reports each field of a state that is read. A state keeps one identity while it is current. */
export function reportingReads<Shown extends object>(
  view: View<Shown>,
  onRead: (node: NodeId, field: string, isPresent: boolean) => void,
): View<Shown> {
  const latest = new Map<NodeId, { readonly state: Shown; readonly proxy: Shown }[]>();
  const watched = (node: NodeId, state: Shown | undefined): Shown | undefined => {
    if (state === undefined) return undefined;
    const recent = latest.get(node) ?? [];
    const known = recent.find((one) => one.state === state);
    if (known !== undefined) return known.proxy;
    const get = (_: Shown, field: string | symbol): unknown => {
      if (typeof field === "string" && field !== "toJSON") onRead(node, field, field in state);
      return Reflect.get(state, field);
    };
    const proxy = new Proxy(state, { get });
    latest.set(node, [{ state, proxy }, ...recent.slice(0, 2)]);
    return proxy;
  };
  return {
    ...view,
    shown: (node) => watched(node, view.shown(node)),
    before: (node) => watched(node, view.before(node)),
  };
}
