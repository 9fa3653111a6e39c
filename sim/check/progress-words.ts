/** The sentence about a stall. */
import type { TimeFormat } from "./convergence.ts";
import type { Suspect } from "./progress-suspects.ts";
import type { Verdict } from "./verdict.ts";

export interface ProgressWording {
  readonly nameOf: (endpoint: number) => string;
  readonly format: TimeFormat;
}

export function stallFailure(suspect: Suspect, wording: ProgressWording): Pick<Verdict, "detail" | "failure"> {
  const { subject, attempts, period, isFirst, untilNs } = suspect;
  const { f, key, event, startNs } = attempts[0]!;
  const { format } = wording;

  const from = isFirst ? period.sinceText : format(startNs);
  const endName = period.isLast ? "the end of the run" : "the next change in the cluster";
  const until = untilNs === period.endNs ? `${endName} (${format(untilNs)})` : format(untilNs);
  const detail = `${claimOf(suspect, wording)} between ${from} and ${until}; the limit is ${format(period.withinNs)}`;

  // Shrinking preserves the symptom.
  const symptom = { client: "client", kind: f, key: "key", node: "node", copy: "key" }[subject];
  return {
    detail,
    failure: { key: subject === "key" || subject === "copy" ? key : "", symptom, operations: [], event, time: startNs },
  };
}

function claimOf({ subject, attempts }: Suspect, { nameOf }: ProgressWording): string {
  const { client, f, key, node } = attempts[0]!;
  switch (subject) {
    case "client":
      return `${nameOf(client)} stalled: it completed no new operation`;
    case "kind":
      return `\`${f}\` operations stalled: none completed`;
    case "key":
      return `\`${f}\` operations on the key ${key} stalled: none completed`;
    case "node":
      return `operations sent to ${nameOf(node!)} stalled: none completed`;
    case "copy":
      return `\`${f}\` operations on the key ${key} stalled at ${nameOf(node!)}: none completed there`;
  }
}
