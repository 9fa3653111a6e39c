/** Where handlers, invariants and checkers report their time while `app/hunt/costs.ts` measures it. */

export type CostKind = "handlers" | "invariant" | "checker";

/** What is measured is never nested. */
export interface CostMeter {
  start(): void;
  stop(kind: CostKind, name: string): void;
}

export const costs: { meter: CostMeter | undefined } = { meter: undefined };
