/**
 * The level and message of the events that the bundled protocols emit. Log lines are derived from events, so they cost a
 * run nothing, and older traces have them too.
 */
export const levels = ["debug", "info", "warn", "error"] as const;
export type Level = (typeof levels)[number];

const messages: { readonly [Each in Level]: { readonly [event: string]: string } } = {
  error: {
    "partition.offline": "partition is offline",
    "leader.unclean": "elected a leader from outside the ISR",
    "primary.lost": "declared the primary dead",
    "writes.cut-off": "rolled back writes that the new primary lacks",
    "record.undecodable": "cannot decode a record",
    "record.emptied": "DNS record is empty",
    "producer.fenced": "producer was fenced",
    "job.died": "moved a job to the dead-letter queue",
    "activity.failed": "activity failed for good",
    "workflow.stuck": "workflow is stuck",
  },
  warn: {
    "leader.stepped-down": "stepped down as leader",
    "leader.unheard": "lost contact with the majority",
    "entry.cut": "truncated entries that conflict with the leader's",
    "vote.split": "election timed out without a winner",
    "replication.degraded": "fell back to asynchronous replication",
    "replica.down": "marked a peer as down",
    "request.unavailable": "rejected a request: too few replicas are up",
    "hint.expired": "hint expired before delivery",
    "member.suspected": "suspects a member",
    "member.dead": "declared a member dead",
    "member.expired": "removed a consumer whose session timed out",
    "broker.fenced": "fenced a broker",
    "isr.shrunk": "shrank the ISR",
    "log.truncated": "truncated the log to match the leader",
    "batch.retried": "retrying a batch",
    "commit.rejected": "rejected an offset commit",
    "offset.reset": "reset an offset",
    "poll.timeout": "left the group: poll interval exceeded",
    "record.late": "dropped a late record",
    "transaction.expired": "transaction timed out",
    "transaction.failed": "transaction failed with a conflict",
    "locks.rolled-forward": "committed a transaction whose locks had expired",
    "locks.rolled-back": "rolled back a transaction whose locks had expired",
    rollback: "rolled back entries that the primary lacks",
    "primary.stepped-down": "stepped down as primary",
    "attempt.failed": "activity attempt failed",
    "schedule.missed": "dropped scheduled times outside the catch-up window",
    "job.redelivered": "redelivered a job",
    "job.duplicated": "job took effect twice",
    "effect.stale": "accepted a write with an outdated fencing token",
    "write.lost": "discarded a write with an older timestamp",
    "plan.went-back": "applied an older plan",
    "event.discarded": "discarded an event",
    "event.late": "event arrived out of order",
    "event.missed": "missed an event",
    "event.repeated": "received a duplicate event",
    "step.after-its-undoing": "saga step ran after its compensation",
  },
  info: {
    "election.started": "started an election",
    "election.won": "became leader",
    "configuration.appended": "started a membership change",
    "configuration.committed": "committed a membership change",
    "snapshot.taken": "took a snapshot",
    "snapshot.installed": "installed a snapshot",
    "session.expired": "expired a client session",
    "primary.promoted": "promoted to primary",
    "standby.changed": "changed the synchronous standby",
    "replication.restored": "resumed semi-synchronous replication",
    "chain.changed": "reconfigured the chain",
    "replica.up": "marked a peer as up",
    "entropy.repaired": "anti-entropy repaired keys",
    "tombstones.dropped": "purged tombstones",
    "keys.dropped": "dropped keys that it no longer replicates",
    "member.joined": "joined the ring",
    "member.left": "left the ring",
    "member.back": "marked a member as alive",
    "member.forgotten": "removed a dead member",
    "broker.started": "broker started",
    "broker.unfenced": "unfenced a broker",
    "leader.elected": "elected a partition leader",
    "isr.expanded": "expanded the ISR",
    "rebalance.started": "started a rebalance",
    "rebalance.completed": "completed a rebalance",
    "partitions.assigned": "was assigned partitions",
    "partitions.revoked": "gave up partitions",
    "partition.resumed": "resumed from the committed offset",
    "backlog.drained": "caught up",
    "saga.undone": "compensated a saga",
  },
  debug: {
    "entry.committed": "committed an entry",
    updated: "updated",
    "read.served": "served a read",
    "replica.read": "served a read as a replica",
    "primary.read": "served a read as the primary",
    "hint.kept": "stored a hint",
    "hint.delivered": "delivered a hint",
    "read.repaired": "read repair updated replicas",
    "records.processed": "processed records",
  },
};

const known = new Map(
  levels.flatMap((level) => Object.entries(messages[level]).map(([event, text]) => [event, { level, text }] as const)),
);

/** Events that occur per operation or per measurement. */
const ROUTINE =
  /^(job|effect|poll|receive|rumour|siblings|write|transaction|saga|window|batch|watermark|work|attempt|activity)\.|\.(measured|reconciled)$/;

/** Any other event is logged under its own name. The events of a part have its name in front: `config/election.won`. */
export function messageOf(event: string, otherwise: Level): { readonly level: Level; readonly text: string } {
  const name = event.slice(event.lastIndexOf("/") + 1);
  const found = known.get(name);
  if (found === undefined) return { level: ROUTINE.test(name) ? "debug" : otherwise, text: event };
  return name === event ? found : { level: found.level, text: `${event.slice(0, -name.length - 1)}: ${found.text}` };
}
