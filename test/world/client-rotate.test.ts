/** `workload.retry.rotate`: a client reaches a node that is up after at most one timeout for each that is not. */
import { describe, expect, test } from "vitest";
import { ms, seconds } from "../../sim/kernel/time.ts";
import { dated } from "../cases.ts";
import { attempts, closed, play, retry, type Answer } from "./clients.ts";

const nodes = ["n1", "n2", "n3", "n4", "n5", "n6", "n7"];
const down = ["n1", "n2", "n3"];

/** An operation times out after two attempts, so a client must remember silent nodes across operations. */
function requested(answer: Answer, rotate: boolean, target = "any", seed = 1): string[] {
  const workload = closed(ms(1), { target, timeout: ms(300), retry: { ...retry, rotate } } as never);
  return attempts(play(answer, workload, { nodes, seed, duration: seconds(60) })).map(([, node]) => node);
}

function longestSeries(requests: readonly string[]): number {
  const series = requests.map((node) => (down.includes(node) ? "x" : " ")).join("");
  return Math.max(...series.split(" ").map(({ length }) => length));
}

describe("with three of seven nodes down", () => {
  const answer: Answer = (_, ctx) => (down.includes(ctx.self) ? undefined : { type: "ok" });

  test("a client that rotates tries each at most once in a row, and one that does not tries more", () => {
    expect(longestSeries(requested(answer, true))).toBe(down.length);
    expect(longestSeries(requested(answer, false))).toBeGreaterThan(down.length);
  });

  test("it tries them again after a result", () => {
    expect(new Set(requested(answer, true).slice(100))).toEqual(new Set(nodes));
  });
});

test.each(["any", "leader", "sticky", "nearest"])("if no node responds, a %s client tries them in turn", (target) => {
  const requests = requested(() => undefined, true, target, dated(1));
  const round = requests.slice(0, nodes.length);
  expect(round.toSorted()).toEqual(nodes);
  expect(requests.slice(nodes.length, 3 * nodes.length)).toEqual([...round, ...round]);
});
