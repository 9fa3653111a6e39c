/** How a protocol states its guarantees, in `promises` and `promisesWith`. Every command checks the same ones. */
import type { Value } from "../protocol.ts";
import type { Distribution } from "./sample.ts";
import type { SwarmFeature } from "./swarm.ts";

/** By their names in a scenario's `expect`. `false` and `undefined` guarantee nothing. */
export type Guarantees<Options = any> = { readonly [name: string]: Guarantee<Options> | Value | undefined };

/** The long form of a guarantee. */
export interface Guarantee<Options = any> {
  /**
   * The deadline of `progress` or `converged`. A text such as `"3s"` is for the default options, and grows with their
   * delays. A number of nanoseconds is used as it is.
   */
  readonly within?: string | number;
  /**
   * For a liveness guarantee: the longest delay of a link, disk or CPU that the protocol's own timeouts allow, in
   * nanoseconds. It can only lower the general limit, which follows from the deadline.
   */
  readonly maxDelay?: number;
  /** For a metric: a comparison such as `"== 0"`. */
  readonly limit?: string;
  /** Called only after a violation. If it returns a reason, which completes "because …", the check is skipped. */
  unless?(this: void, run: RecordedRun<Options>): string | false | undefined;
}

/** What is known before a run. */
export interface GuaranteeSetup {
  /** The nodes that the run starts with. Empty while a scenario's default times are chosen. */
  readonly nodes: readonly string[];
  /** The consistency levels that the workload gives single operations, such as `ALL`. */
  readonly levels: readonly string[];
  /** Whether the scenario has this fault, command, operation or trait. */
  uses(this: void, feature: SwarmFeature): boolean;
}

/** What is known after it. */
export interface RecordedRun<Options = any> extends GuaranteeSetup {
  readonly options: Options;
  /** The members at the end, whether or not they run. */
  readonly members: readonly string[];
  /** The version that each member has at the end. */
  readonly versions: readonly number[];
  /** How far any node's clock has been from the true time, in either direction. */
  readonly clockErrorNs: number;
  /** The links between nodes, without faults. `loss` is a share from 0 to 1. */
  readonly network: { readonly loss: number; readonly fifo: boolean; readonly latency: Distribution };
}
