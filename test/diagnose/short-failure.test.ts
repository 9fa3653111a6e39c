/** A failure's steps have its cause, and its rows keep it. Each protocol here has one planted bug. */
import { expect, test } from "vitest";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { retryAdvice } from "../../sim/app/hunt/retry-advice.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import { judgeRun } from "../../sim/campaign/jobs/verdict.ts";
import { RepeatedRequests } from "../../sim/explain/repeated-requests.ts";
import { shortExplanationLines } from "../../sim/explain/steps/text.ts";
import { assertProperty, defineInvariant } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";
import { emptyFolder } from "../cli/cli.ts";

const fixed = { type: "boolean", default: false, weakens: true, summary: "Fixes the bug." } as const;

function runOf(code: Partial<AnyProtocol>, file: object) {
  const own = { name: "own", model: "kv", onMessage: {}, onRequest: {}, options: { fixed }, ...code } as AnyProtocol;
  const text = JSON.stringify({ version: 2, protocol: "own", nodes: 2, ...file });
  const scenario = loadText({ text, file: "s.yaml", protocols: registryWith({ own }) });
  const requests = new RepeatedRequests();
  const { story, result } = run(scenario, { story: failureStory, sinks: [requests] });
  return { story: story!, result, scenario, requests };
}

const invoke = (f: string, value: number | null, to = "n1") => ({ invoke: f, client: "c1", key: "k1", value, to });
const ALL = { stabilize: "all" };

test("a timer that disables a later change is a step, and the side of the divergence is the write", () => {
  const { story } = runOf(
    {
      boot: () => ({ values: {}, isShipping: true, outbox: [], role: "new" }),
      replicated: ({ role, values }) => (role === "witness" ? undefined : values),
      onStart: (_, ctx) => void (ctx.setTimer("pause", 1e6), ctx.setTimer("rank", 5e8)),
      onTimer: {
        pause: (state) => void (state.isShipping = false),
        rank: (state, ctx) => void (state.role = ctx.self),
      },
      onRequest: {
        write(state, request, ctx) {
          state.values[request.key] = request.value;
          if (state.isShipping) state.outbox = [request.key];
          ctx.reply(request, { type: "ok" });
        },
      },
    },
    {
      duration: "4s",
      workload: { script: [{ at: "100ms", client: "c1", write: "k1", to: "n1" }] },
      expect: { converged: { within: "1s" } },
    },
  );
  expect(story.steps.flatMap(({ handler }) => handler ?? [])).toEqual(["onTimer.pause", "onRequest.write"]);
  expect(story.sides!.map(({ text }) => text)).toEqual([expect.stringContaining("values[k1]: none → 1")]);
});

test("the suspect names the one entry of a list in which the versions differ", () => {
  const { story } = runOf(
    {
      boot: () => ({ rows: [] }),
      onRequest: {
        write: (state, { value }, ctx) =>
          void (state.rows = [...state.rows, { amount: value === 3 && !ctx.options.fixed ? -3 : value }]),
      },
      invariants: [defineInvariant("positive", ({ rows }) => rows.every((row: any) => row.amount > 0))],
    },
    { schedule: [1, 2, 3].flatMap((value) => [invoke("write", value), ALL]), expect: { invariants: true } },
  );
  expect(story.suspect!.text).toContain("rows[2].amount = -3; with fixed=true, it leaves rows[2].amount = 3.");
});

test("a restart that lowers a value is a step, although the value rose again afterwards", () => {
  const { story } = runOf(
    {
      boot: () => ({ epoch: 0, accepted: 0 }),
      onRequest: {
        write: (state, { value }) => void (state.epoch = value),
        read: (state) => void (state.epoch < 2 && (state.accepted = 1)),
      },
      invariants: [defineInvariant("fenced", ({ accepted }) => accepted === 0)],
    },
    {
      schedule: [invoke("write", 2), ALL, { crash: "n1" }, invoke("write", 1), invoke("read", null), ALL],
      expect: { invariants: true },
    },
  );
  expect(story.steps.map(({ handler }) => handler)).toContain("restart");
});

/** The first attempt of a write arrives after its retry and a second write. */
const overtaken = (deduplicates: boolean) =>
  runOf(
    {
      client: { retries: false },
      boot: () => ({ values: {}, last: 0 }),
      onRequest: {
        write(state, request, ctx) {
          if (!deduplicates || request.sequence > state.last) state.values[request.key] = request.value;
          state.last = request.sequence;
          ctx.reply(request, { type: "ok" });
        },
        // The version that deduplicates has another bug.
        read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: deduplicates ? 7 : state.values.k1 }),
      },
    },
    {
      schedule: [
        invoke("write", 1),
        { retry: "c1", to: "n1" },
        { deliver: "write", from: "c1", to: "n1", nth: 2 },
        { deliver: "reply", from: "n1", to: "c1" },
        invoke("write", 2),
        { deliver: "write", from: "c1", to: "n1", where: { value: 2 } },
        ALL,
        invoke("read", null),
        ALL,
      ],
      expect: { linearizable: true },
    },
  );

function adviceFor({ scenario, requests, result, story }: ReturnType<typeof runOf>): string {
  const failure = judgeRun(result, scenario.protocol).failures[0]!;
  return retryAdvice({ scenario, failure, requests, story, isGenerated: true }, 10_000);
}

test("a request that took effect twice is named, with its attempts in their true order", () => {
  const failed = overtaken(false);
  const text = shortExplanationLines(failed.story, "", 400).join("\n");
  expect(text).toMatch(/\nRetry: c1's write k1 = 1 took effect twice: attempt 2 .* 3ms, and then attempt 1 .* 7ms/);
  expect(text).not.toContain("does not arrive");
  expect(adviceFor(failed)).toContain("swarm.without");
});

test("a request that was only acknowledged twice is not blamed", () => {
  const failed = overtaken(true);
  expect([failed.result.verdict, failed.story.repeatedEffect, adviceFor(failed)]).toEqual(["fail", undefined, ""]);
});

test("a stale read after two elections fits on one screen, and every step is in one row", () => {
  const others = { stabilize: ["n2", "n3", "n4"] };
  const schedule = [
    { timer: "election", node: "n1" },
    ALL,
    invoke("write", 1),
    ALL,
    { timer: "election", node: "n2" },
    others,
    invoke("write", 2, "n2"),
    others,
    invoke("read", null),
    { stabilize: "n1" },
  ];
  const { story } = runOf({}, { protocol: "raft", nodes: 5, options: { mutant: "local-reads" }, schedule });
  const lines = shortExplanationLines(story, "explain it", 100);
  expect(lines.length).toBeLessThanOrEqual(24);
  const text = lines.join(" ").replace(/\s+/g, " ");
  expect(text).toMatch(
    /n2 gets c1's write k1 = 2 .*answers c1 ok.* n1 gets c1's read k1 → answers 1 .*read .*role leader/,
  );
  expect(story.rows!.flatMap(({ steps }) => steps).sort((a, b) => a - b)).toEqual([...story.steps.keys()]);
});

test("a property that fails through a retry names swarm.without", { timeout: 60_000 }, async () => {
  const protocol: AnyProtocol = {
    name: "once",
    model: "kv",
    client: { retries: false },
    swarm: { nodes: [1, 1], without: ["duplicate"] },
    boot: () => ({ counts: {}, most: 0 }),
    onMessage: {},
    onRequest: {
      // It responds only to a retry, so the first run with retries fails.
      write(state, request, ctx) {
        const id = `${request.client}/${request.sequence}`;
        state.most = state.counts[id] = (state.counts[id] ?? 0) + 1;
        if (state.most > 1) ctx.reply(request, { type: "ok" });
      },
    },
    invariants: [defineInvariant("at most once", ({ most }) => most <= 1)],
  };
  await expect(assertProperty(protocol, { search: "hunt", seed: 1, runs: 10, out: emptyFolder() })).rejects.toThrow(
    /does not fail without retries.*swarm\.without/,
  );
});

/** The lines of each row. */
const briefsOf = (code: Partial<AnyProtocol>, ...requests: object[]): string[] =>
  runOf(code, { schedule: [...requests, ALL], expect: { invariants: true } }).story.rows!.map(({ lines }) =>
    lines.map(({ text }) => text).join("\n"),
  );

test("a new record keeps a flag that is false", () => {
  const [write] = briefsOf(
    {
      boot: () => ({ record: null }),
      onRequest: { write: (state, { value }) => void (state.record = { value, isProtected: false }) },
      invariants: [defineInvariant("protected", ({ record }) => record?.isProtected !== false)],
    },
    invoke("write", 1),
  );
  expect(write).toContain("isProtected: false");
});

test("a waiting request is shown if it is answered after its entry was removed", () => {
  const [, removal, answer] = briefsOf(
    {
      boot: () => ({ end: 0, waiting: null, acknowledged: 0 }),
      onRequest: {
        write: (state, request) => void Object.assign(state, { end: 1, waiting: request }),
        delete: (state) => void (state.end = 0),
        read(state, _, ctx) {
          if (state.waiting === null) return;
          state.acknowledged = 1;
          ctx.reply(state.waiting, { type: "ok" });
        },
      },
      invariants: [defineInvariant("stored", ({ end, acknowledged }) => acknowledged <= end)],
    },
    invoke("write", 1),
    invoke("delete", null),
    invoke("read", null),
  );
  expect(removal).toBe("end 0 (was 1)");
  expect(answer).toMatch(/answers ok\nread .*waiting .*c1's write k1 = 1/);
});

test("a list that loses its first item and gains another shows only those two", () => {
  const [write] = briefsOf(
    {
      boot: () => ({ rows: [1, 2, 3, 4].map((version) => ({ version })) }),
      onRequest: { write: (state, { value }) => void (state.rows = [...state.rows.slice(1), { version: value }]) },
      invariants: [defineInvariant("complete", ({ rows }) => rows[0].version === 1)],
    },
    invoke("write", 5),
  );
  expect(write).toContain("rows loses [{version: 1}] and gains [{version: 5}]");
});

test("the last row shows the stale value that decided it, although no row changed it on that node", () => {
  const briefs = briefsOf(
    {
      boot: () => ({ owners: ["n1"], banner: "x".repeat(100), isActive: false }),
      onRequest: {
        write: (state) => void Object.assign(state, { owners: ["n2"], isActive: true }),
        read: (state, _, ctx) => void (state.isActive = state.banner !== "" && state.owners.includes(ctx.self)),
      },
      invariants: [defineInvariant("one owner", (_, { all }) => all.filter((node) => node.isActive).length < 2)],
    },
    invoke("write", 1, "n2"),
    invoke("read", null),
  );
  expect(briefs.at(-1)).toContain("read owners [n1],");
});
