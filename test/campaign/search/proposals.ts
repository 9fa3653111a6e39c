import type { RunSummary } from "../../../sim/campaign/jobs/outcome.ts";
import type { Proposal, Proposals } from "../../../sim/campaign/search/proposer.ts";

/** Runs each proposal with `run`, in place of the scheduler, and returns what the generator returns. */
export function drained<Result>(proposals: Proposals<Result>, run: (proposal: Proposal) => RunSummary | undefined) {
  let next = proposals.next();
  while (!next.done) next = proposals.next(run(next.value));
  return next.value;
}
