import type { Stream } from "../../kernel/stream.ts";
import type { Shape } from "../../protocol.ts";
import type { SelectorWorld } from "./select.ts";
import type { World } from "../world.ts";
import type { Struck } from "./struck.ts";

export type FaultWorld = SelectorWorld & Pick<World, "healed" | "noteLingering"> &
  Pick<World, "cancel" | "pendingEvents" | "cause" | "clogs" | "config" | "countPresent" | "isClient" | "isUp" | "nameOf" | "network" | "node" | "nodeNamed" | "nodes" | "now" | "operator" | "post" | "protocol" | "scheduleAt" | "schedules" | "simulated" | "streams" | "supervisor" | "unclog" | "watch">;

/** The parameters of a fault as the scenario gave them: the kind's own value, and the keys beside it. */
export interface FaultParams {
  readonly value: any;
  readonly [beside: string]: any;
}

/** One occurrence of a fault, from its beginning to its end. All undoing goes by its id, so it holds no closures. */
export interface ActiveFault {
  /** Its number in the run, from 0: every occurrence of a series has one of its own. */
  readonly id: number;
  readonly kind: string;
  readonly params: FaultParams;
  /** Draws for this fault alone; named for the fault's text, so that adding or removing others leaves it as it was. */
  readonly stream: Stream;
  /** Where further streams of it are rooted, one a link. */
  readonly streamName: string;
  /** Nanoseconds from its beginning to its end; -1 where it does not end by itself. */
  readonly lasts: number;
}

export type { Struck };

/** A kind of fault: one file each, found in the registry by its kind. */
export interface FaultDefinition {
  readonly kind: string;
  /** What it models, in a sentence. */
  readonly summary: string;
  /** The incident or paper that it comes from. */
  readonly source: string;
  /** What may stand under the kind's key, as `{ value }`. */
  readonly params: Shape;
  /** What may stand beside the kind's key. */
  readonly beside?: { readonly [name: string]: Shape };
  /** What must stand there. */
  readonly required?: readonly string[];
  /** Its selectors may name clients. Others strike nodes alone. */
  readonly strikesClients?: boolean;
  /** Its selectors may name clients that are programs: it does to them what it does to nodes. */
  readonly strikesPrograms?: boolean;
  /** It takes effect in an instant: `for` makes no sense. What it changes may last; with `endsAtOnce` it is over, too. */
  readonly instant?: boolean;
  /** Without `for` it ends when it has begun. Others last to the end of the run then, or until a `heal`. */
  readonly endsAtOnce?: boolean;
  /** It ends when somebody answers it, and by no `heal`. */
  readonly isAnswered?: boolean;
  /** It only lies in wait when it begins, and strikes each node later: its `for` counts from then. */
  readonly liesInWait?: (params: FaultParams) => boolean;
  /** Chooses whom it strikes; draws, and changes nothing. */
  choose(world: FaultWorld, fault: ActiveFault): Struck;
  begin(world: FaultWorld, fault: ActiveFault, struck: Struck): void;
  /** What happens between the two, where it schedules `faultStep`s; not called any more once it has ended. */
  step?(world: FaultWorld, fault: ActiveFault, struck: Struck, step: number): void;
  /** Undoes what this occurrence did, and nothing else. */
  end(world: FaultWorld, fault: ActiveFault, struck: Struck): void;
}

export const NOBODY: Struck = { nodes: [], did: false };
