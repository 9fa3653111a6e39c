import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run as runScenario } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import type { RunResult } from "../../../sim/result/result.ts";
import { Run } from "../../../viz/model/run.ts";
import { runSummary } from "../../../viz/worker/summary.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import { Tale } from "../../../viz/model/narrative/tale.ts";
import { openTrace } from "../open.ts";

const text = `
version: 1
protocol: raft
options: { checkQuorum: true, preVote: true }
nodes: 5
duration: 6s
network: { latency: 1ms..5ms }
workload: { clients: 2, rate: 40/s, operations: { write: 1 }, from: 500ms, until: 5s }
faults:
  - { name: the leader is alone, at: 2s, for: 2s, isolate: leader }
`;

function traceOf(scenario: string): Uint8Array {
  const chunks: Uint8Array[] = [];
  runScenario(
    parseScenario(scenario, {
      file: "told.yaml",
      protocols: (name) => protocols[name],
      protocolNames: Object.keys(protocols),
    }),
    { write: (bytes) => void chunks.push(bytes) },
  );
  return Buffer.concat(chunks);
}

/** A run with its steps, as the replay opens it. */
function opened(scenario: string) {
  const trace = readTrace(traceOf(scenario));
  const { events, data } = openTrace(trace);
  const summary = runSummary(trace, trace.footer.result as RunResult, true);
  const run = new Run({ ...data, story: { ...data.story, summary } });
  return { events, run, steps: summary.steps.map((step) => step.text) };
}

const { events, run, steps } = opened(text);

/** Plays from where the replay opens, sixty frames a second: each caption with how long it stood. */
function play(session: Session): { captions: string[]; ms: number[]; totalMs: number } {
  const [captions, ms]: [string[], number[]] = [[], []];
  let totalMs = 0;
  for (session.togglePlaying(); session.playing && totalMs < 300_000; totalMs += 16) {
    session.advance(16);
    const caption = session.playedStep === undefined ? undefined : session.caption;
    if (caption === undefined) continue;
    if (captions.at(-1) !== caption) {
      captions.push(caption);
      ms.push(0);
    }
    ms[ms.length - 1] = (ms.at(-1) ?? 0) + 16;
  }
  return { captions, ms, totalMs };
}

test("play tells every numbered step from the first, each long enough to be read, in half a minute", () => {
  const won = events
    .filter((event) => event.kind === "emit" && event.name === "election.won")
    .map((event) => ({ name: run.nodes[event.node]!, term: (event.data as { term: number }).term }));
  const [old, next] = won as [(typeof won)[number], (typeof won)[number]];
  const { captions, ms, totalMs } = play(new Session(run));
  expect(captions).toEqual(steps);
  expect(steps.join("\n")).toMatch(
    new RegExp(`the leader is alone[^]*${next.name} is elected leader in term ${next.term}[^]*${old.name} steps down`),
  );
  // The last step is at the end of the run, where play stops.
  expect(Math.min(...ms.slice(0, -1))).toBeGreaterThan(1_200);
  expect(totalMs).toBeLessThan(35_000);
});

test("a story that has been told begins again, and whoever chooses a speed gets an even pace", () => {
  const session = new Session(run);
  const first = play(session);
  expect(play(session)).toEqual(first);
  session.goToTime(1e9);
  session.faster(1);
  session.togglePlaying();
  session.advance(100);
  expect(session.timeNs).toBeCloseTo(1e9 + 1e8 * session.speed, 0);
});

test("a story never goes back, and comes to its end after as long as its captions take", () => {
  const tale = new Tale(
    [
      { event: 1, timeNs: 1e9, text: "one" },
      { event: 5, timeNs: 1e9 + 10, text: "two" },
      { event: 9, timeNs: 8e9, text: "three" },
    ],
    1e6,
  );
  let [timeNs, ms] = [0, 0];
  for (; timeNs < tale.endNs; ms += 10) {
    const later = tale.after(timeNs, 10);
    expect(later).toBeGreaterThan(timeNs);
    timeNs = later;
  }
  // Two ways over what is skipped, and before and with each of three captions.
  expect(ms / 10).toBeCloseTo((2 * 700 + 3 * 350 + 3 * 1200 + 34 * "onetwothree".length) / 10, -1);
});

test("a run without a fault or harm plays at an even pace", () => {
  expect(new Session(opened(text.replace(/faults:[^]*/, "").replace("6s", "5s")).run).isStory).toBe(false);
});

test("play tells a failover that takes half a minute, with the demotion that ends the losses", () => {
  const patroni = opened(`version: 1
protocol: patroni
options: { use_pg_rewind: true }
duration: 50s
workload: { rate: 3/s }
faults: [{ at: 5s, for: 35s, isolate: primary }]
expect: { writes.lost: "== 0" }`);
  const { captions, totalMs } = play(new Session(patroni.run));
  expect(captions).toEqual(patroni.steps);
  expect(captions.join("\n")).toMatch(/^database-1 is isolated[^]*demotes itself[^]*is promoted[^]*rolls back/);
  expect(totalMs).toBeLessThan(60_000);
});
