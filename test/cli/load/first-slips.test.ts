/** Slips of a first protocol that are told with what to do instead. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { RunResult } from "../../../sim/result/result.ts";
import { emptyFolder, splitbrain, type Outcome } from "../cli.ts";

/** An election whose timeout and whose vote are said by the caller; what a vote is kept in as well. */
async function election({
  wait = "[ms(150), ms(300)]",
  outside = "",
  voted = "state.votedFor",
  boot = "",
}): Promise<Outcome> {
  const cwd = emptyFolder();
  writeFileSync(
    join(cwd, "election.ts"),
    `import { defineProtocol, ms } from "splitbrain";
${outside}
const wait = (ctx) => ctx.setTimer("election", ${wait});
export default defineProtocol({
  name: "election",
  boot: () => { ${boot} return { term: 0, role: "follower", votedFor: null }; },
  onStart: (_, ctx) => wait(ctx),
  durable: ["term", "votedFor"],
  onMessage: {
    Ask(state, { term }, from, ctx) {
      if (term > state.term) { state.term = term; ${voted} = null; }
      if (term < state.term || (${voted} !== null && ${voted} !== from)) return;
      ${voted} = from;
      ctx.persist();
      ctx.send(from, { type: "Vote", term });
    },
    Vote: (state, { term }) => { if (term === state.term) state.role = "leader"; },
  },
  onTimer: { election(state, ctx) { state.term += 1; ${voted} = ctx.self; for (const peer of ctx.peers) ctx.send(peer, { type: "Ask", term: state.term }); wait(ctx); } },
  onRequest: {},
});
`,
  );
  writeFileSync(join(cwd, "election.yaml"), "version: 1\nprotocol: ./election.ts\nduration: 2s\n");
  return splitbrain(["run", "election.yaml", "--json"], { cwd });
}

const warningsOf = ({ stdout }: Outcome): readonly string[] => (JSON.parse(stdout) as RunResult).warnings ?? [];

test("a timer of 150 to 300 nanoseconds is asked whether it meant milliseconds", async () => {
  const { code, stdout, stderr } = await election({ wait: "[150, 300]" });
  expect(code).toBe(2);
  expect(`${stdout}${stderr}`).toMatch(/election\.ts.*3/s);
  expect(`${stdout}${stderr}`).toContain("did you mean [ms(150), ms(300)]?");
});

test("a vote that stands in the module is warned of, also where each boot begins it anew", async () => {
  for (const boot of ["", "votedFor = null;"]) {
    const [warning = ""] = warningsOf(await election({ outside: "let votedFor = null;", voted: "votedFor", boot }));
    expect(warning).toContain("votedFor (election.ts:2) is kept outside of the protocol's state");
    expect(warning).toContain("Put it into what `boot` returns");
  }
});

test("constants and what only remembers results are not warned of", async () => {
  expect(warningsOf(await election({}))).toEqual([]);
  const cache =
    "const known = new Map();\nlet calls = 0;\nconst square = (n) => { calls += 1; if (!known.has(n)) known.set(n, n * n); return known.get(n); };";
  expect(warningsOf(await election({ outside: cache, wait: "[ms(square(12)), ms(square(17))]" }))).toEqual([]);
});
