/**
 * Declares how the replay draws the nodes' data, by naming fields of `inspect`. It is plain data that is stored in the
 * trace, so that a run can be drawn without its protocol's module.
 */
import type { AnyProtocol } from "../protocol.ts";

/** `drawn: { replicas: { field: "items", value: "value", version: "stamp" } }`. What is left out is not drawn. */
export interface Drawn {
  readonly replicas?: DrawnReplicas;
  readonly log?: DrawnLog;
  readonly queue?: DrawnQueue;
  readonly partitions?: DrawnPartitions;
  readonly graph?: DrawnGraph;
  /** A table with a row of steps for each workflow. `field` is a log of entries like those of `protocols/workflow`. */
  readonly workflows?: { readonly field: string };
  /** Fields that are written below a node, each with its name. */
  readonly fields?: readonly string[];
  /** Like `fields`, for those that only some runs show, such as the index of a snapshot. */
  readonly notes?: readonly string[];
  /** Labels for nodes that show no `role`, by position in the cluster: `{ first: "database", last: "reader" }`. */
  readonly roles?: { readonly first?: string; readonly others?: string; readonly last?: string };
  /**
   * For an overlay in which not all nodes are linked. `field` holds each node's neighbours, as a list or a record by
   * name, and `without` those among them that are not drawn.
   */
  readonly links?: { readonly field: string; readonly without?: string };
  /** The field that lists nodes in an order, such as a chain. They are drawn in a row. */
  readonly row?: string;
  /** What the protocol calls the `term` that its nodes and events show, such as `ballot`, `view` or `epoch`. */
  readonly term?: string;
  /** What the protocol calls the roles of a consensus protocol, or of a primary-backup system. */
  readonly roleNames?: {
    readonly leader?: string;
    readonly follower?: string;
    readonly candidate?: string;
    readonly backup?: string;
    readonly controller?: string;
  };
  /** By message type: the real system's name, which the replay's arrows add. */
  readonly messageNames?: { readonly [type: string]: string };
}

/** Replicated values by key. The replay shows which version of one key each node has. */
export interface DrawnReplicas {
  /** The field with the copies: a record or a map by key. With several fields, the first that has the key is used. */
  readonly field: string | readonly string[];
  /** A copy's field with its value. Without it, the copy is the value. */
  readonly value?: string;
  /**
   * A copy's field with its version: a number, a list of numbers, or a version vector. With `true`, the copy is its own
   * version. Without it, the replay shows only which copies differ.
   */
  readonly version?: string | true;
  /** Whether the value is a list of concurrent siblings. */
  readonly siblings?: boolean;
  /** The field with the node's version vector: how many updates of each writer it has. It measures the node's lag. */
  readonly seen?: string;
  /** The field with the copies that the node keeps for others: a record of `{ node, key, item }`, where `item` is the copy. */
  readonly hints?: string;
}

/** A log, or several partitions of one. */
export interface DrawnLog {
  /** The field with the log, or its length; or a record with either for each partition. */
  readonly field: string;
  /** The field with the committed length, such as a high watermark: a number, or one for each partition. */
  readonly safe?: string;
  /**
   * The field with the read position: a number, or one per reader, `{ billing: 12 }`. With partitions, one such for
   * each.
   */
  readonly readers?: string;
}

/** A table of partitions with their replicas, offsets and consumer groups. Fields are records by partition unless noted. */
export interface DrawnPartitions {
  /** The field with each replica's view of its partition: `{ leader, leaderEpoch, isr, elr }`. */
  readonly field: string;
  /** The fields with the log end, the high watermark and the last stable offset. */
  readonly ends?: string;
  readonly safe?: string;
  readonly stable?: string;
  /** The field in which a controller has `{ partitions }`, with views like those of the replicas. */
  readonly metadata?: string;
  /** The partition whose leader shows `groups` and `offsets`. */
  readonly coordinator?: string;
  /** The field with `{ generation, rebalance, members }` by group. Each member has a `client` and an `assignment`. */
  readonly groups?: string;
  /** The field with the committed offsets, by group and then by partition. */
  readonly offsets?: string;
}

/** A directed graph, such as a block tree or the dependencies of commands. It may have cycles. */
export interface DrawnGraph {
  /** The field with the vertices: a record or a map by id. */
  readonly field: string;
  /** A vertex's field with the id that it points to, or a list of ids. */
  readonly edges: string;
  /** A vertex's field with a short text. Default: its id. */
  readonly label?: string;
  /** A vertex's field with its status, and the values of that field from the first to the final one. */
  readonly status?: string;
  readonly stages?: readonly string[];
  /** A vertex's numeric field by which the newest are selected. Default: the order of insertion. */
  readonly order?: string;
  /** The name of the tab. Default: Graph. */
  readonly title?: string;
}

/** A queue of jobs, with their leases. */
export interface DrawnQueue {
  /** The field with the unfinished jobs: a record, a map or a list. */
  readonly field: string;
  /** The field with the leases, by job. */
  readonly leases?: string;
  /** A lease's field with its holder: a client, a node, or the number of the operation that requested it. */
  readonly holder?: string;
  /** A lease's field with its expiry, on the node's own clock. */
  readonly until?: string;
  /** A lease's field that is set if it has ended early. */
  readonly ended?: string;
  /** The field with the dead letters. */
  readonly dead?: string;
}

/** The form stored in a trace, which includes the declarations of the protocol's parts. */
export interface DrawnWithParts extends Drawn {
  readonly parts?: { readonly [part: string]: Drawn };
}

/** The declaration to store in a trace, or undefined if the protocol has none. */
export function drawnWithParts({ drawn, parts = {} }: AnyProtocol): DrawnWithParts | undefined {
  if (drawn === undefined) return undefined;
  const ofParts = Object.entries(parts).map(([part, protocol]) => [part, protocol.drawn ?? {}] as const);
  return ofParts.length === 0 ? drawn : { ...drawn, parts: Object.fromEntries(ofParts) };
}
