version: 2
name: One failed message redelivers its whole batch
description: >-
  A handler that is not idempotent takes SQS messages in batches of up to ten, and fails the batch if any message fails.
  One message always fails. The others in its batch run again with it, and follow it to the dead-letter queue. The fix is
  to report only the failed messages, as Lambda's ReportBatchItemFailures does.
protocol: work-queue
options: { workers: 1, batch: 10, poison: 15, work: 100ms, lease: 30s, limit: 3, backoff: 2s, once: false, wait: 20s }
nodes: 2
duration: 15s
workload: { clients: 1, rate: 60/s, keys: { count: 1 }, operations: { enqueue: 100 }, until: 500ms }
question:
  asks: One message of a batch fails. What happens to the others?
  answer: >-
    {jobs.duplicated.count? They run again.|It was alone in its batch.} {jobs.duplicated.count} of
    {jobs.accepted.count job|jobs} took effect more than once, and {jobs.dead.count} moved to the dead-letter queue.
  change: { options.batchFailure: partial }
  changed: >-
    Only the failed job is retried. {jobs.duplicated.count} of {jobs.accepted.count job|jobs} took effect more than once,
    and {jobs.dead.count} moved to the dead-letter queue.
expect:
  invariants: true
  jobs.duplicated.count: "> 0"
