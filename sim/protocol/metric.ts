/** A protocol's custom metrics, which are computed from the events that it emits. */

/**
 * - `count`: events are only counted.
 * - `amount`: each event's field is added up. With the unit `count`, `.count` is that total.
 * - `gauge`: the field samples a level. The worst label decides, and a series that stops is stale.
 * - `interval`: a duration. With `start`, an interval that is open at the end of the run counts.
 * - `sample`: each event's field is a value of its own, such as the size of a batch.
 */
export type MetricKind = "count" | "amount" | "gauge" | "interval" | "sample";

/**
 * A custom metric of one event: `"consumer.lag": { event: "polled", field: "lag", summary: "…" }`. A run measures
 * `consumer.lag.count`, the number of events, and the field's `.p50`, `.p99`, `.p999`, `.max` and `.last`. They appear
 * in reports, and can be used in `expect` and in sweeps. The report also charts the metric over time.
 */
export interface EventMetric {
  /** The kind of metric. By default it is inferred from the other fields. */
  readonly kind?: MetricKind;
  /** The event, as `ctx.emit` names it. */
  readonly event: string;
  /** The field with a non-negative number. Without it, events are only counted. A duration is in nanoseconds. */
  readonly field?: string;
  /** For an interval: the event that starts it. `event` ends it, and needs no `field`. */
  readonly start?: string;
  /** For an interval: the field of its `start` event that says how long it had lasted by then. */
  readonly elapsed?: string;
  /** For an interval: an event that discards it. */
  readonly cancel?: string;
  /**
   * For intervals that overlap or end on another node: the field of those events that identifies one. `.sum` is then printed in
   * `partition-seconds`. Without it, each node has its own interval.
   */
  readonly key?: string;
  /** The unit of the field. Default: `number`. */
  readonly unit?: "count" | "ratio" | "duration" | "bytes" | "number";
  /** Also measures `.perNode`: how often the event happened, for each node of the cluster. */
  readonly perNode?: true;
  /**
   * For an event that should happen on every node, such as receiving a write: the field that identifies the item. Also
   * measures `.residue`, the mean share of nodes that an item never reached.
   */
  readonly everywhere?: string;
  /**
   * For a failure detector's event: the field that names the node. The metric is then how long that node had been down,
   * in nanoseconds, and `.falseAlarms` counts the events for a node that was up, had no fault, and was not
   * partitioned from the node that emitted them.
   */
  readonly detects?: string;
  /**
   * Declares that the event is harmful, like a duplicate or a lost job. An expectation such as `> 0` on this metric then demands
   * harm, and reports mark it with "!" before the check mark when it passes. `"values"`: the event itself is normal, but large
   * numbers in its field are harmful, as for a backlog or a delay. With `true`, the verdict line names events that no
   * expectation covers. `"tolerated"` is the same without that, for what the protocol handles, such as a failed attempt.
   */
  readonly harm?: true | "tolerated" | "values";
  /**
   * The event's fields that label it: `["group", "partition"]`. Beside the overall figures, a run then measures one series for each group,
   * `consumer.lag(billing).max`, and one for each of its partitions, `consumer.lag(billing/orders-0).max`.
   */
  readonly by?: readonly string[];
  /** For a count: the kind of `work` that it is about. A limit on it is then unknown in a run without that work. */
  readonly work?: string | undefined;
  /** Its events report changes to durable state. One does not count if a crash discards the change before it is synced. */
  readonly durable?: true;
  /** Also measures `.sum`, the total of the field's numbers. */
  readonly sum?: true;
  /**
   * For alerts and exports: the field samples a level, such as a queue's age, so its series is a gauge and not a histogram. With
   * `"shared"` the level belongs to the cluster, and only the node that reported it last exposes it.
   */
  readonly gauge?: true | "shared";
  /** For a shared gauge: every change is emitted, so its last sample stays current while that node is up and no fault affects it. */
  readonly onChange?: true;
  /** A field that is true in an event whose number is only a lower bound, because what it measures had not finished. */
  readonly lowerBoundIf?: string;
  /** The observer that derives the event, if no node or client emits it. */
  readonly derivedBy?: Observer;
  /** What it measures, in one sentence. */
  readonly summary: string;
}

/** What an observer knows about the event that it handles. */
export interface Observation {
  /** Virtual time in nanoseconds, which no clock skew affects. */
  readonly timeNs: number;
  /** Identifies the node or client. */
  readonly source: number;
  /** Its name, such as `c1`. */
  readonly sourceName?: string | undefined;
  /** Derives an event. Only metrics see it: it is not in the trace or the digest. */
  emit(event: string, fields?: { readonly [field: string]: unknown }): void;
}

/**
 * Measures what no single node knows, such as a record that two consumers both processed. It sees the events of all nodes and clients,
 * and cannot affect the run. `Memory` is plain data, Maps and Sets.
 */
export interface Observer<Memory = any> {
  begin(): Memory;
  readonly onEvent: { readonly [event: string]: (memory: Memory, fields: any, at: Observation) => void };
  /** A node or client has stopped. */
  onCrash?(memory: Memory, at: Observation): void;
  /** The run has ended. */
  onEnd?(memory: Memory, at: Observation): void;
}
