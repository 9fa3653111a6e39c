/** The result of `mutate`, as `--json` prints it (version 1; fields are only ever added). */
import { isUsable, type Analysis, type MutantVerdict } from "../../campaign/mutation/analysis.ts";
import type { Mutation } from "../../campaign/mutation/mutation.ts";
import { sumBy } from "../../data/sum.ts";
import { likelyShares } from "../../explain/chances.ts";

export type ListedMutant = Pick<Mutation, "file" | "line" | "column" | "operator" | "original" | "replacement">;
export type HuntedMutant = ListedMutant & MutantVerdict;

export interface MutateSubject {
  /** As the command line names it. */
  readonly protocol: string;
  readonly firstSeed: number;
  readonly runsPerMutant: number;
  /** How many mutants the chosen files have. */
  readonly generated: number;
  readonly minScore?: number | undefined;
  readonly ended: "all" | "time" | "interrupted";
}

export interface MutateResult extends MutateSubject {
  readonly version: 1;
  /** The runs of the original protocol. Those that failed were not used. */
  readonly original: {
    readonly runs: number;
    readonly events: number;
    readonly cpuMs: number;
    readonly failed: readonly { readonly seed: number; readonly message: string }[];
  };
  readonly caught: number;
  readonly survived: number;
  readonly notExecuted: number;
  /** The share of the hunted mutants that were caught; null if none was hunted. */
  readonly score: number | null;
  /** The 95% Wilson interval of the score, if only a sample was hunted. */
  readonly interval?: readonly [number, number];
  readonly cpuMs: number;
  readonly mutants: readonly HuntedMutant[];
}

export const listed = ({ file, line, column, operator, original, replacement }: Mutation): ListedMutant => ({
  file,
  line,
  column,
  operator,
  original,
  replacement,
});

export const inSourceOrder = <Mutant extends ListedMutant>(mutants: readonly Mutant[]): Mutant[] =>
  mutants.toSorted((a, b) => {
    if (a.file !== b.file) return a.file < b.file ? -1 : 1;
    return a.line - b.line || a.column - b.column;
  });

export function mutateResult(
  subject: MutateSubject,
  mutations: readonly Mutation[],
  { baseline, verdicts, cpuMs }: Analysis,
): MutateResult {
  const count = (status: MutantVerdict["status"]): number =>
    verdicts.filter((verdict) => verdict.status === status).length;
  const caught = count("caught");
  const hunted = verdicts.length;
  const failed = baseline.filter((outcome) => !isUsable(outcome));
  return {
    version: 1,
    ...subject,
    original: {
      runs: baseline.length,
      events: sumBy(baseline, ({ events }) => events),
      cpuMs: Math.round(sumBy(baseline, (outcome) => outcome.cpuMs ?? 0)),
      failed: failed.map(({ seed, failures: [first], message = "" }) => ({
        seed,
        message: first ? `${first.name}: ${first.message}` : message,
      })),
    },
    caught,
    survived: count("survived"),
    notExecuted: count("not-executed"),
    score: hunted === 0 ? null : caught / hunted,
    // `likelyShares` gives the interval for `same` successes among `runs`.
    ...(hunted > 0 &&
      hunted < subject.generated && { interval: likelyShares({ fromNs: 0, runs: hunted, same: caught }) }),
    cpuMs: Math.round(cpuMs),
    mutants: inSourceOrder(verdicts.map((verdict, id) => ({ ...listed(mutations[id] as Mutation), ...verdict }))),
  };
}
