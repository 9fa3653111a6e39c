/**
 * What the live page and its worker exchange. The page sends a `Command`, and the worker replies with a `LiveAnswer`,
 * which usually has a `Frame`: all that the page shows at one time. Times are virtual nanoseconds.
 *
 * - side: one of the clusters that are compared. Every side gets the same actions.
 * - slot: a node's position, which is the same on every side.
 * - group: the nodes that reach each other during a partition.
 * - story: the list of actions and notable events beside the clusters. A `Step` is one of its lines.
 */
import type { Argument } from "../../sim/protocol/client-side.ts";
import type { CarriedModule } from "../model/navigation/carried.ts";
import type { LiveState, Looks } from "./stateWire.ts";
import type { LiveExplanation, StepLine } from "../step/wire.ts";
import type { ActiveFault } from "../cluster/faults.ts";

export const MOST_SIDES = 3;
export const MOST_NODES = 15;
export const KEYS = ["k1", "k2", "k3"] as const;
/** How far one action moves a clock, and how long it delays a message. */
export const SKEW_NS = 10e9;
export const DELAY_NS = 100e6;

/** The keys of a scenario that describe one cluster. */
export interface Setup {
  readonly protocol: string;
  /** If set, this is a whole scenario. Its workload and faults run until this time, or until the user's first action. */
  readonly takeover?: number;
  readonly [key: string]: unknown;
}

/** The keys of a setup that do not depend on its protocol. A fair comparison has the same on every side. */
export const ENVIRONMENT = ["nodes", "seed", "network", "clocks", "disk", "cpu"];

/** The `nth` oldest message of its type that is in flight between two endpoints. */
export interface MessageRef {
  readonly from: string;
  readonly to: string;
  readonly message: string;
  readonly nth: number;
}

/**
 * A slot is a node's position in every cluster of the session, with the nodes that serve clients first. An action with
 * a `side` applies to that cluster only.
 */
export type Action =
  | { readonly type: "crash" | "restart" | "pause" | "resume" | "wipe" | "skew" | "twin"; readonly slot: number }
  | CallAction
  /** Both directions of one link. */
  | { readonly type: "cut" | "reconnect"; readonly slot: number; readonly peer: number }
  /** For a client that runs a program. */
  | { readonly type: "client"; readonly client: string; readonly fault: ProcessFault }
  /** Ends every fault. */
  | { readonly type: "heal" }
  /** The group of each slot. A single group heals the partition, and an empty list also the single links. */
  | { readonly type: "partition"; readonly groups: readonly number[] }
  | {
      readonly type: "fire";
      readonly side: number;
      readonly slot: number;
      readonly timer: string;
      readonly key: string;
    }
  | ({ readonly type: "drop" | "delay"; readonly side: number } & MessageRef);

export type ProcessFault = "crash" | "restart" | "pause" | "resume";

/** `value` and `index` are those of a step in a script. */
export interface CallAction {
  readonly type: "call";
  readonly slot: number;
  readonly f: string;
  readonly key: string;
  readonly value?: unknown;
  readonly index?: number;
  /** Default: the node's client, or else one that reaches the node. */
  readonly client?: string;
}

export type TimedAction = Action & { readonly at: number };

/** All that a link contains. */
export interface Recording {
  readonly setups: readonly Setup[];
  readonly actions: readonly TimedAction[];
  /** Default: once the clusters have started up. */
  readonly now?: number | undefined;
  readonly challenge?: string | undefined;
  /** Default: that of the last call. */
  readonly key?: string | undefined;
}

export interface TimerView {
  readonly name: string;
  readonly key: string;
  readonly leftNs: number;
  readonly lengthNs: number;
}

export interface NodeView {
  readonly name: string;
  readonly status: "up" | "down" | "paused";
  readonly role: string;
  /** -1 if the node shows none. */
  readonly term: number;
  readonly skewNs: number;
  /** The one to draw comes first. */
  readonly timers: readonly TimerView[];
  readonly operations: readonly string[];
  /** What it has of the selected key, such as `k1 = 2`. */
  readonly value: string;
  readonly isStale: boolean;
}

export interface MessageView extends MessageRef {
  readonly id: number;
  /** From 0 at the sender to 1 at the receiver. */
  readonly progress: number;
  readonly text: string;
  readonly canDrop: boolean;
  /** Whether it grants or denies a request, if the protocol declares that. */
  readonly grants: boolean | undefined;
}

/** What a client got. A checker has rejected `stale` and `wrong` results, and the protocol allows the first. */
export interface Outcome {
  readonly state: "pending" | "ok" | "failed" | "unknown" | "stale" | "wrong" | "skipped";
  readonly text: string;
  readonly why?: string | undefined;
}

export interface ClientView {
  readonly name: string;
  /** The node that it stays with in a partition; undefined if it reaches every node. */
  readonly slot: number | undefined;
  readonly latest: Outcome | undefined;
  /** Undefined unless it runs a program. */
  readonly status?: "up" | "down" | "paused" | undefined;
}

/**
 * Whether a protocol guarantees a consistency level. `weakened`: only with other options. `undeclared`: it has no
 * `promises`, the list of its guarantees.
 */
export type Guarantee = "given" | "weakened" | "none" | "undeclared";

export interface CheckView {
  /** Only of a consistency level. */
  readonly guarantee?: Guarantee;
  readonly label?: string;
  /** What the check requires, with a list of its parts. */
  readonly meaning?: string;
  readonly items?: readonly string[];
  /** It has failed, but the present state no longer shows that. */
  readonly isPast?: boolean;
  /** An acknowledged write is on no running node, and may still come back. */
  readonly isMissing?: boolean;
  /** The verdict is unknown only because no read has completed. */
  readonly needsRead?: boolean;
  /** As in a scenario's `expect`. */
  readonly name: string;
  readonly verdict: "pass" | "fail" | "unknown";
  readonly detail: string;
}

export interface SideView {
  readonly protocol: string;
  /** The settings that differ from the defaults. */
  readonly settings: string;
  /** The defaults of the protocol's main options. */
  readonly defaults: string;
  readonly hasClientProgram: boolean;
  /** Its protocol normally uses TCP, but this cluster has datagrams. */
  readonly lacksTcp: boolean;
  readonly termName: string;
  /** By slot. */
  readonly nodes: readonly NodeView[];
  readonly clients: readonly ClientView[];
  readonly messages: readonly MessageView[];
  /** The sentences of the latest events, oldest first. */
  readonly latest: readonly StepLine[];
  /** The directions between slots that are cut, other than by the frame's groups. */
  readonly cuts?: readonly (readonly [from: number, to: number])[];
  readonly faults?: readonly ActiveFault[];
  /** The median latencies between zones, each under one pair of their slots. */
  readonly latencies: readonly (readonly [from: number, to: number, ns: number])[];
  readonly checks: readonly CheckView[];
  /** The guarantees that only `run` checks, by their names in `expect`. */
  readonly unchecked: readonly string[];
  /** The names of the violated invariants. */
  readonly violated: readonly string[];
  /** Counts of operations. `ended` includes those that failed. */
  readonly tally: {
    readonly ended: number;
    readonly pending: number;
    readonly ok: number;
    readonly stale: number;
    /** The mean latency of the `ok` ones. */
    readonly meanNs: number;
  };
}

export interface Step {
  readonly at: number;
  /** `harm` is a bad outcome, such as a lost write, whether or not a guarantee forbids it. */
  readonly kind: "action" | "event" | "violation" | "harm";
  readonly text: string;
  readonly side?: number;
  /** For a call, its outcome on each side. */
  readonly outcomes?: readonly Outcome[];
}

/** What the menus of one cluster can offer. */
export interface Controls {
  /** By slot. */
  readonly nodes: readonly {
    readonly isPresent: boolean;
    readonly canTwin: boolean;
    /** The slots to which the user has cut its link. */
    readonly cutPeers: readonly number[];
    readonly arguments: { readonly [operation: string]: Argument };
  }[];
  /** The operations of each client. */
  readonly clients: { readonly [name: string]: readonly string[] };
  /** Whether a fault of the scenario is in progress that no other control ends, such as packet loss. */
  readonly hasOtherFault: boolean;
}

export interface Frame {
  readonly now: number;
  /** The latest time that the session has reached. */
  readonly end: number;
  readonly key: string;
  /** The group of each slot. */
  readonly groups: readonly number[];
  readonly sides: readonly SideView[];
  readonly steps: readonly Step[];
  /** The steps after `now`, in a rewound session. */
  readonly later: readonly Step[];
  readonly keys: readonly string[];
  readonly controls: readonly Controls[];
  /** When the scenario stops; undefined if the session did not start from one. */
  readonly takeover: number | undefined;
  /** With those after `now`, which a rewound session repeats. */
  readonly actions: readonly TimedAction[];
}

export interface Exported {
  readonly name: string;
  readonly source: string;
  /** Undefined if the scenario does not repeat the session. */
  readonly digest: string | undefined;
}

export type Command =
  | { readonly do: "open"; readonly recording: Recording; readonly modules: readonly CarriedModule[] }
  | { readonly do: "act"; readonly action: Action }
  | ({ readonly do: "explain"; readonly side: number } & ({ readonly message: number } | { readonly event: number }))
  | { readonly do: "advance"; readonly by: number }
  /** Changes nothing, and gets only `states`. */
  | { readonly do: "look" }
  | { readonly do: "seek"; readonly to: number }
  | { readonly do: "select"; readonly key: string }
  | { readonly do: "step" | "skip" | "export" };

export type LiveAsk = Command & { readonly type: "live" } & Looks;

export interface OptionView {
  readonly name: string;
  readonly summary: string;
  /** Its default. */
  readonly usual: string;
  readonly choices?: readonly string[] | undefined;
}

export interface SideOptions {
  /** The default number of nodes; undefined if the protocol has roles. */
  readonly size: number | undefined;
  /** The options that the protocol itself declares. */
  // oxlint-disable-next-line id-denylist -- The type is exported.
  readonly own: readonly OptionView[];
}

export interface LiveAnswer {
  readonly explanation?: LiveExplanation;
  readonly options?: readonly SideOptions[];
  readonly frame?: Frame;
  /** By side. */
  readonly states?: readonly LiveState[];
  readonly problem?: string;
  readonly notice?: string | undefined;
  readonly protocols?: readonly string[];
  readonly summaries?: { readonly [protocol: string]: string | undefined };
  /** By protocol: the number of nodes that it asks for in a new session. */
  readonly sizes?: { readonly [protocol: string]: number | undefined };
  readonly exported?: readonly Exported[];
  /** Set when a session opens, if one side is a preset, whose timeouts take seconds. */
  readonly hasPreset?: boolean;
}
