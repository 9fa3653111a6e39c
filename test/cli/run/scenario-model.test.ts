import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { splitbrain } from "../cli.ts";
import { folderWith, huntJson } from "../hunting.ts";

const seats = `import { defineModel } from "splitbrain";
export default defineModel<boolean>({ name: "seats", initial: false, functions: ["book"], next: (taken, { output }) => (output === !taken ? [true] : []) });
`;
/** What a node has sold the others hear late. */
const theatre = `import { defineProtocol } from "splitbrain";
export default defineProtocol<{ taken: Record<string, boolean> }, { type: "Taken"; key: string }>({
  name: "theatre",
  boot: () => ({ taken: {} }),
  onMessage: { Taken: (state, { key }) => { state.taken[key] = true; } },
  onRequest: {
    book(state, request, ctx) {
      ctx.reply(request, { type: "ok", value: state.taken[request.key] !== true });
      state.taken[request.key] = true;
      for (const peer of ctx.peers) ctx.send(peer, { type: "Taken", key: request.key });
    },
  },
});
`;
const scenario = `version: 1
protocol: ../theatre.ts
model: ../models/seats.ts
nodes: 2
duration: 2s
workload: { rate: 50/s, keys: { count: 20 } }
expect: { linearizable: true }
`;

it("a scenario names a model by its path, which workers and the scenario of a failure find, too", slow, async () => {
  const cwd = folderWith({ "theatre.ts": theatre, "models/seats.ts": seats, "plays/hamlet.yaml": scenario });
  const { code, result } = await huntJson(["plays/hamlet.yaml", "--runs", "4", "--workers", "1"], cwd);
  expect([code, result.failures.map(({ name }) => name)]).toEqual([1, ["linearizable"]]);
  const found = result.failures[0]?.scenario as string;
  expect(readFileSync(join(cwd, found), "utf8")).toContain("model: ../models/seats.ts");
  expect((await splitbrain(["run", found, "--quiet"], { cwd })).code).toBe(1);
});

it("a model that is not there is a mistake of the scenario's, with its place", async () => {
  const { code, stderr } = await splitbrain(["run", "plays/hamlet.yaml"], {
    cwd: folderWith({ "theatre.ts": theatre, "models/seat.ts": seats, "plays/hamlet.yaml": scenario }),
  });
  expect([code, stderr.split("\n")[0]]).toEqual([
    2,
    "plays/hamlet.yaml:3:8: the model module ../models/seats.ts does not exist, did you mean `../models/seat.ts`?",
  ]);
});
