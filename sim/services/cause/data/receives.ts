/** Finds the requests with which loops take messages from queues that we do not decode. */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { tokensIn } from "./tokens.ts";

/**
 * A custom queue has no decoder, so its receive looks like any other HTTP write, such as `POST /next`. A request counts
 * as a receive if it starts rounds (iterations) of a loop with the same text, some rounds end with it (`idle`), and
 * others pass on an id from its response (`feeding`). Its accesses then get the verb `take`.
 */
export function markReceives(works: readonly Work[]): void {
  const keyOf = ({ server, text }: Exchange): string => `${server} ${text}`;
  const isCandidate = ({ protocol, accesses }: Exchange): boolean =>
    protocol === "http" && accesses.every(({ verb }) => verb === "change");

  const idle = new Set<string>();
  const feeding = new Set<string>();
  for (const { loop, exchanges } of works) {
    const [head, ...rest] = exchanges;
    if (loop === undefined || head?.received === undefined || !isCandidate(head)) continue;
    if (rest.length === 0) idle.add(keyOf(head));

    const sentTokens = tokensIn(head.values);
    const ids = tokensIn(head.reply?.type === "status" ? [head.reply.body] : []).filter(
      (token) => /\d/.test(token) && !sentTokens.includes(token),
    );
    if (rest.some(({ values }) => tokensIn(values).some((token) => ids.includes(token)))) feeding.add(keyOf(head));
  }

  for (const step of works.flatMap(({ kind, exchanges }) => (kind === "job" ? exchanges : []))) {
    if (idle.has(keyOf(step)) && feeding.has(keyOf(step))) {
      step.accesses = step.accesses.map((access) => ({ ...access, verb: "take" }));
    }
  }
}
