import { expect, test } from "vitest";
import { slow } from "../../cases.ts";
import { planned, search } from "./search.ts";

const abd = { version: 1, protocol: "abd", duration: "1s", workload: { rate: "5/s", arrivals: "regular" } };

test("three nodes are the fewest that keep a majority after a crash", async () => {
  const experiment = { repeat: 1, minimize: "nodes", vary: { nodes: [2, 3] }, survive: "node", failover: "0s" };
  const { best, answer } = await search(planned({ ...abd, experiment }));
  expect(best).toMatchObject({ cell: "nodes 3", value: 3, tied: [] });
  expect(answer).toContain("the worst case is latency.p99 ");
});

test("the highest duration within a limit wins, however small its lead", async () => {
  // A write takes two round trips from the client to a majority.
  const vary = { "network.latency": ["10ms", "30ms", "10.01ms"] };
  const experiment = { repeat: 1, maximize: "network.latency", vary };
  const { best, answer } = await search(planned({ ...abd, expect: { "latency.max": "< 100ms" }, experiment }));
  expect(best).toMatchObject({ value: 10_010_000, tied: [] });
  expect(answer).toMatch(/The next best is \S+ 10ms\./);
});

test("a winner that lost no write is not presented as durable", slow, async () => {
  const file = { ...abd, duration: "3s", workload: { rate: "5/s", until: "1s", final: { after: "500ms" } } };
  const experiment = { repeat: 1, minimize: "nodes", vary: { nodes: [3] } };
  const answerFor = async (protocol: string) =>
    (await search(planned({ ...file, protocol, expect: { "writes.lost": "== 0" }, experiment }))).answer;
  expect(await answerFor("quorum-store")).toContain("0 for `writes.lost` is not guaranteed");
  // ABD is linearizable, which excludes lost writes.
  expect(await answerFor(file.protocol)).not.toContain("not guaranteed");
  expect((await search(planned({ ...file, experiment }))).answer).not.toContain("writes.lost");
});

test("`nodes` is the size of a placement", () => {
  const experiment = { minimize: "nodes", place: { nodes: [1, 2], among: ["us-east-1", "eu-west-1"] } };
  const { design } = planned({ ...abd, network: { regions: "aws" }, experiment }).sweep;
  expect(design!.objective.setting?.numbers).toEqual([1, 1, 2]);
});
