import { expect, test } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../../protocols/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { slow } from "../../cases.ts";
import { run as runScenario } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import type { TraceEvent } from "../../../sim/trace/event.ts";
import { Session } from "../../../viz/model/navigation/session.ts";
import {
  healings,
  lossOfMessage,
  otherLuck,
  otherOption,
  troublesOfNode,
  withoutMutant,
  type Choice,
} from "../../../viz/model/navigation/whatIf.ts";
import type { Change, ScenarioText } from "../../../viz/model/wire.ts";
import { changedScenario } from "../../../viz/worker/changed.ts";
import { testedProtocols } from "../../registry.ts";
import { openTrace, type Opened } from "../open.ts";

const text = `version: 1
protocol: raft
nodes: 3
duration: 2s
workload: { clients: 2, rate: 50/s, until: 1200ms, operations: { read: 1, write: 1 } }
expect: { invariants: true, converged: { within: 500ms } }
`;

function opened(source: string, seed?: number): Opened {
  const chunks: Uint8Array[] = [];
  runScenario(
    parseScenario(source, {
      file: "small.yaml",
      protocols: (name) => protocols[name],
      protocolNames: Object.keys(protocols),
      seed,
    }),
    { write: (bytes) => void chunks.push(bytes) },
  );
  return openTrace(readTrace(Buffer.concat(chunks)));
}

const before = opened(text, 7);
const { header, digest } = before.run.story;
const lineOf = ({ id, time, kind, node, name, cause }: TraceEvent): string =>
  `${id} ${time} ${kind} ${node} ${name} ${cause}`;

/** The run with a change, and the first event in which it differs. */
function changed({ change }: Choice): { readonly run: Opened; readonly first: TraceEvent } {
  const scenario = changedScenario(header, change);
  if ("problem" in scenario) throw new Error(scenario.problem);
  const run = opened(scenario.source);
  expect(run.run.story.header).toMatchObject({ scenario: scenario.name, seed: 7 });
  return { run, first: run.events.find((event, at) => lineOf(event) !== lineOf(before.events[at]!))! };
}

function at(event: number, node?: number): Session {
  const session = new Session(before.run);
  session.goTo(event);
  session.select(node);
  return session;
}

const delivery = before.events.find(
  ({ kind, time, node, peer }) => kind === "deliver" && time > 1e9 && node < 3 && peer < 3,
)!;

test("without a change the scenario of a run is a file that gives the same run, seed included", () => {
  const scenario = changedScenario(header, undefined);
  expect("source" in scenario && opened(scenario.source).run.story.digest).toBe(digest);
});

test("a node crashes or is isolated right after the moment that is shown, and all before it is the same", () => {
  const [crash, isolate] = troublesOfNode(before.run, at(delivery.id, 1)) as [Choice, Choice];
  for (const [choice, kind] of [
    [crash, "crash"],
    [isolate, "isolate"],
  ] as const) {
    const { first } = changed(choice);
    expect(first).toMatchObject({
      kind: "fault",
      name: kind,
      time: delivery.time + 1,
      data: { nodes: ["n2"], did: true },
    });
  }
  expect(crash.change.name).toMatch(/^n2 crashes at 1/);
});

test("a message is lost from its sending and from its delivery alike, and no other one with it", () => {
  const sent = before.events.find(({ kind, message }) => kind === "send" && message === delivery.message)!;
  const loss = lossOfMessage(before.run, at(delivery.id))!;
  expect(lossOfMessage(before.run, at(sent.id))).toEqual(loss);
  const { run, first } = changed(loss);
  expect(first).toMatchObject({ kind: "fault", time: delivery.time });
  expect(
    run.events
      .filter(({ kind, reason }) => kind === "drop" && reason === "cut")
      .map(({ message, time }) => [message, time]),
  ).toEqual([[delivery.message, delivery.time]]);
});

test("other luck changes nothing up to the moment; from a later one on it changes again, and an earlier one undoes that", () => {
  const { run, first } = changed(otherLuck(at(delivery.id)));
  expect(first.time).toBeGreaterThan(delivery.time);
  const again = { type: "luck", name: "luck 9 from 1.9s", fromNs: 1.9e9, seed: 9 } as const;
  const later = changedScenario(run.run.story.header, again) as ScenarioText;
  expect(later.name).toMatch(/^luck 9 from 1\.9s · seed 1 from \S+ · small$/);
  const { events } = opened(later.source);
  const parting = run.events.find((event, at) => lineOf(event) !== lineOf(events[at]!))!;
  expect(parting.time).toBeGreaterThan(1.9e9);
  expect(changedScenario(run.run.story.header, { ...again, fromNs: 5e8 })).toMatchObject({
    name: "luck 9 from 1.9s · small",
  });
});

test("healing ends what is under way, from then on; where nothing is, it is not offered", () => {
  expect(healings(before.run, at(delivery.id))).toEqual([]);
  const isolated = changed(troublesOfNode(before.run, at(delivery.id, 1))[1]!).run;
  const session = new Session(isolated.run);
  session.goToTime(delivery.time + 2e7);
  const [choice] = healings(isolated.run, session) as [Choice];
  expect(choice.below).toBe("End the active fault, “isolate”");
  const healed = changedScenario(isolated.run.story.header, choice.change);
  const { events, run } = opened((healed as { source: string }).source);
  expect(run.faultsAt(run.count - 1)).toEqual([]);
  expect(
    events
      .filter(({ kind }) => kind === "fault" || kind === "faultEnd")
      .map(({ name, time }) => [name, time - delivery.time]),
  ).toEqual([
    ["isolate", 1],
    ["heal", 2e7 + 1],
    ["isolate", 2e7 + 1],
  ]);
  expect(events.slice(0, session.event + 1).map(lineOf)).toEqual(
    isolated.events.slice(0, session.event + 1).map(lineOf),
  );
});

test("of several faults under way each may end by itself", () => {
  const two = opened(
    `${text}faults: [{ at: 300ms, for: 900ms, crash: n3 }, { name: "n1: alone", at: 400ms, for: 500ms, isolate: n1 }]\n`,
  );
  const session = new Session(two.run);
  session.goToTime(6e8);
  const choices = healings(two.run, session);
  expect(choices.map(({ title, below }) => `${title}: ${below}`)).toEqual([
    "Heal now: End all 2 active faults",
    "End only “crash”: The other faults continue",
    "End only “n1: alone”: The other faults continue",
  ]);
  const healed = changedScenario(two.run.story.header, choices[2]!.change) as ScenarioText;
  expect(
    opened(healed.source)
      .events.filter(({ kind }) => kind === "faultEnd")
      .map(({ name, time }) => [name, time]),
  ).toEqual([
    ["isolate", 6e8 + 1],
    ["crash", 1.2e9],
  ]);
});

test("an option has another value from the beginning, and the mutant can be left out: as if the scenario had said so", () => {
  const mutated = opened(`${text}options: { mutant: local-reads, heartbeat: 20ms }\n`, 7).run.story.header;
  const asItIs = changedScenario(mutated, undefined);
  expect(asItIs).toMatchObject({
    mutant: "local-reads",
    options: expect.arrayContaining([
      expect.objectContaining({ path: "heartbeat", value: "20ms" }),
      expect.objectContaining({ path: "preVote", value: "false", of: ["true", "false"] }),
    ]),
  });
  const digestWith = (change: Change): string => {
    const scenario = changedScenario(mutated, change);
    if ("problem" in scenario) throw new Error(scenario.problem);
    return opened(scenario.source).run.story.digest;
  };
  expect(digestWith(withoutMutant("local-reads").change)).toBe(
    opened(`${text}options: { heartbeat: 20ms }\n`, 7).run.story.digest,
  );
  const weak = opened(
    `${text.replace("expect: {", "expect: { linearizable: false,")}options: { mutant: local-reads }\n`,
  ).run.story.header;
  expect((changedScenario(weak, withoutMutant("local-reads").change) as ScenarioText).source).toContain(
    "linearizable: true",
  );
  expect(digestWith(otherOption("preVote", "true"))).toBe(
    opened(`${text}options: { mutant: local-reads, heartbeat: 20ms, preVote: true }\n`, 7).run.story.digest,
  );
  expect(changedScenario(mutated, otherOption("heartbeat", "often"))).toEqual({
    problem: "Cannot run the scenario: expected a duration such as 20ms or 5s, found `often`.",
  });
});

/** Crashes n2 at a time, as the menu does. */
function withCrash(source: string, atNs: number) {
  const original = opened(source);
  const session = new Session(original.run);
  session.goToTime(atNs);
  session.select(1);
  const checksOf = ({ run }: Opened) => run.story.result!.expectations.map(({ name, verdict }) => `${name} ${verdict}`);
  const names = original.run.story.result!.expectations.map(({ name }) => name);
  const { change } = troublesOfNode(original.run, session)[0]!;
  const saved = changedScenario(original.run.story.header, change, names);
  if ("problem" in saved) throw new Error(saved.problem);

  const branch = opened(saved.source);
  const first = branch.events.find((event, at) => lineOf(event) !== lineOf(original.events[at]!))!;
  return { file: parse(saved.source), before: checksOf(original), after: checksOf(branch), divergesNs: first.time };
}

const REGISTER = "protocol: lww-register\nnodes: 5\nduration: 10s\nfaults: [{ at: 2s, for: 3s, isolate: n1 }]\n";

test.each([
  ["20ms", "{ rate: 20/s, until: 4s }", "10.220000001s"],
  ["1s", "{ rate: 20/s, until: 4s }", "11.200000001s"],
  // The workload ends at 9s by default, and must still do so.
  ["1s", "{ rate: 20/s }", "11.200000001s"],
])("a crash from 9.2s to 10.2s keeps converged within %s, with the workload %s", (within, workload, duration) => {
  const source = `${REGISTER}workload: ${workload}\nexpect: { converged: { within: ${within} }, progress: off }`;
  const { file, after, divergesNs } = withCrash(source, 9.2e9);
  expect(file).toMatchObject({ duration, expect: { converged: { within } } });
  expect(after.join()).toMatch(/converged (pass|fail)/);
  expect(divergesNs).toBe(9.2e9 + 1);
});

test("a late crash lengthens the workload for progress, and the run for the final reads", () => {
  const raft = "protocol: raft\nduration: 5s\n";
  const progress = withCrash(`${raft}workload: { rate: 20/s }\nexpect: { progress: { within: 2s } }`, 4e9);
  // The crash lasts a tenth of the run.
  expect(progress.file).toMatchObject({ workload: { until: "6.500000001s" }, expect: { progress: { within: "2s" } } });
  expect(progress.after).toEqual(expect.arrayContaining(progress.before));

  const reads = withCrash(`${raft}workload: { rate: 20/s, until: 2s, final: { after: 1s } }`, 4e9);
  expect(reads.after).toEqual(expect.arrayContaining(reads.before));
});

test("a change that leaves enough time alters no time", () => {
  const { file } = withCrash(`${REGISTER}workload: { rate: 20/s }\nexpect: { converged: { within: 1s } }`, 1e9);
  expect([file.duration, file.workload.until]).toEqual(["10s", undefined]);
});

test.each(testedProtocols)("%s keeps every check after a crash just before the end", slow, (protocol) => {
  const { before, after } = withCrash(`protocol: ${protocol}\nduration: 8s\nworkload: { rate: 5/s }`, 7.9e9);
  const namesOf = (checks: readonly string[]) => checks.map((check) => check.split(" ")[0]);
  expect(namesOf(after)).toEqual(expect.arrayContaining(namesOf(before)));
});

test("what cannot be run says why", () => {
  expect(changedScenario({ ...header, source: "" }, undefined)).toEqual({
    problem: "This trace does not include its scenario, so it cannot be rerun.",
  });
  expect(changedScenario({ ...header, protocol: "./mine.ts" }, undefined)).toEqual({
    problem: expect.stringMatching(/does not include the protocol \.\/mine\.ts\. Pass the scenario's \.yaml file/),
  });
});

test("a run with an explicit schedule says so, and can be rerun without its mutant", () => {
  const source =
    "version: 1\nprotocol: raft\noptions: { mutant: vote-not-persisted }\nduration: 2ms\nschedule: [{ timer: election, node: n1 }]\n";
  const scheduled = opened(source).run.story.header;
  expect(changedScenario(scheduled, undefined)).toMatchObject({ hasSchedule: true });
  expect(changedScenario(header, undefined)).toMatchObject({ hasSchedule: false });
  const { source: fixed } = changedScenario(scheduled, withoutMutant("vote-not-persisted").change) as ScenarioText;
  expect([fixed.includes("mutant:"), fixed.includes("schedule:")]).toEqual([false, true]);
});

test("a protocol's remedies and main settings are offered, and each reruns with its options", () => {
  const header = (source: string) => ({ protocol: /protocol: (.*)/.exec(source)![1]!, scenario: "s", seed: 1, source });
  const offered = (source: string) => {
    const asIs = changedScenario(header(source), undefined);
    return "problem" in asIs ? [] : asIs.settings!;
  };
  const patroni = "version: 2\nprotocol: patroni\nduration: 5s\n";
  const [first] = offered(patroni);
  expect(first!.title).toBe("synchronous_mode: on");
  expect((changedScenario(header(patroni), first!.change) as ScenarioText).source).toMatch(/synchronous_mode: "?on/);
  expect(offered(`${patroni}options: { synchronous_mode: true }\n`).map(({ title }) => title)).toContain(
    "synchronous_mode: off",
  );
});
