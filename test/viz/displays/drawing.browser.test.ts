// @module-tag browser
import { expect } from "vitest";
import { run as runScenario } from "../../runs.ts";
import { parse } from "../../determinism/scenarios.ts";
import { serveViewer, slowBrowserTest } from "../browser.ts";
import { drawn } from "../idle.ts";

function traceOf(text: string): Uint8Array {
  const chunks: Uint8Array[] = [];
  runScenario(parse(`version: 1\nduration: 1s\n${text}`), { write: (bytes) => void chunks.push(bytes) });
  return Buffer.concat(chunks);
}

slowBrowserTest(
  "the cluster's picture has what nodes hold, zones with their names, and a crowd in numbers",
  async (page) => {
    const workload = "workload: { clients: 1, rate: 40/s, keys: { count: 2 }, operations: { write: 1 } }";
    const base = await serveViewer({
      copies: traceOf(
        `protocol: lww-register\nnodes: { eu: 2, us: 1 }\n${workload}\nfaults: [{ at: 100ms, partition: [[zone(eu)], [zone(us)]] }]\nexpect: { invariants: true }`,
      ),
      crowd: traceOf(`protocol: gossip-rumours\nnodes: 150\n${workload}`),
    });
    await page.goto(`${base}copies/#t=900000000`);
    const copy = page.locator(".node[data-node=us-1] .copy");
    await expect.poll(() => copy.count()).toBe(1);
    await expect.poll(() => page.locator(".area-name").allTextContents()).toEqual(["eu", "us"]);
    await page.selectOption(".key-choice", "k2");
    await expect.poll(() => page.locator(".key-choice option:checked").textContent()).toBe("key k2");
    // Cut off from each other, one side has written last.
    await expect.poll(() => page.locator(".copy.is-older").count()).toBeGreaterThan(0);

    await page.goto(`${base}crowd/#t=900000000&sel=n77`);
    await expect.poll(() => page.textContent(".cluster-callout")).toContain("n77");
    await drawn(page);
    expect(await page.locator(".cluster .node").count()).toBe(0);
    const [, ...counts] = /\b(\d+) latest/.exec((await page.textContent(".cluster-counts")) ?? "") ?? [];
    expect(Number(counts[0])).toBeGreaterThan(0);
  },
);

slowBrowserTest("nodes that are not in the cluster are told from those that are down", async (page) => {
  const faults = "faults: [{ at: 100ms, leave: n2 }, { at: 200ms, crash: n3 }, { at: 900ms, join: n4 }]";
  const base = await serveViewer({
    members: traceOf(`protocol: counter\nnodes: 3\n${faults}\nexpect: { invariants: true }`),
  });
  await page.goto(`${base}members/#t=500000000&sel=n2`);
  const after = async (selector: string): Promise<string[]> =>
    (await page.locator(selector).allTextContents()).slice(1);
  await expect.poll(() => after(".node-role")).toEqual(["left", "down", "not joined"]);
  await expect.poll(() => after(".lane-role")).toEqual(["left", "down", "not joined"]);
  await expect.poll(() => page.textContent(".event-sentence")).toBe("n2 has left");
});

slowBrowserTest("a node that was upgraded shows its version", async (page) => {
  const base = await serveViewer({
    upgraded: traceOf(
      "protocol: counter\nnodes: 3\nfaults: [{ at: 100ms, upgrade: n2, to: 2 }]\nexpect: { invariants: true }",
    ),
  });
  await page.goto(`${base}upgraded/#t=500000000&sel=n2`);
  const shows = async (selector: string): Promise<boolean[]> =>
    (await page.locator(selector).allTextContents()).map((text) => text.endsWith("v2"));
  await expect.poll(() => shows(".node-role")).toEqual([false, true, false]);
  await expect.poll(() => shows(".lane-role")).toEqual([false, true, false]);
  await expect.poll(() => page.textContent(".event-sentence")).toBe("n2 is up (copy), version 2");
});
