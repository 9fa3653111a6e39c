import { expect, test } from "vitest";
import { defineProtocol } from "../../../sim/index.ts";
import { parseScenario } from "../../../sim/scenario/parse.ts";
import { run } from "../../runs.ts";
import { readTrace } from "../../../sim/trace/decode.ts";
import { figuresOf, partText, valueAt } from "../../../viz/model/narrative/figures.ts";
import { openTrace } from "../open.ts";

/** Says with each write how many there were. */
const counting = defineProtocol<{ writes: number }, { type: "None" }>({
  name: "counting",
  boot: () => ({ writes: 0 }),
  onMessage: { None: () => {} },
  onRequest: {
    write(state, request, ctx) {
      state.writes += 1;
      ctx.emit("written", { writes: state.writes });
      ctx.reply(request, { type: "ok" });
    },
    refuse: (_, request, ctx) => ctx.reply(request, { type: "fail", error: "no" }),
    read: (_, request, ctx) => ctx.reply(request, { type: "ok" }),
  },
  metrics: { writes: { event: "written", field: "writes", unit: "count", summary: "Writes so far" } },
});

test("the figures over a run are the protocol's own and what clients saw, without the last look", () => {
  const text = `version: 1
protocol: counting
nodes: 1
duration: 6s
network: { latency: 10ms }
workload: { clients: 1, until: 3s, final: { after: 1s }, script: [{ at: 1s, client: c1, write: a }, { at: 2s, client: c1, write: a }, { at: 2s, client: c1, refuse: a }] }`;
  const chunks: Uint8Array[] = [];
  run(parseScenario(text, { file: "-", protocols: () => counting, protocolNames: [] }), {
    write: (bytes) => void chunks.push(bytes),
  });
  const figures = figuresOf(openTrace(readTrace(Buffer.concat(chunks))).run);
  expect(figures.map(({ name, unit, greatest }) => [name, unit, greatest])).toEqual([
    ["writes", "count", 2],
    ["completed per second", "number", 40],
  ]);
  expect([1.01, 1.5, 2.01].map((seconds) => valueAt(figures[0]!, seconds * 1e9))).toEqual([1, null, 2]);
  const strip = { ...figures[0]!, everyNs: 5e8, values: [1, 8, 3] };
  expect([0, 0.51, 1.2].map((seconds) => partText(strip, seconds * 1e9, 1.3e9))).toEqual([
    "0.0s to 0.5s",
    "0.5s to 1.0s",
    "1.0s to 1.3s",
  ]);
  expect(figures[1]!.values.filter((value) => value !== 0)).toEqual([40, 40]);
});
