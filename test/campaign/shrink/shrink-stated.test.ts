// @module-tag extended
/** The law of shrinking: a counterexample's world is no harsher than the one that the user stated. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { readData, timeOf, type ScenarioData } from "../../../sim/campaign/shrink/data.ts";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { assertProperty, ms } from "../../../sim/index.ts";
import type { AnyProtocol } from "../../../sim/protocol.ts";
import { cases, slow } from "../../cases.ts";
import { emptyFolder } from "../../cli/cli.ts";
import { GENERATED, planOf } from "../shrink-support.ts";

/** It fails at its third request in any world, so every pass that removes a setting would succeed. */
const doomed: AnyProtocol = {
  name: "doomed",
  options: { quorum: { type: "integer", default: 1 } },
  boot: () => ({ requests: 0 }),
  onMessage: {},
  onTimer: {},
  onRequest: Object.fromEntries(
    ["read", "write", "cas"].map((name) => [
      name,
      (state: any, request: any, ctx: any) => {
        if (++state.requests === 3) throw new Error("the third request");
        ctx.reply(request, { type: "ok", value: null });
      },
    ]),
  ),
};

type Setting = readonly [section: string, key: string, value: unknown];

/** Without one of these, a message can be later, out of order or repeated, or the design is another. */
const PROTECTIVE: Setting[] = [
  ["network", "fifo", true],
  ["network", "transport", "tcp"],
  ["network", "latency", "100us..300us"],
  ["network", "links", [{ from: "n1", to: "n2", fifo: true }]],
  ["disk", "sync", "0s"],
  ["workload", "retry", false],
  ["workload", "timeout", "5s"],
  ["workload", "target", "sticky"],
  ["workload", "network", { fifo: true }],
  ["options", "quorum", 2],
];
const HARMFUL: Setting[] = [
  ["network", "loss", "1%"],
  ["network", "corrupt", "1%"],
  ["network", "bandwidth", "1Mbps"],
  ["network", "nodeBandwidth", "1Mbps"],
  ["clocks", "offset", "-1s..1s"],
  ["clocks", "drift", "100ppm"],
  ["disk", "write", "1ms"],
  ["cpu", "perMessage", "1ms"],
];

type Origin = "written" | "fixed" | "generated";

async function shrunk(settings: readonly Setting[], origin: Origin): Promise<any> {
  const data: any = { version: 1, protocol: "doomed", nodes: 2, duration: "2s", workload: { operations: { cas: 1 } } };
  for (const [section, key, value] of settings) data[section] = { ...data[section], [key]: value };
  const protocols = { doomed };
  const attempt = attempter(planOf(""), { protocols });
  const text = JSON.stringify(data);
  const stated = origin === "generated" ? GENERATED : { data: data as ScenarioData, isFixed: origin === "fixed" };
  const target = attempt(text).failures[0]!;
  return readData((await shrink(text, { attempt, protocols, target, stated, mostAttempts: 300 })).text);
}

test("a harmful setting goes only if it was generated, and a protective one stays", slow, async () => {
  const origins = fc.constantFrom<Origin>("written", "fixed", "generated");
  const law = fc.asyncProperty(fc.subarray(PROTECTIVE), fc.subarray(HARMFUL), origins, async (kept, harms, origin) => {
    const small = await shrunk([...kept, ...harms], origin);
    const isGenerated = origin === "generated";
    for (const [section, key, value] of [...kept, ...(isGenerated ? [] : harms)]) {
      // Once every link is ordered, the overrides that say the same are redundant.
      const isRedundant = small.network?.fifo === true && ["links", "network"].includes(key);
      const mayGo = isGenerated && (isRedundant || section === "options");
      if (!mayGo) expect(small[section]?.[key], `${section}.${key}`).toEqual(value);
    }
    for (const [section, key] of isGenerated ? harms : []) expect(small[section]?.[key], key).toBeUndefined();
    if (!isGenerated) expect(small.workload.script.map((step: object) => "cas" in step)).toEqual([true, true, true]);
  });
  const examples = (["written", "generated"] as const).map((origin) => [PROTECTIVE, HARMFUL, origin]);
  await fc.assert(law, { numRuns: cases(6), examples: examples as [Setting[], Setting[], Origin][] });
});

test("a constant latency stays constant, because the default one reorders messages", async () => {
  expect((await shrunk([["network", "latency", "7ms"]], "generated")).network).toEqual({ latency: "7ms" });
});

test("a link stays faster than the default, or constant", async () => {
  const latencyAfter = async (latency: string): Promise<string> => {
    const { network } = await shrunk([["network", "links", [{ from: "n1", to: "n2", latency }]]], "written");
    return network?.links?.[0].latency ?? network?.latency;
  };
  expect(await latencyAfter("100us..200us")).toBe("100us..200us");
  expect(await latencyAfter("3ms")).toBe("3ms");
});

test.each<Origin>(["written", "fixed"])("a %s script keeps its `to` and its keys", async (origin) => {
  const script = [1, 2, 3, 4].map((value) => ({ at: `${value}00ms`, client: "c1", to: "n2", write: "x", value }));
  const { workload } = await shrunk(
    [
      ["workload", "script", script],
      ["workload", "operations", undefined],
    ],
    origin,
  );
  expect(workload.script.map(({ to }: any) => to)).toEqual(["n2", "n2", "n2"]);
  expect(workload.script.map(({ write }: any) => write)).toEqual(["x", "x", "x"]);
});

test("a fixed cluster keeps its size, and no operation moves before a fixed `from`", async () => {
  const { nodes, workload } = await shrunk([["workload", "from", "400ms"]], "fixed");
  expect(nodes).toBe(2);
  expect(workload.script.map(({ at }: any) => timeOf(at)! >= ms(400))).toEqual([true, true, true]);
});

test("a property shrinks to the smallest of its `nodes`", slow, async () => {
  const broken: AnyProtocol = { ...doomed, onRequest: {}, onStart: () => expect.unreachable() };
  for (const seed of [1, 2, 3]) {
    const options = { nodes: [3, 4, 5], faults: [], seed, runs: 1, out: emptyFolder() };
    await expect(assertProperty(broken, options)).rejects.toThrow("nodes: 3");
  }
});

test("a property keeps `fixed` and its options", async () => {
  const fixed = { network: { fifo: true, loss: "2%" }, disk: { sync: "20ms" } };
  const ticking: AnyProtocol = {
    ...doomed,
    onRequest: {},
    onStart: (_, ctx) => ctx.setTimer("tick", ms(50)),
    onTimer: { tick: () => expect.unreachable() },
  };
  const options = { fixed, options: { quorum: 3 }, nodes: 2, runs: 1, out: emptyFolder() };
  const { message } = await assertProperty(ticking, options).catch((error) => error);
  for (const setting of ["fifo: true", "loss: 2%", "sync: 20ms", "quorum: 3"]) expect(message).toContain(setting);
});
