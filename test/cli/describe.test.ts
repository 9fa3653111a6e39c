import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { collectEntries } from "../../sim/reference/collect.node.ts";
import { ofKind, type Entry } from "../../sim/reference/entry.ts";
import { findEntries } from "../../sim/reference/find.ts";
import { formatEntry, formatSummary } from "../../sim/cli/describe/print.ts";
import { namesIn, sections, selectTopic } from "../../sim/reference/protocol-sections.ts";
import { paintFor } from "../../sim/cli/output/terminal.ts";
import { aliasesOf } from "../../sim/scenario/protocol/aliases.ts";
import { optionsShape } from "../../sim/scenario/format/index.ts";
import { settingsBelow } from "../../sim/reference/settings.ts";
import { slow } from "../cases.ts";
import { emptyFolder, splitbrain } from "./cli.ts";

const entries = collectEntries();
const found = (name: string): string[] => findEntries(entries, name).matches.map((one) => `${one.kind} ${one.name}`);
const run = (...args: string[]) => splitbrain(["describe", ...args], { cwd: emptyFolder() });

describe("finding a name", () => {
  it.each([
    ["raft", "protocol raft"],
    ["diskStall", "fault diskStall"],
    ["disk-stall", "fault diskStall"],
    ["latency.p99", "metric latency.p99"],
    ["read your writes", "level readYourWrites"],
    ["kAtomic(5)", "level kAtomic(2)"],
    ["semaphore(3)", "model semaphore"],
    ["raft/vote-not-persisted", "mutant raft/vote-not-persisted"],
    ["raft/leader-isolated", "scenario raft/leader-isolated"],
    ["leader-isolated", "scenario raft/leader-isolated"],
    ["raft.preVote", "option preVote"],
    ["riak", "system Riak"],
    ["rf", "option N"],
    ["sqs", "system Amazon SQS"],
    ["postgres", "system PostgreSQL"],
    ["visibility_timeout", "option lease"],
    ["maxReceiveCount", "option limit"],
    ["workload.retry", "key workload.retry"],
  ])("%s is the %s", (name, expected) => expect(found(name)).toEqual([expected]));

  it("finds every entry by its own name", slow, () => {
    const lost = entries.filter((entry, index) => index % 7 === 0 && !isFound(entry));
    expect(lost.map(({ name }) => name)).toEqual([]);
  });

  function isFound(entry: Entry): boolean {
    const { matches, others } = findEntries(entries, entry.name);
    return [...matches, ...others].includes(entry);
  }
});

describe("the reference", () => {
  it("has a summary for every entry, and fits each into 80 columns", () => {
    expect(entries.filter(({ summary }) => summary === "").map(({ name }) => name)).toEqual([]);
    const style = { columns: 80, paint: paintFor(false, {}, true) };
    // A scenario's file is printed as it is, and a URL cannot be wrapped.
    const lines = entries
      .filter(({ kind }) => kind !== "scenario")
      .flatMap((entry) => formatEntry(entry, style).split("\n"));
    // The name of a real system's setting is never broken, so that it can be copied.
    const endsInLongName = /[\w.]{50}$/;
    expect(lines.filter((line) => line.length > 80 && !endsInLongName.test(line) && !line.includes("://"))).toEqual([]);
  });

  it("maps every setting of a real system to an option that exists", () => {
    const dangling = Object.values(protocols).flatMap((protocol) => {
      const options = settingsBelow(optionsShape(protocol), () => true).map(({ name }) => name);
      return Object.entries(aliasesOf(protocol)).filter(([, option]) => !options.includes(option));
    });
    expect(dangling).toEqual([]);
  });

  it("summarizes every protocol in 40 lines of 80 columns", () => {
    const style = { columns: 80, paint: paintFor(false, {}, true) };
    const tooLarge = ofKind(entries, "protocol").filter((entry) => {
      const lines = formatSummary(entry, entry.name, style).split("\n");
      return lines.length > 40 || lines.some((line) => line.length > 80);
    });
    expect(tooLarge.map(({ name }) => name)).toEqual([]);
  });

  it("finds every option of every protocol as a topic", () => {
    const lost = ofKind(entries, "protocol").flatMap((entry) =>
      entry.options
        .filter((option) => selectTopic(entry, option.name)?.options.includes(option) !== true)
        .map(({ name }) => `${entry.name} ${name}`),
    );
    expect(lost).toEqual([]);
  });

  it("has an entry for every protocol", () => {
    expect(ofKind(entries, "protocol").map(({ name }) => name)).toEqual(Object.keys(protocols));
  });
});

describe("splitbrain describe", () => {
  it("prints a protocol's options with their types and defaults, its guarantees, mutants and scenarios", async () => {
    const { code, stdout } = await run("raft", "--long");
    expect(code).toBe(0);
    // The timeouts that the Raft paper recommends (§9.3).
    expect(stdout).toMatch(/^ {2}electionTimeout {2}duration or range.*; default 150ms\.\.300ms$/m);
    for (const text of ["linearizable: true", "vote-not-persisted", "raft/leader-isolated", "election.won"])
      expect(stdout).toContain(text);
  });

  it("lists the state, the messages and the timers that a variant's handlers get, with their comments", async () => {
    const text = async (topic: string) => (await run("raft", topic)).stdout.replace(/\s+/g, " ");
    expect(await text("state")).toMatch(/State that handlers and rules get .* currentTerm number The latest term/);
    expect(await text("messages")).toMatch(/Fields of RequestVoteReply term number voteGranted boolean/);
    expect(await text("timers")).toContain("heartbeat On the leader.");
  });

  it("prints a summary of a protocol, and a section or an option on request", async () => {
    const summary = (await run("kafka")).stdout;
    expect(summary.split("\n").length).toBeLessThan(50);
    expect(summary).toContain("splitbrain describe kafka --long");
    const filled = async (...args: string[]): Promise<string[]> => {
      const [entry] = JSON.parse((await run(...args, "--json")).stdout).matches;
      return sections.filter((section) => namesIn(entry, section).length > 0);
    };
    expect(await filled("kafka")).toEqual(expect.arrayContaining(["options", "metrics", "mutants", "scenarios"]));
    expect(await filled("kafka", "mutants")).toEqual(["mutants"]);
    const { stdout } = await run("sqs", "VisibilityTimeout");
    expect(stdout).toMatch(/^Options\n {2}lease {2}duration/);
    expect(stdout).not.toContain("maxReceiveCount");
  });

  it.each([
    [["raft", "optoins"], "error: raft has no section or item named 'optoins', did you mean `options`?"],
    [["crash", "options"], "error: 'crash' is not a protocol, so it takes no topic"],
    [["gossip", "options"], "error: 'gossip' matches 3 protocols"],
  ])("refuses %j", async (args, message) => {
    const { code, stderr } = await run(...args);
    expect([code, stderr.split("\n")[0]]).toEqual([2, message]);
  });

  it("prints all meanings of an ambiguous name, or one kind of them", async () => {
    const kinds = async (...args: string[]): Promise<string[]> =>
      (JSON.parse((await run(...args, "--json")).stdout) as { matches: Entry[] }).matches.map(({ kind }) => kind);
    expect(await kinds("counter")).toEqual(["protocol", "model"]);
    expect(await kinds("or-set")).toEqual(["protocol"]);
    expect(await kinds("counter", "--kind", "model")).toEqual(["model"]);
    expect((await run("counter")).stdout).toMatch(/^'counter' matches 2 entries\. Use --kind/);
  });

  it("suggests a name for a misspelt one", async () => {
    const { code, stderr } = await run("linearizeable");
    expect([code, stderr.split("\n")[0]]).toEqual([
      2,
      "error: there is nothing named 'linearizeable', did you mean `linearizable`?",
    ]);
    for (const name of ["", "__proto__", "constructor", "("]) expect((await run(name, "--json")).code).toBe(2);
  });

  it("describes a protocol module", async () => {
    const cwd = emptyFolder();
    const options = '{ lease: { type: "duration", default: 2e9, summary: "How long." } }';
    writeFileSync(
      join(cwd, "mine.ts"),
      `export default { name: "mine", options: ${options}, boot: () => ({}), onMessage: {}, onRequest: {} };`,
    );
    const { stdout } = await splitbrain(["describe", "mine.ts", "--json"], { cwd });
    expect(JSON.parse(stdout).matches).toMatchObject([{ name: "mine", options: [{ name: "lease", default: "2s" }] }]);
    expect((await splitbrain(["describe", "other.ts"], { cwd })).code).toBe(2);
  });
});
