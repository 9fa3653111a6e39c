/** Splits a background loop into its rounds, so that each job is compared with the others. */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";

/** A real program's steps have no lines yet, so the path tells its operations on files apart. */
const stepOf = ({ shape, origin, protocol, mark, values }: Exchange): string =>
  `${shape} ${protocol === "file" && mark !== undefined ? values[0] : (origin?.frames.join() ?? "")}`;
const isSetUp = ({ accesses, protocol }: Exchange): boolean => accesses.length === 0 && protocol !== "sql";

/** The loop's head is the first step that recurs. */
function headOf(exchanges: readonly Exchange[], least: number): string | undefined {
  const counts = new Map<string, number>();
  for (const one of exchanges) if (!isSetUp(one)) counts.set(stepOf(one), (counts.get(stepOf(one)) ?? 0) + 1);
  return [...counts].find(([, count]) => count >= least)?.[0];
}

/** A round with a step this often has an inner loop, as a leader's does after it has taken its lock. */
const INNER_ROUNDS = 8;

export const roundsOf = (work: Work): Work[] => split(work, 2).flatMap((round) => split(round, INNER_ROUNDS));

function split(work: Work, least: number): Work[] {
  const head = work.kind === "job" && work.delivery === undefined ? headOf(work.exchanges, least) : undefined;
  if (head === undefined) return [work];
  const rounds: Work[] = [];
  for (const exchange of work.exchanges) {
    if (rounds.length === 0 || stepOf(exchange) === head) {
      const previous = rounds.at(-1);
      if (previous !== undefined) previous.end = exchange.sent;
      const loop = work.loop ?? work;
      rounds.push({ kind: "job", node: work.node, start: exchange.sent, loop, exchanges: [], waits: [] });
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
  if (work.end !== undefined) (rounds.at(-1) as Work).end = work.end;
  (rounds.at(-1) as Work).suspended = work.suspended;
  return rounds;
}
