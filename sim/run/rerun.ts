/** Advances a run in one call. `advance` alone also returns when services that had time to start are ready. */

export interface Advancing {
  readonly world: { readonly postponement: { readonly isWaiting: boolean } };
  advance(maxSteps: number): boolean;
}

/** True if the run needs more steps than that. Its start-up gets as many again. */
export function advanceToEnd(run: Advancing, maxSteps: number): boolean {
  const { postponement } = run.world;
  const wasWaiting = postponement.isWaiting;
  return run.advance(maxSteps) && (!wasWaiting || postponement.isWaiting || run.advance(maxSteps));
}
