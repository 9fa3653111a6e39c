/** A story cites the line of each change, and its rows have the writes that decided the failure. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { failureStory } from "../../sim/diagnose/failure/find.ts";
import { loadText, registryWith } from "../../sim/app/load/loaded.ts";
import { explanationLines } from "../../sim/explain/steps/text.ts";
import { ms } from "../../sim/index.ts";
import type { AnyProtocol } from "../../sim/protocol.ts";
import { run } from "../runs.ts";

function storyOf(code: Partial<AnyProtocol>, file: object = {}) {
  const own = { name: "own", model: "kv", onMessage: {}, onRequest: {}, ...code } as AnyProtocol;
  const usual = { version: 1, protocol: "own", nodes: 2, duration: "3s", network: { latency: "1ms" } };
  const text = JSON.stringify({ ...usual, workload: { clients: 0 }, ...file });
  return run(loadText({ text, file: "s.yaml", protocols: registryWith({ own }) }), { story: failureStory }).story!;
}

const source = readFileSync(new URL(import.meta.url), "utf8").split("\n");
/** The line of this file that ends with the comment. */
const lineOf = (mark: string) => `cited-lines.test.ts:${source.findIndex((line) => line.endsWith(`// ${mark}`)) + 1}`;
const inShort = ({ rows }: ReturnType<typeof storyOf>) =>
  rows!.flatMap((row) => row.lines.map(({ text, place }) => `${row.text}: ${text}${place ? ` [${place}]` : ""}`));
const script = (...calls: object[]) => ({ workload: { script: calls.map((call) => ({ client: "c1", ...call })) } });

test("each entry of a record has its own line, and a removal is not cut off", () => {
  const story = storyOf(
    {
      boot: () => ({ rows: { r1: { note: "a long note ".repeat(20) } } }),
      onStart: (_, ctx) => void (ctx.self === "n1" && ctx.setTimer("move", ms(100))),
      onTimer: {
        move({ rows }) {
          rows.r2 = { note: "" }; // add
          delete rows.r1; // remove
        },
      },
      onRequest: { read: ({ rows }, request, ctx) => ctx.reply(request, { type: "ok", value: rows.r1.note }) },
    },
    script({ at: "1s", read: "k", to: "n1" }),
  );
  expect(story.steps[0]!.place).toBe(lineOf("remove"));
  expect(story.steps[0]!.details).toContain(`rows[r2]: none → {note: ""} [${lineOf("add")}]`);
  expect(inShort(story)[0]).toMatch(new RegExp(`removes rows\\[r1\\].*${lineOf("remove")}`));
  expect(explanationLines(story, "", 400).join("\n")).not.toMatch(/threw|crashes/);
});

test("of the fields that a check reads, only the write that decides it is a side, under the state's name", () => {
  const story = storyOf({
    boot: () => ({ used: 0, ticks: 0 }),
    inspect: ({ used, ticks }) => ({ free: 2 - used, ticks }),
    onStart: (_, ctx) => void (ctx.setTimer("tick", ms(300)), ctx.self === "n2" && ctx.setTimer("take", ms(100))),
    onTimer: {
      tick: (state) => void (state.ticks += 1),
      take: (state) => void (state.used = 3), // take
    },
    invariants: [
      {
        name: "within capacity",
        summary: "",
        begin: () => null,
        onEnd(_, view) {
          const { free, ticks } = view.shown("n2");
          return free < 0 ? { message: `over it after ${ticks} ticks`, nodes: ["n2"] } : undefined;
        },
      },
    ],
  });
  expect(story.sides!.map(({ text }) => text)).toEqual(["n2 fires its take timer; used: 0 → 3"]);
  expect(inShort(story)).toContain(`n2's take timer fires: free -1 (was 2) [${lineOf("take")}]`);
});

test("a failing call that changes nothing has a row", () => {
  const story = storyOf(
    {
      boot: () => ({ reads: 0 }),
      onRequest: {
        read() {
          throw new Error("not implemented");
        },
      },
    },
    script({ at: "1s", read: "k", to: "n1" }),
  );
  expect(inShort(story)).toEqual([expect.stringMatching(/^n1 gets c1's read k: throws .*not implemented/)]);
});

/** n1 serves until n2 takes over, and a ping leaves both nodes as they were. */
const standby: Partial<AnyProtocol> = {
  boot: (ctx) => ({ isServing: ctx.self === "n1", values: {}, isPinging: false }),
  onStart: (_, ctx) => void (ctx.setTimer("ping", ms(50)), ctx.self === "n2" && ctx.setTimer("promote", ms(500))),
  onTimer: {
    ping: (state, ctx) => void ((state.isPinging = true), ctx.send(ctx.peers[0]!, { type: "Ping" })),
    promote: (_, ctx) => ctx.send("n2", { type: "Promote" }),
  },
  onMessage: {
    Ping: (_, __, from, ctx) => ctx.send(from, { type: "Pong" }),
    Pong: (state) => void (state.isPinging = false),
    Promote: (state) => void (state.isServing = true), // role
  },
  onRequest: {
    write(state, request, ctx) {
      state.values[request.key] = request.value;
      ctx.reply(request, { type: "ok" }); // acknowledge
    },
    read(state, request, ctx) {
      if (!state.isServing || state.isPinging) return ctx.reply(request, { type: "redirect" });
      ctx.reply(request, { type: "ok", value: state.values[request.key] ?? null }); // miss
    },
  },
};

const writeAndRead = (to: string) => ({
  ...script({ at: "100ms", write: "k1", value: 7, to: "n1" }, { at: "1s", read: "k1", to }),
  expect: { linearizable: true },
});

test("a stale read has its acknowledgement, its reader's role and its miss, and neither pings nor a sending timer", () => {
  const story = storyOf(standby, writeAndRead("n2"));
  expect(story.sides!.map(({ place }) => place)).toEqual(["acknowledge", "role", "miss"].map(lineOf));
  const calls = story.steps.filter(({ handler }) => handler);
  expect(calls.map(({ handler }) => handler)).toEqual(["onRequest.write", "onMessage.Promote", "onRequest.read"]);
  expect(calls[1]!.text).toContain("sent by its promote timer");
});

test("a write that a crash lost has that restart in short, although the value is back in its initial state", () => {
  const story = storyOf(standby, { ...writeAndRead("n1"), faults: [{ at: "300ms", for: "10ms", crash: "n1" }] });
  expect(inShort(story)).toContain("n1 restarts: removes values[k1] (was 7, not durable)");
});

test("a restart cites the line of `onStart` that rebuilt a value, but not for a lost value in short", () => {
  const story = storyOf(
    {
      ...standby,
      boot: () => ({ isServing: true, values: {}, version: 0 }),
      onStart(state) {
        state.version = 5; // rebuild
      },
      onRequest: {
        ...standby.onRequest,
        write(state, request, ctx) {
          state.version += 1;
          standby.onRequest!["write"]!(state, request, ctx);
        },
      },
    },
    { ...writeAndRead("n1"), faults: [{ at: "300ms", for: "10ms", crash: "n1" }] },
  );
  const restart = story.steps.find(({ text }) => text === "n1 restarts")!;
  expect(restart.place).toBe(lineOf("rebuild"));
  expect(inShort(story)).toContainEqual(expect.stringMatching(/^n1 restarts: removes values\[k1\][^[]*$/));
});

test("a variant's wrapped handler is no suspect", () => {
  const raft: any = protocols["raft"];
  const story = storyOf(
    {
      ...raft,
      name: "own",
      boot: (ctx: any) => ({ ...raft.boot(ctx), grants: 0 }),
      onMessage: {
        ...raft.onMessage,
        RequestVote(state: any, ...rest: unknown[]) {
          raft.onMessage.RequestVote(state, ...rest);
          state.grants += 1;
          state.commitIndex = 5; // wrapper
        },
      },
    },
    { nodes: 3 },
  );
  expect([story.suspect, story.sides!.at(-1)!.place]).toEqual([undefined, expect.stringContaining(lineOf("wrapper"))]);
});
