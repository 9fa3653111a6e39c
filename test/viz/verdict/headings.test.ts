/** Reads each step's heading as a user does, and checks its claims against the trace's own events. */
import { expect, test } from "vitest";
import { spreadMechanism } from "../../../sim/explain/spread/mechanism.ts";
import type { MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import type { ValueSpan } from "../../../viz/drawing/laneValues.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { Run } from "../../../viz/model/run.ts";
import { headingOf } from "../../../viz/panes/heading.ts";
import { readableFigure } from "../../../viz/worker/figure.ts";
import { outcomeOfTrace } from "../../../viz/worker/outcome.ts";
import { TraceSteps } from "../../../viz/worker/step.ts";
import { runSummary } from "../../../viz/worker/summary.ts";
import { protocolOf } from "../../../viz/workerRun.ts";
import { sampled } from "../../cases.ts";
import { read } from "../../house/source.ts";
import { sharedTrace, testedProtocols } from "../../registry.ts";
import { openTrace } from "../open.ts";

/** Opens a run as the worker and the page do, and selects each step. */
async function headingsOf(source: string) {
  const trace = await sharedTrace(source);
  const result = trace.footer.result as RunResult;
  const { data, desk, events } = openTrace(trace);
  const rerun = new TraceSteps(trace.header, (id) => events[id]);
  const findCatchUps = () => rerun.catchUps(result, events.length);
  const summary = runSummary(trace, result, true, undefined, { findCatchUps });
  const figure = readableFigure(trace, result, summary, protocolOf(trace.header.protocol), undefined);
  const outcome = outcomeOfTrace(trace.header, result);
  const run = new Run({ ...data, story: { ...data.story, summary, figure, outcome } });

  const session = new Session(run, undefined, async (query: MechanismQuery) => {
    const spread = query.follows && rerun.spread(query.follows, events.length);
    if (spread !== undefined) return spreadMechanism(query, spread, events[query.example ?? query.event]!.time);
    return query.isOnlySpread ? undefined : desk.mechanism(query, () => undefined);
  });

  const headings = [];
  for (const [at, { timeNs, text }] of summary.steps.entries()) {
    session.showStep(at);
    await new Promise(setImmediate);
    const heading = headingOf({ session, run }, text, () => "").join(". ");
    headings.push({ timeNs, heading, shown: events[session.event]! });
  }
  return { headings, events, result, desk, run };
}

/** Returns how many claims of each kind it has checked. */
async function checkClaims(source: string) {
  const { headings, events, result, desk, run } = await headingsOf(source);
  const checked = { outage: 0, lack: 0 };
  for (const { timeNs, heading, shown } of headings) {
    // Writes arrive out of order and in batches, so none is simply the last that a replica lacked.
    expect(heading).not.toMatch(/last write that|another write/);

    const [, client] = /^During the outage, (\S+)'s /.exec(heading) ?? [];
    if (client !== undefined) {
      const outage = result.outages!.find(({ fromNs }) => fromNs === timeNs)!;
      const isEnd = ({ kind, operation }: typeof shown) =>
        operation === shown.operation && /^(ok|fail|info)$/.test(kind);
      expect([shown.kind, run.endpoints[shown.node]], heading).toEqual(["invoke", client]);
      expect(shown.time, heading).toBeLessThanOrEqual(outage.untilNs);
      expect(events.find(isEnd)?.time ?? Infinity, heading).toBeGreaterThanOrEqual(outage.fromNs);
      checked.outage += 1;
    }

    const [, replica, key, value] = /(\S+) lacked (\w+) = (\d+)\. /.exec(heading) ?? [];
    if (key !== undefined) {
      const healed = events.findLast(({ kind, time }) => kind === "faultEnd" && time <= timeNs)!;
      const write = events.find(
        (event) => event.kind === "invoke" && event.key === key && [event.data].flat().at(-1) === Number(value),
      );
      // A replica without the key has no span.
      const isHeld = ({ node, label }: ValueSpan): boolean =>
        run.nodes[node] === replica && label.split(",")[0] === `${key} = ${value}`;
      const held = desk.values(key).filter(isHeld);
      const hadItAllAlong = events
        .slice(healed.id, shown.id)
        .every(({ id }) => held.some(({ from, until }) => from <= id && id < until));
      expect(write?.time, heading).toBeLessThanOrEqual(timeNs);
      expect(hadItAllAlong, heading).toBe(false);
      checked.lack += 1;
    }
  }
  return checked;
}

test("the README's replay names an operation of the outage, and a write that the old leader lacked", async () => {
  const [, source] = /```yaml\n(# leader.yaml.*?)```/s.exec(read("README.md"))!;
  expect(await checkClaims(source!)).toEqual({ outage: 1, lack: 1 });
});

const seeds = Array.from({ length: sampled(2, 6) }, (_, index) => index + 1);

test.each(testedProtocols)("the headings of %s agree with its events", async (protocol) => {
  let outages = 0;
  for (const seed of seeds) {
    const fault = seed % 2 === 0 ? "isolate: random" : "crash: all";
    const run = `protocol: ${protocol}\nseed: ${seed}\nduration: 4500ms\nworkload: { rate: 20/s }`;
    const checked = await checkClaims(`${run}\nfaults: [{ at: 2s, for: 1s, ${fault} }]`);
    outages += checked.outage;
  }
  // SWIM has no clients, and Kafka's producers buffer their records.
  if (!/swim|kafka/.test(protocol)) expect(outages).toBeGreaterThan(0);
});
