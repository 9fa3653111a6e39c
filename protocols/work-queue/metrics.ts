/** The events that the work queue emits, and the metrics computed from them. */
import type { EventMetric, Observer } from "../../sim/protocol.ts";

export const events = {
  "job.sent": "A producer tries to send a job.",
  "job.accepted": "The queue accepts a job.",
  "job.received": "A worker receives a job.",
  "job.refused": "A client receives a job that it has no room for, and leaves it untouched.",
  "job.processed": "A worker ends its attempt at a job. took: its duration, whatever the outcome.",
  "job.redelivered": "A job is redelivered.",
  "job.done": "A job completes. took: the time since it was enqueued.",
  "job.overtook": "A job completes before an earlier job of the same key.",
  "job.died": "A job moves to the dead-letter queue.",
  "job.duplicated": "A job takes effect for the second time.",
  "poll.started": "A dequeue starts a long poll. wait: how long it may block without counting as an outage.",
  "receive.empty": "A receive returns no job.",
  "effect.repeated": "The store applies a duplicate write.",
  "effect.stale": "The store accepts a write with an outdated fencing token.",
  "effect.written": "A job of a FIFO queue increments its key's counter. lost: the share of increments lost so far.",
  "queue.measured": "The queue samples its backlog. depth: the number of jobs; age: the age of the oldest.",
};

/** Counted at the workers, because a crash of the queue can discard its record of a delivery. */
const redeliveries: Observer<Set<string>> = {
  begin: () => new Set(),
  onEvent: {
    "job.received": (seen, { name }, at) => (seen.has(name) ? at.emit("job.received-again") : void seen.add(name)),
    // A variant's own workers may not report their receives.
    "job.redelivered": (seen, _, at) => (seen.size === 0 ? at.emit("job.received-again") : undefined),
  },
};

export const metrics: { readonly [name: string]: EventMetric } = {
  "queue.depth": {
    kind: "gauge",
    event: "queue.measured",
    field: "depth",
    gauge: "shared",
    unit: "count",
    harm: "values",
    summary: "The number of jobs that are waiting or in flight, sampled every 50 ms.",
  },
  "queue.age": {
    kind: "gauge",
    event: "queue.measured",
    field: "age",
    gauge: "shared",
    unit: "duration",
    harm: "values",
    summary: "The age of the oldest job in the queue, sampled every 50 ms.",
  },
  "jobs.accepted": { event: "job.accepted", durable: true, summary: "Jobs that the queue accepted." },
  "jobs.time": {
    kind: "interval",
    start: "job.accepted",
    event: "job.done",
    durable: true,
    cancel: "job.died",
    key: "name",
    field: "took",
    unit: "duration",
    harm: "values",
    summary: "The time from enqueue to completion. Dead-lettered jobs do not count.",
  },
  "jobs.redelivered": {
    event: "job.received-again",
    derivedBy: redeliveries,
    harm: "tolerated",
    summary: "Deliveries of a job to a worker after its first, including retries.",
  },
  "jobs.duplicated": {
    event: "job.duplicated",
    durable: true,
    harm: true,
    summary: "Jobs that took effect more than once.",
  },
  "jobs.overtook": {
    event: "job.overtook",
    durable: true,
    harm: "tolerated",
    summary: "Jobs that completed while an earlier job of the same key was still in the queue.",
  },
  "jobs.refused": { event: "job.refused", harm: "tolerated", summary: "Receives of a job that a busy client refused." },
  "jobs.dead": { event: "job.died", durable: true, harm: true, summary: "Moves of a job to the dead-letter queue." },
  "receives.empty": { event: "receive.empty", summary: "Receives that returned no job." },
  "effects.repeated": {
    event: "effect.repeated",
    durable: true,
    harm: "tolerated",
    summary: "Duplicate writes: every write of a job's result after the first.",
  },
  "effects.stale": {
    event: "effect.stale",
    durable: true,
    harm: true,
    summary: "Writes that the store accepted although it had already seen a higher fencing token.",
  },
  "effects.lost": {
    event: "effect.written",
    field: "lost",
    unit: "ratio",
    harm: "values",
    summary: "Lost updates in a FIFO queue: the share of increments that another worker overwrote.",
  },
  "messaging.client.sent.messages": {
    event: "job.sent",
    summary: "Jobs that producers attempted to send, acknowledged or not (OpenTelemetry).",
  },
  "messaging.client.consumed.messages": {
    event: "job.received",
    summary: "Jobs delivered to workers, including redeliveries (OpenTelemetry).",
  },
  "messaging.process.duration": {
    event: "job.processed",
    field: "took",
    unit: "duration",
    summary: "The time a worker spent on one attempt, successful or not (OpenTelemetry).",
  },
};
