/** What a protocol's `validate` receives and returns. */

/** A node as the scenario places it. */
export interface ClusterNode {
  readonly name: string;
  /** `eu-a` for the node `eu-a-1`; undefined if the scenario has no zones. */
  readonly zone: string | undefined;
  /** A name from `network.regions`, or else the zone's name up to its first hyphen: `eu` for the zone `eu-a`. */
  readonly region: string | undefined;
  /** Undefined if the protocol has no roles. */
  readonly role: string | undefined;
}

/** The nodes of a scenario. A part sees only the nodes that run it. */
export interface Cluster {
  /** The nodes that the run starts with. */
  readonly nodes: readonly ClusterNode[];
  /** The nodes that a `join` fault adds later. */
  readonly joining: readonly ClusterNode[];
}

/** An option value that conflicts with another option or with the cluster. */
export interface OptionProblem {
  /** The option to point at: `W`, or a path such as `N.eu`. */
  readonly option: string;
  /** An error rejects the scenario. A warning is shown in the run's report. */
  readonly severity: "error" | "warning";
  /** One sentence that names the option, without a final full stop. */
  readonly message: string;
  /** How to fix it. */
  readonly hint?: string | undefined;
  /** For bundled protocols: 19 if Splitbrain 0.19 added this error. It is a warning in what earlier releases wrote. */
  readonly since?: number | undefined;
}

/** What else `validate` may need to know of a scenario. */
export interface Setup {
  /** Whether the scenario gives the option a value, even if that is the default. */
  readonly isSet: (option: string) => boolean;
  /** The number of keys in the workload; undefined if it has a script or no clients. */
  readonly keys: number | undefined;
  /** The clients' names, if the protocol has kinds of clients. */
  readonly clients: readonly string[];
}
