import type { HuntReport } from "../campaign/hunt/tally.ts";
import { InputError } from "../scenario/reading/diagnostics.ts";

/** A protocol that breaks a rule, for example by reading the machine's clock, is an input error, as it is in `run`. */
export function throwWrongInput({ withoutVerdict }: HuntReport): void {
  const { diagnostics, seed } = withoutVerdict.find((runs) => runs.diagnostics !== undefined) ?? {};
  if (diagnostics === undefined) return;
  throw new InputError(
    diagnostics.map((diagnostic) => ({ ...diagnostic, message: `${diagnostic.message} (with seed ${seed})` })),
  );
}
