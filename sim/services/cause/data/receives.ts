/** Finds the requests with which loops take messages from queues that we do not decode. */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { tokensIn } from "./tokens.ts";

/**
 * A queue of the user's own has no decoder. A request is its receive if it starts each round of a loop in the same
 * words, some rounds end with it, and others pass on an id from its response.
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
