/** What a protocol can declare for `splitbrain explore`. All of it is optional. */

/** How often each kind of step may occur in one schedule. */
export interface Bounds {
  /** Operations that clients invoke. */
  readonly operations: number;
  /** Timers that fire. */
  readonly timeouts: number;
  /** Crashes of nodes, each followed by a restart. */
  readonly crashes: number;
  /** Messages that are lost. */
  readonly drops: number;
  /** Messages that are delivered once more. */
  readonly duplicates: number;
  /** Requests that clients send again. */
  readonly retries: number;
}

export interface Explorable<State = any, Options = any, Message = any> {
  /**
   * The default bounds, or several to search in turn. Without them, `explore` raises each bound for as long as the search
   * stays small.
   */
  readonly bounds?: Partial<Bounds> | readonly Partial<Bounds>[];
  /** Boolean or choice options that every search and its counterexample use, such as one that turns off random IDs. */
  readonly options?: { readonly [option: string]: boolean | string };
  /** The arguments to try for each operation that takes one, instead of a new number each time. */
  readonly values?: readonly (number | string)[];
  /** The invariant by which nodes with the same updates have the same value. It stands in for `converged`. */
  readonly convergence?: string;
  /** The `onReply` invariants miss nothing if no reply is delayed by a slow sync. Searches without crashes then skip those. */
  readonly earlyReplies?: boolean;
  /**
   * Nodes with the same role are interchangeable, in the handlers and in the invariants. This is false if the code
   * singles out `ctx.nodes[0]`, compares names with `<`, keeps a node's position in the state, parses names or builds
   * strings from them, or depends on the order of a record whose keys are nodes.
   */
  readonly symmetric?: boolean;
  /** Clients are interchangeable. This is false if the code compares their names with `<`, as a tie-break does. */
  readonly symmetricClients?: boolean;
  /**
   * The part of a node's state that affects its future behaviour. States with equal keys count as one, so a key that
   * omits too much hides schedules. Use a `Set` for a list whose order does not matter.
   */
  stateKey?(state: State, options: Options): { readonly [field: string]: unknown };
  /**
   * Whether a message in flight can no longer have any effect, whatever happens later, crashes included. It is then
   * removed. `sender` and `receiver` are the current states of the two nodes or client programs.
   */
  isObsolete?(this: void, message: Message, sender: any, receiver: any): boolean;
  /** For `--stuck`: what some fault-free continuation of every state must reach. Default: no operation is open. */
  goal?(this: void, view: GoalView): boolean;
}

export interface GoalView<Shown = any> {
  readonly nodes: readonly string[];
  /** How many operations are in progress. */
  readonly openOperations: number;
  isUp(this: void, node: string): boolean;
  /** What invariants see of the node. Undefined while it is down. */
  shown(this: void, node: string): Shown | undefined;
}

/** JavaScript modules are not type-checked. */
export function isExplorable(value: unknown): boolean {
  const types: { readonly [key: string]: string } = {
    bounds: "object",
    options: "object",
    values: "object",
    convergence: "string",
    earlyReplies: "boolean",
    symmetric: "boolean",
    symmetricClients: "boolean",
    stateKey: "function",
    isObsolete: "function",
    goal: "function",
  };
  if (typeof value !== "object" || value === null) return false;
  return Object.entries(value).every(([key, item]) => item !== null && typeof item === types[key]);
}
