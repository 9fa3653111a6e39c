import { InputError } from "../scenario/reading/diagnostics.ts";

/** The result of work that loads a scenario, or undefined if the scenario is rejected. */
export function unlessRejected<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
