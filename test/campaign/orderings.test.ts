import { describe, expect, it } from "vitest";
import { runJob } from "../../sim/campaign/jobs/run-job.ts";
import { swarmPlan } from "../../sim/campaign/swarm/plan.ts";
import type { RunKind } from "../../sim/campaign/swarm/run-kinds.ts";
import { run } from "../../sim/library.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { sampled, slow } from "../cases.ts";
import { lateReply } from "./orderings/late-reply.ts";
import { lease } from "./orderings/lease.ts";
import { pair } from "./orderings/pair.mjs";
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
  it("find a late reply that counts for a later round", slow, () => {
    expect(firstFailure(lateReply(true), "phased", 400)).toBe("linearizable");
  });

  it("find a late copy of a state transfer that undoes writes", { ...slow, timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(pair(true), "churn", 1_500)).toBe("linearizable");
  });

  it("find an acceptor that does not raise its promise", { ...slow, timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(paxos(true), "tiny", 2_000)).toBe("agreement");
  });

  it("find a follower that forgets its lease", { ...slow, timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(lease(true), "phased", 500, LEASES)).toMatch(/^(linearizable|strictSerializable)$/);
  });

  it("a held copy of a state transfer loses a write only if the backup installs it", () => {
    const scenario = `
      version: 1
      protocol: pair
      nodes: 3
      duration: 3s
      workload:
        clients: 1
        script:
          - { at: 700ms, client: c1, write: k1, to: n2 }
          - { at: 900ms, client: c1, write: k1, to: n2 }
          - { at: 2s, client: c1, read: k1, to: n3 }
      faults:
        - { at: 0s, for: 500ms, crash: n3 }
        - { at: 0s, for: 1010ms, clog: { from: n2, to: n3, message: State, copy: true } }
        - { at: 1s, crash: n2 }`;
    const read = (isBuggy: boolean, text = scenario): unknown => {
      const { history } = run(text, { protocols: { pair: pair(isBuggy) } });
      return history.filter(({ f, type }) => f === "read" && type === "ok").map(({ value }) => value);
    };
    expect([read(true), read(false)]).toEqual([[1], [2]]);
    expect(() => read(true, `${scenario}\n      network: { fifo: true }`)).toThrow("never duplicates a message");
  });

  it("pass the correct versions", { timeout: NIGHTLY_MS }, () => {
    expect(firstFailure(lateReply(false), "phased", sampled(5, 200))).toBeUndefined();
    expect(firstFailure(pair(false), "churn", sampled(3, 400))).toBeUndefined();
    expect(firstFailure(paxos(false), "tiny", sampled(5, 200))).toBeUndefined();
    expect(firstFailure(lease(false), "phased", sampled(1, 60), LEASES)).toBeUndefined();
  });
});
