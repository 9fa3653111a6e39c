/** What a caller may observe or replace in a world. */
import type { MeterOf } from "./observe/busy-time.ts";
import type { TraceSink } from "../trace/event.ts";
import type { CopyTracker } from "./observe/copies.ts";
import type { SampleListener } from "./timing.ts";
import type { Supervisor } from "./node/supervisor.ts";
import type { Node } from "./node/node.ts";
import type { World } from "./world.ts";

export interface WorldOptions {
  readonly meterOf?: MeterOf | undefined;
  /** The observers of events. Without any, events are numbered but not built. */
  readonly sinks?: readonly TraceSink[];
  /** If false, the nodes' state is not inspected, and no invariant is evaluated. */
  readonly watches?: boolean;
  /** If false, the nodes' state is still recorded, but no invariant is evaluated. */
  readonly invariants?: boolean;
  /** If false, the invariants' reads are not recorded. That is faster, if nothing uses `watch.evidence`. */
  readonly recordsReads?: boolean;
  /**
   * If false, messages are neither frozen nor checked to be plain data. That is faster, and changes nothing for a
   * correct protocol, but one that mutates a sent message goes unnoticed.
   */
  readonly strict?: boolean;
  /** Receives each node's replicated state from the end of the workload on, or null for a node that is down. */
  readonly onReplicated?: (time: number, event: number, node: number, state: string | null) => void;
  /** Like `onReplicated`, for a protocol whose nodes each hold only some of the keys. */
  readonly onCopies?: (time: number, event: number, node: number, copies: CopyTracker | null) => void;
  /** The same two callbacks for each part whose convergence is checked separately. */
  readonly parts?: readonly (Pick<WorldOptions, "onReplicated" | "onCopies"> & { readonly part: string })[];
  /** When `onReplicated` and `onCopies` start to be called. Default: the end of the workload. */
  readonly replicatedFromNs?: number;
  /** Receives every random sample that `timing` can pin. */
  readonly onSample?: SampleListener | undefined;
  readonly tracer?: Supervisor["tracer"];
  readonly programs?: Supervisor["programs"];
  /** Lets a metric look at the nodes, after a handler. Returns the earliest time at which to call it again. */
  readonly onMeasure?: (world: World) => number;
  /** Called twice for each handler: before its effects are applied, and after. */
  readonly onHandler?: (node: Node, event: number, hasEffectsLeft: boolean) => void;
  /** Creates nodes that run outside the simulator. A world with such nodes cannot be copied. */
  readonly createNode?: ((world: World, index: number) => Node) | undefined;
}
