/** The nodes' data at one moment, for the cluster's picture. All types here survive a structured clone. */

/** A node's copy of the key that is drawn. */
export interface Copy {
  /** The status, such as `suspect`, if the value is an opinion about a node. */
  readonly liveness?: string;
  /** For a set, the elements that this copy lacks or has in addition. `briefDifference` may only count them. */
  readonly difference?: string;
  readonly briefDifference?: string;
  /** The replicas for which this node keeps `values` as a hint, if it is not a replica itself. */
  readonly keptFor?: readonly string[];
  /** The value in a few characters, with one text for each sibling. It is empty if the node has none. */
  readonly values: readonly string[];
  /**
   * How the copy compares with the others. Without versions, `same` means that it has the most common value. `foreign`
   * means that the node is not a replica of the key, so it is not compared.
   */
  readonly state: "newest" | "older" | "same" | "other" | "none" | "foreign";
}

export interface LogExtent {
  /** The state field that holds the log. */
  readonly field: string;
  /** The partition's name. It is empty if there is only one. */
  readonly name: string;
  readonly end: number;
  /** The length of the committed prefix, if the protocol declares one. */
  readonly safe: number | undefined;
  /** The terms of its last entries, if they have any. */
  readonly terms?: readonly number[];
  readonly readers: readonly { readonly name: string; readonly at: number }[];
}

export interface LeaseDrawn {
  /** What is leased. */
  readonly name: string;
  /** The holder's name, or the number of the operation that asked for it. */
  readonly holder: string | number;
  /** When the lease expires, in virtual time, if the protocol declares it. */
  readonly untilNs: number | undefined;
}

export interface QueueDrawn {
  /** The number of unfinished items, including leased ones. */
  readonly depth: number;
  /** The leases that expire first. `leased` counts all of them. */
  readonly leases: readonly LeaseDrawn[];
  readonly leased: number;
  readonly dead: number;
}

export interface NodeDrawn {
  readonly copy: Copy | undefined;
  readonly logs: readonly LogExtent[];
  readonly queue: QueueDrawn | undefined;
  readonly fields: readonly string[];
}

export interface Drawing {
  readonly nodes: readonly NodeDrawn[];
  /** For a replicated store, the key that is drawn, and the keys that the user can choose. */
  readonly key: string | undefined;
  readonly keys: readonly string[];
  /** The key names a node, so each copy is an opinion about that node. */
  readonly isAboutNode: boolean;
  /** Neighbours, each pair once; undefined where all nodes are linked. */
  readonly links: readonly (readonly [number, number])[] | undefined;
  /** The nodes that are drawn in a row, such as a chain, in order. */
  readonly row: readonly number[];
}
