/** How what a failed test read differs from what it reads in a rerun that passes. A result and a trace store it. */
import { shorten } from "../../text/shorten.ts";
import { listOf } from "../value.ts";

interface Members {
  /** `missing`: only the rerun has them. `extra`: only the failed run has them. `repeated`: it has them more often. */
  readonly type: "missing" | "extra" | "repeated";
  /** Only the first ones. */
  readonly values: readonly string[];
  readonly count: number;
}

interface Changed {
  readonly type: "changed";
  /** The row and column, or the field. Empty if the result is one value. */
  readonly field: string;
  readonly value: string;
  readonly rerunValue: string;
}

/** `read` is the statement, command or request. */
export type Difference = { readonly read: string } & (Members | Changed);

function partText(difference: Difference): string {
  if (difference.type === "changed") {
    const { field, value, rerunValue } = difference;
    return `has ${field && `${field} = `}${value} instead of ${rerunValue}`;
  }
  const { type, values, count } = difference;
  const list = listOf([...values, ...(count > values.length ? [`${count - values.length} more`] : [])]);
  return `${{ missing: "lacks", extra: "also has", repeated: "repeats" }[type]} ${list}`;
}

export function differencesText(differences: readonly Difference[]): string {
  const results = [...new Set(differences.map(({ read }) => read))].map((read) => {
    const parts = differences.filter((difference) => difference.read === read).map(partText);
    return `the result of “${shorten(read, 72)}” ${parts.join(", and ")}`;
  });
  return `Compared with a rerun that passes, ${results.join("; ")}.`;
}
