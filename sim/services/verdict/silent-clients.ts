/**
 * Adds advice to a failure that followed a `silentClient` fault: a connection on which nothing is sent. Hunts open
 * those to every real program. That blocks a single-threaded fake for ever, which is no bug in the system under
 * test.
 */
import { listOf } from "../../explain/index.ts";
import type { Judgement } from "../../run/observer.ts";
import type { ServicesFacts } from "./facts.ts";

export function withAdviceOnFakes(judgement: Judgement, facts: ServicesFacts): Judgement {
  const failed = judgement.expectations.find(({ verdict }) => verdict === "fail");
  const names = facts.faults
    .flatMap(({ fault, did, nodes }) => (fault === "silentClient" && did ? nodes : []))
    .flatMap((node) => facts.serviceOf(node) ?? [])
    .flatMap(({ name, isReliable }) => (isReliable ? [] : name));
  if (failed === undefined || names.length === 0) return judgement;
  const detail =
    `${failed.detail} A silent client connected to ${listOf([...new Set(names)])}. ` +
    "If such a service is only a fake, give it `reliable: true`, and hunts leave out that fault.";
  const expectations = judgement.expectations.map((result) => (result === failed ? { ...result, detail } : result));
  return { ...judgement, expectations };
}
