import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";
import { run as runScenario } from "../../sim/run/run.ts";
import { readTrace } from "../../sim/trace/decode.ts";
import { TraceEvent } from "../../sim/trace/event.ts";
import { News } from "../../viz/model/narrative/news.ts";
import { Session } from "../../viz/model/navigation/session.ts";
import { Tale } from "../../viz/model/narrative/tale.ts";
import { openTrace } from "./open.ts";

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

const { events, run } = openTrace(readTrace(traceOf(text)));

/** Plays from where the replay opens, sixty frames a second: each caption with how long it stood. */
function play(session: Session): { captions: string[]; ms: number[]; totalMs: number } {
  const [captions, ms]: [string[], number[]] = [[], []];
  let totalMs = 0;
  for (session.togglePlaying(); session.playing && totalMs < 300_000; totalMs += 16) {
    session.advance(16);
    const caption = session.caption;
    if (caption === undefined) continue;
    if (captions.at(-1) !== caption) {
      captions.push(caption);
      ms.push(0);
    }
    ms[ms.length - 1] = (ms.at(-1) ?? 0) + 16;
  }
  return { captions, ms, totalMs };
}

test("play tells the cut, the election with its reason, the new leader and the healing, each long enough to be read, in half a minute", () => {
  const won = events
    .filter((event) => event.kind === "emit" && event.name === "election.won")
    .map((event) => ({ name: run.nodes[event.node]!, term: (event.data as { term: number }).term }));
  const [old, next] = won as [(typeof won)[number], (typeof won)[number]];
  const session = new Session(run);
  expect(session.caption).toBe(
    `${next.name} is elected leader in term ${next.term}, while ${old.name} still leads term ${old.term}`,
  );
  const { captions, ms, totalMs } = play(session);
  expect(captions.slice(0, 5)).toEqual([
    `the leader is alone (${old.name})`,
    expect.stringMatching(
      new RegExp(`^${next.name} starts an election: it has not heard from a leader for [12]\\d\\dms$`),
    ),
    `${next.name} is elected leader in term ${next.term}, while ${old.name} still leads term ${old.term}`,
    `${old.name} steps down as leader`,
    `the partition heals, and ${old.name} is reachable again`,
  ]);
  expect(captions.at(-1)).toMatch(new RegExp(`^${old.name} truncates (1 entry|\\d+ entries) from its log$`));
  expect(Math.min(...ms)).toBeGreaterThan(1_200);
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

/** A run as its replay opens, with what its protocol said under a name. */
function opened(scenario: string): { session: Session; said: (name: string) => TraceEvent[] } {
  const trace = readTrace(traceOf(scenario));
  const { events, run } = openTrace(trace, protocols[trace.header.protocol]?.events);
  return {
    session: new Session(run),
    said: (name) => events.filter((event) => event.kind === "emit" && event.name === name),
  };
}

const queue = (options: string): string => `
version: 1
protocol: work-queue
options: { order: key, backoff: 1s, limit: 3, ${options} }
nodes: 2
duration: 12s
network: { latency: 1ms..5ms }
workload: { clients: 4, rate: 40/s, keys: { count: 4 }, operations: { enqueue: 40, dequeue: 60 }, until: 10s }
`;

test("a queue without a fault opens on its only dead letter, and play begins where that job is handed out again", () => {
  const { session, said } = opened(queue("poison: 20"));
  const [died, ...others] = said("job.died");
  expect(others).toEqual([]);
  const { name } = died!.data as { name: string };
  expect([session.event, session.caption]).toEqual([died!.id, `n1: job ${name} moves to the dead-letter queue`]);
  expect(play(session).captions).toEqual([
    `n1: job ${name} is redelivered`,
    `n1: job ${name} moves to the dead-letter queue`,
  ]);
});

test("everyday work is no story", () => {
  const { session } = opened(queue("poison: 0"));
  expect(session.tale.beats).toEqual([]);
  expect(session.isStory).toBe(false);
});

const databases = (replication: string, fault: string): string => `
version: 1
protocol: primary-backup
options: { replication: ${replication} }
roles: { controller: 3, database: 3 }
duration: 10s
network: { latency: 1ms..3ms }
workload: { clients: 4, rate: 40/s, keys: { count: 1 }, operations: { add: 100 }, until: 9s }
faults:
  - { at: 3s, for: 4s, crash: ${fault} }
`;

test("a failover is told with who was promoted", () => {
  const { session, said } = opened(databases("majority", "role(primary)"));
  const nodeName = ({ node }: TraceEvent): string | undefined => session.run.nodes[node];
  const { epoch, primary } = said("primary.promoted")[0]!.data as { epoch: number; primary: string };
  expect(session.tale.beats.map(({ text }) => text).slice(0, 4)).toEqual([
    "database-1 crashes (unsynced writes are lost)",
    `${nodeName(said("primary.lost")[0]!)} declares the primary dead (epoch ${epoch - 1})`,
    `${primary} is promoted to primary (epoch ${epoch})`,
    "database-1 restarts",
  ]);
});

test("where the protocol has no news, the first failure and the first answer after an outage are told", () => {
  const { session } = opened(databases("synchronous", "database-3"));
  expect(session.tale.beats.map(({ text }) => text)).toEqual([
    "database-3 crashes (unsynced writes are lost)",
    expect.stringMatching(/^c\d gets no response to add k1 = \d+$/),
    "database-3 restarts",
    expect.stringMatching(/^operations succeed again after 4\.\d+s$/),
  ]);
});

test("of what happens often the first time is told, in words of its own where the protocol does not say what it means", () => {
  const news = new News();
  const time = Float64Array.from({ length: 1000 }, (_, event) => event * 1e6);
  for (let event = 0; event < 1000; event += 1)
    news.hear(event > 500 && event % 10 === 0 ? "cache.went-cold" : "request.served", event);
  const eventAt = (id: number): TraceEvent =>
    Object.assign(new TraceEvent(), {
      id,
      kind: "emit",
      time: time[id],
      node: 1,
      name: "cache.went-cold",
      data: { shard: "eu", took: 5e9 },
    });
  const told = (meanings: Record<string, string>): string[] =>
    news.tell(time, run.story.header, meanings, eventAt).map(({ event, text }) => `${event} ${text}`);
  expect(told({})).toEqual(["510 n2: cache went-cold (shard eu, took 5s); first of 49 occurrences"]);
  expect(told({ "cache.went-cold": "A node has lost its cache. shard: which." })).toEqual([
    "510 n2 has lost its cache (shard eu); first of 49 occurrences",
  ]);
});

test("a run of Raft is told by its leaders alone", () => {
  expect(run.story.news).toEqual([]);
});
