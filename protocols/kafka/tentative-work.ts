/**
 * Work that a consumer has done inside a transaction. It counts if the coordinator commits, whether or not the consumer
 * is still there to hear of it.
 *
 *     processed ──▶ open ──the coordinator commits──▶ decided ──confirmed──▶ counted
 *
 * A decision can be lost with its coordinator, before it is replicated. The next coordinator then aborts the same
 * transaction. So decided work counts at the first sign that the decision has survived: the consumer hears of it, starts
 * its next transaction, or a consumer resumes behind the work. What is still decided at the end of the run counts too.
 *
 * The memory is plain data, so that it can be copied. A consumer's transactional id is its name.
 */

/** The part of a `records.processed` event that is needed here. */
interface ProcessedRange {
  readonly group: string;
  readonly partition: string;
  /** The offset after the last record. */
  readonly next: number;
}

interface ConsumerWork<Work> {
  open: Work[];
  decided: Work[];
  /** The open work belongs to a session that has ended. Its request to commit may still be in flight. */
  hasCrashed: boolean;
}

/** By consumer. */
export type TentativeWork<Work> = Map<string, ConsumerWork<Work>>;

// The functions that return a list return the work that counts from now on.

export function onProcessedTentatively<Work>(tentative: TentativeWork<Work>, consumer: string, work: Work): Work[] {
  const known = tentative.get(consumer) ?? { open: [], decided: [], hasCrashed: false };
  tentative.set(consumer, known);

  // A consumer processes again only once its previous transaction has ended.
  if (known.hasCrashed) known.open = [];
  known.hasCrashed = false;
  known.open.push(work);
  return known.decided.splice(0);
}

export function onCommitDecided<Work>(tentative: TentativeWork<Work>, consumer: string): void {
  const known = tentative.get(consumer);
  known?.decided.push(...known.open.splice(0));
}

export function onAbortDecided<Work>(tentative: TentativeWork<Work>, consumer: string): void {
  tentative.delete(consumer);
}

/** A consumer whose outcome is `unknown` asked too late, so its transaction may have committed. */
export function onOutcomeHeard<Work>(tentative: TentativeWork<Work>, consumer: string, outcome: string): Work[] {
  const known = tentative.get(consumer);
  if (known === undefined) return [];

  const open = known.open.splice(0);
  if (outcome === "unknown") return [];
  const decided = known.decided.splice(0);
  return outcome === "commit" ? [...decided, ...open] : [];
}

export function onConsumerCrash<Work>(tentative: TentativeWork<Work>, consumer: string): void {
  const known = tentative.get(consumer);
  if (known !== undefined) known.hasCrashed = true;
}

/** A transaction's offsets take effect together with its output. */
export function onResumed<Work extends ProcessedRange>(
  tentative: TentativeWork<Work>,
  resumed: { readonly group: string; readonly partition: string; readonly offset: number },
): Work[] {
  const isBehind = ({ group, partition, next }: Work): boolean =>
    group === resumed.group && partition === resumed.partition && next <= resumed.offset;
  return [...tentative.values()].flatMap(({ decided }) => (decided.some(isBehind) ? decided.splice(0) : []));
}

export function onRunEnd<Work>(tentative: TentativeWork<Work>): Work[] {
  return [...tentative.values()].flatMap(({ decided }) => decided.splice(0));
}
