/** Waiting in a long poll is normal. It becomes an outage only when the response is overdue. */
import { expect, it } from "vitest";
import { outageMoments } from "../../../sim/explain/list/run-steps.ts";
import { Waits } from "../../../sim/explain/wait.ts";
import { ms, seconds } from "../../../sim/protocol.ts";
import { run } from "../../runs.ts";
import { parse } from "../wire.ts";

/** c1 polls an empty queue from 1 s, for up to 3 s. Each message takes 1 ms, and operations time out after 5 s. */
function poll({ faults = "", more = "" }) {
  const scenario = parse(`version: 1
protocol: work-queue
nodes: 2
duration: 10s
network: { latency: 1ms }
options: { wait: 3s }
workload: { clients: 2, timeout: 5s, script: [{ at: 1s, client: c1, dequeue: k }, ${more}] }
faults: [${faults}]
expect: { invariants: true, delivered: off }`);
  const { metrics, outages: recorded } = run(scenario).result;
  const waits = new Waits({ outages: recorded });
  const outages = outageMoments(recorded ?? []);
  return { metrics, longest: waits.first, outages: outages.map(({ timeNs, text }) => [timeNs, text]) };
}

it("a long poll on an idle queue is no outage", () => {
  const { metrics, longest, outages } = poll({});
  expect(metrics["unavailable.totalNs"]).toBe(0);
  for (const name of ["longest", "worstClient", "writes"]) expect(metrics[`unavailable.${name}Ns`]).toBe(ms(2));
  expect(outages).toEqual([]);
  expect(longest).toBeUndefined();
});

it("a long poll that gets no response is an outage from the end of its wait until its timeout", () => {
  const { metrics, longest, outages } = poll({ faults: "{ at: 2s, crash: n1 }" });
  expect(metrics["unavailable.longestNs"]).toBe(seconds(2));
  expect(outages).toEqual([[seconds(4), "no operation succeeds for 2s, without recovery"]]);
  expect(longest).toMatchObject({ fromNs: seconds(4), untilNs: seconds(6) });
});

it("a long poll does not hide the outage of another operation", () => {
  const { metrics } = poll({ faults: "{ at: 2s, crash: n1 }", more: "{ at: 2500ms, client: c2, enqueue: k }" });
  expect(metrics["unavailable.longestNs"]).toBe(seconds(5));
});
