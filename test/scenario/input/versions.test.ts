/** What version 2 chooses, what version 1 keeps, and that the choices are written into the scenario's source. */
import { describe, expect, test } from "vitest";
import { readData } from "../../../sim/campaign/shrink/data.ts";
import { seconds } from "../../../sim/kernel/time.ts";
import { defineProtocol } from "../../../sim/protocol.ts";
import { headerOf } from "../../../sim/run/header.ts";
import { run } from "../../runs.ts";
import { loadFor } from "../../../sim/scenario/load.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { textOfRun } from "../../../viz/edit/textOf.ts";
import { bundledContext } from "../bundled.ts";
import { mistakesIn } from "../support.ts";

const textOf = (version: number, rest: string, protocol = "raft") =>
  `version: ${version}\nprotocol: ${protocol}\n${rest}`;
const read = (...given: Parameters<typeof textOf>) => parseScenario(textOf(...given), bundledContext);
const notesOf = (rest: string, version = 1) =>
  (run(read(version, `${rest}\nworkload: { rate: 1/s }`, "abd")).result.remarks ?? [])
    .filter(({ kind }) => kind.startsWith("meaning."))
    .map(({ text }) => text);

describe("the default duration", () => {
  // Raft guarantees progress within 3 s, and clients then run for 10 s more.
  test.each([
    ["faults: []", 10, 11],
    ["faults: [{ at: 5s, for: 60s, crash: leader }]", 10, 78],
    ["faults: [{ at: 10s, for: 60s, crash: leader }]", 83, 83],
    ["faults: [{ at: 20s, crash: leader }]", 33, 33],
    ["faults: [{ every: 2s, for: 1s, between: [5s, 30s], crash: leader }]", 43, 43],
    ["workload: { until: 30s }\nexpect: { converged: { within: 2s } }", 32, 32],
    ["duration: 7s\nfaults: [{ at: 5s, for: 60s, crash: leader }]", 7, 7],
  ])("%j lasts %d s in version 1, and %d s in version 2", (rest, first, second) => {
    expect([1, 2].map((version) => read(version, rest).world.duration)).toEqual([seconds(first), seconds(second)]);
  });

  test("grows with the protocol's timeouts", () => {
    const slow = "options: { electionTimeout: 15s..30s }\nfaults: [{ at: 100s, crash: leader }]";
    expect(read(2, slow).world.duration).toBe(seconds(100 + 100 * 3 + 10));
  });

  test("is followed by a queue's final reads", () => {
    const { world } = read(2, "faults: [{ at: 10s, for: 60s, crash: broker-1 }]", "kafka");
    expect(world.duration).toBeGreaterThan(seconds(70));
    expect(world.workload.final!.at).toBeGreaterThan(world.duration);
  });

  test("a stated one is never changed", () => {
    const text = textOf(2, "duration: 10s\nfaults: [{ at: 10s, crash: n1 }]");
    expect(mistakesIn(text, bundledContext).map(({ message }) => message)).toEqual([
      "this fault would start at 10s, but the run ends at 10s",
    ]);
  });
});

test.each([
  ["", 1],
  ["options: { electionTimeout: 1s..2s }", 4],
  ["workload: { from: 0s }", 0],
  ["faults: [{ at: 800ms, crash: leader }]", 0.6],
  ["faults: [{ at: 100ms, crash: n1 }]", 0],
  ["faults: [{ at: 0s, for: 1s, crash: n1 }]", 0],
  ["faults: [{ at: 0s, crash: n1 }]", 1],
  ["duration: 1s", 0],
  ["workload: { script: [{ at: 10ms, client: c1, read: k }] }", 0],
])("with %j, clients start after %d s in version 2", (rest, from) => {
  expect([1, 2].map((version) => read(version, rest).world.workload.from)).toEqual([0, seconds(from)]);
});

describe("an isolated zone", () => {
  const rest = `nodes: { us: 1, asia: 2 }
duration: 3s
network: { latency: 1ms, zones: { eu-us: 2ms, eu-asia: 2ms } }
workload: { rate: 30/s, clients: 3, at: { us: 1, asia: 1, eu: 1 }, from: 1s }
faults: [{ at: 500ms, isolate: zone(asia) }]
experiment: { measure: [availability@asia] }`;
  const availability = (version: number) => {
    const { metrics } = run(read(version, rest, "abd")).result;
    return ["asia", "us", "eu"].map((zone) => metrics[`availability@${zone}`]! > 0.5);
  };

  test("keeps its majority and its own clients, and loses all others", () => {
    expect(availability(2)).toEqual([true, false, false]);
    // Clients of ABD contact the nodes themselves, and those outside the zone still reach every node.
    expect(availability(1)).toEqual([false, true, true]);
  });

  test("ends with `heal: isolate`", () => {
    const faults = "faults: [{ at: 1s, isolate: zone(a) }, { at: 2s, heal: isolate }]";
    const { result } = run(read(2, `nodes: { a: 1, b: 2 }\nduration: 3s\n${faults}`, "abd"));
    expect(result.faults[0]!.untilNs).toBe(seconds(2));
  });
});

describe("a partition", () => {
  const errorsOf = (groups: string) =>
    mistakesIn(textOf(2, `nodes: { a: 2, b: 3 }\nfaults: [{ at: 2s, partition: ${groups} }]`), bundledContext);

  test("that leaves nodes unnamed is refused with both spellings", () => {
    expect(errorsOf("[leader, follower]")).toMatchObject([
      {
        message: "this partition leaves 3 nodes in no group",
        hint: expect.stringMatching(
          /`partition: \[\[leader, follower], rest]`.*`partition: \[leader, follower, rest]`/,
        ),
      },
    ]);
    expect(errorsOf("[zone(a), [b-1, c1]]")).toMatchObject([{ message: "this partition leaves 2 nodes in no group" }]);
  });

  test.each([
    "[[leader, follower], rest]",
    "[leader, followers]",
    "[minority, majority]",
    "[zone(a), zone(b)]",
    "[leader, follower], others: isolated",
  ])("%s is accepted", (groups) => expect(errorsOf(groups)).toEqual([]));
});

const clock = defineProtocol<object>({
  name: "clock",
  boot: () => ({}),
  onMessage: {},
  onRequest: { read: (_, request, ctx) => ctx.reply(request, { type: "ok", value: ctx.now }) },
});

test.each([
  ["by: 3s", 3],
  ["stopped: true", -2],
  ["drift: 100000ppm", 0.2],
])("after a skew with %s, the clock is right only in version 2", (skew, errorS) => {
  const errorIn = (version: number, more = "") => {
    const rest = `nodes: 1
duration: 6s
network: { latency: 0ms }
workload: { clients: 1, script: [{ at: 5s, client: c1, read: k }] }
faults: [{ at: 1s, for: 2s, skew: { nodes: n1, ${skew}${more} } }]`;
    return (run(loadFor(clock, textOf(version, rest, "clock"))).history.at(-1)!.value as number) - seconds(5);
  };
  expect([errorIn(1), errorIn(2, ", reset: false")]).toEqual([seconds(errorS), seconds(errorS)]);
  expect([errorIn(2), errorIn(1, ", reset: true")]).toEqual([0, 0]);
});

test.each([
  ["faults: [{ at: 5s, for: 60s, crash: n1 }]", /lasts until 1m ?5s|lasts until 65s/],
  ["nodes: { a: 2, b: 1 }\nfaults: [{ at: 1s, for: 1s, isolate: zone(a) }]", /partition: \[zone\(a\), rest]/],
  ["faults: [{ at: 1s, for: 1s, skew: { nodes: n1, by: 1s } }]", /reset: true/],
])("%j gets a note in version 1 only", (rest, note) => {
  expect(notesOf(rest)).toEqual([expect.stringMatching(note)]);
  expect(notesOf(rest, 2)).toEqual([]);
});

test("unnamed nodes get a note in version 1", () => {
  expect(notesOf("faults: [{ at: 1s, for: 1s, partition: [n1] }]")).toEqual([
    expect.stringMatching(/leaves 2 nodes in no group.*`partition: \[n1, rest]`/),
  ]);
});

describe.each([
  ["listed", ""],
  ["random", ", { between: [2s, 4s], random: { kinds: [skew, partition] } }"],
])("a scenario with %s faults", (_, more) => {
  const scenario = read(
    2,
    `nodes: { a: 2, b: 1 }
workload: { rate: 5/s, at: { a: 2, b: 1 } }
faults: [{ at: 2s, for: 1s..2s, isolate: zone(a) }, { at: 3s, for: 1s, skew: { nodes: random, by: 1s } }${more}]`,
    "lww-register",
  );
  const digestOf = (text: string) => run(parseScenario(text, bundledContext)).result.digest;
  const { digest } = run(scenario).result;

  test("has a source that gives the same run in either version", () => {
    expect(digestOf(scenario.source)).toBe(digest);
    expect(digestOf(scenario.source.replace("version: 2", "version: 1"))).toBe(digest);
  });

  test("is edited as it was written, so that its defaults follow a change", () => {
    const { source } = textOfRun(headerOf(scenario));
    expect(readData(source)["duration"]).toBeUndefined();
    expect(digestOf(source)).toBe(digest);
    const longer = parseScenario(source.replace("1s..2s", "60s"), bundledContext);
    expect(longer.world.duration).toBeGreaterThan(seconds(62));
  });
});
