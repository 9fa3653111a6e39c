import { describe, expect, it } from "vitest";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import type { RunKind } from "../../sim/campaign/swarm/run-kinds.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { isNightly, sampled } from "../cases.ts";
import { lateReply } from "./orderings/late-reply.ts";
import { lease } from "./orderings/lease.ts";
import { paxos } from "./orderings/paxos.ts";

/** What the first failing run violates. A run that ends in an error counts too. */
function firstFailure(protocol: AnyProtocol, kind: RunKind, runs: number, stated = ""): string | undefined {
  const protocols = { [protocol.name]: protocol };
  const usual = swarmPlan(protocol.name, protocols);
  const plan = { ...usual, text: usual.text + stated, swarm: { ...usual.swarm!, kind } };
  for (let seed = 1; seed <= runs; seed += 1) {
    const outcome = runJob(plan, { index: seed - 1, seed }, { protocols });
    if (outcome.kind === "fail" || outcome.kind === "error") return outcome.failures[0]?.name ?? outcome.message;
  }
  return undefined;
}

const LEASES = "options: { reads: lease }\n";
const NIGHTLY_MS = 600_000;

describe("hunts for bugs that need a particular order", () => {
  it("find a late reply that counts for a later round", () => {
    expect(firstFailure(lateReply(true), "phased", 400)).toBe("linearizable");
  });

  it.runIf(isNightly)("find an acceptor that does not raise its promise", { timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(paxos(true), "tiny", 2_000)).toBe("agreement");
  });

  it.runIf(isNightly)("find a follower that forgets its lease", { timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(lease(true), "phased", 500, LEASES)).toMatch(/^(linearizable|strictSerializable)$/);
  });

  it("pass the correct versions", { timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(lateReply(false), "phased", sampled(5, 200))).toBeUndefined();
    expect(firstFailure(paxos(false), "tiny", sampled(5, 200))).toBeUndefined();
    expect(firstFailure(lease(false), "phased", sampled(1, 60), LEASES)).toBeUndefined();
  });
});
