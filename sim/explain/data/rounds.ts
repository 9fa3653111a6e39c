/** Splits a background loop into its rounds, so that each job is compared with the others. */
import type { Exchange, Work } from "./exchange.ts";

const stepOf = ({ shape, origin }: Exchange): string => `${shape} ${origin?.frames.join() ?? ""}`;
const isSetUp = ({ accesses, protocol }: Exchange): boolean => accesses.length === 0 && protocol !== "sql";

/** The loop's head is the first step that recurs. */
function headOf(exchanges: readonly Exchange[]): string | undefined {
  const counts = new Map<string, number>();
  for (const one of exchanges) if (!isSetUp(one)) counts.set(stepOf(one), (counts.get(stepOf(one)) ?? 0) + 1);
  return [...counts].find(([, count]) => count > 1)?.[0];
}

export function roundsOf(work: Work): Work[] {
  const head = work.kind === "job" && work.delivery === undefined ? headOf(work.exchanges) : undefined;
  if (head === undefined) return [work];
  const rounds: Work[] = [];
  for (const exchange of work.exchanges) {
    if (rounds.length === 0 || stepOf(exchange) === head) {
      const previous = rounds.at(-1);
      if (previous !== undefined) previous.end = exchange.sent;
      rounds.push({ kind: "job", node: work.node, start: exchange.sent, exchanges: [], waits: [] });
    }
    exchange.work = rounds.at(-1) as Work;
    exchange.work.exchanges.push(exchange);
  }
  let at = 0;
  for (const wait of work.waits) {
    while ((rounds[at]?.end?.event ?? Infinity) < wait.until.event) at += 1;
    rounds[at]?.waits.push(wait);
  }
  if (work.interruption !== undefined) (rounds.at(-1) as Work).interruption = work.interruption;
  (rounds.at(-1) as Work).suspended = work.suspended;
  return rounds;
}
