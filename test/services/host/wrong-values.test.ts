/** One reset repeats job-5 and loses job-40. Each test tolerates one of the two, so the other is the known cause. */
import { expect, test } from "vitest";
import { storyLines } from "../../../sim/explain/data/report.ts";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const testOf = (path: string, assertion: string): string => `import assert from "node:assert";
  export const client = async () => void (await (await fetch("http://queue/fill", { method: "POST" })).text());
  export async function check() {
    const read = await (await fetch("http://ledger/${path}")).json();
    ${assertion};
  }`;

const { parse } = project(
  folders()({
    "queue.js": `import { createServer } from "node:http"; const jobs = [];
      createServer(({ url }, response) => {
        if (url === "/fill") jobs.push("job-5", "job-40", "job-7");
        response.end(url === "/fill" ? "ok" : jobs.shift());
      }).listen(80);`,
    "worker.js": `import { setTimeout as sleep } from "node:timers/promises";
      const post = (url) => fetch(url, { method: "POST" }).then((one) => one.text())
        .catch(() => sleep(100).then(() => post(url)));
      await Promise.all([fetch("http://ledger/list").then((one) => one.text()), sleep(1500)]);
      for (let job = await post("http://queue/take"); job; )
        [, job] = await Promise.all([post("http://ledger/add/" + job), post("http://queue/take")]);
      setInterval(() => {}, 1e7);`,
    "ledger.js": `import { createServer } from "node:http"; const list = [];
      createServer(({ method, url }, response) => {
        if (method === "POST") list.push(url.slice(5));
        const sum = list.reduce((total, job) => total + Number(job.slice(4)), 0);
        response.end(JSON.stringify(method === "POST" ? "ok" : url === "/sum" ? { sum } : list));
      }).listen(80);`,
    "count.js": testOf("list", `assert.equal(new Set(read).size, 3, "too few jobs ran")`),
    "sum.js": testOf("sum", `assert.ok(read.sum >= 52, "the sum is too low")`),
    "once.js": testOf(
      "list",
      `assert.ok(read.length > 1, "no jobs ran"); assert.notEqual(read[0], read[1], read[0] + " ran twice")`,
    ),
  }),
);

function explained(file: string) {
  const services = { queue: { run: "./queue.js" }, ledger: { run: "./ledger.js" }, worker: { run: "./worker.js" } };
  const workload = { clients: 1, script: [{ at: "500ms", client: "c1" }], until: "1s" };
  const faults = [{ when: "sending(HTTP POST /add)", after: "8ms", reset: "worker" }];
  const scenario = parse({ services, test: file, workload, faults, network: { latency: "5ms" }, duration: "3s" });
  const story = run(scenario, { explains: true }).result.services!.failures[0]!.story!;
  return { story, text: storyLines(story).join(" ") };
}

test("a repeat is not named as the cause if a member is also missing", () => {
  const { story, text } = explained("./count.js");
  expect(story.differences).toEqual([
    { read: "GET /list", type: "missing", values: ["job-40"], count: 1 },
    { read: "GET /list", type: "repeated", values: ["job-5"], count: 1 },
  ]);
  expect(story.pattern).toBeUndefined();
  expect(text).toContain("POST /take → 200 job-40");
  expect(text).not.toContain("Usual fix");
});

test("a repeat does not explain a sum that is too low", () => {
  const { story, text } = explained("./sum.js");
  expect(text).toContain("has sum = 17 instead of 52");
  expect([story.pattern, ...(story.possiblePatterns ?? [])]).not.toContain("retry");
});

test("a repeat is named if the message has the repeated member", () => {
  const { story } = explained("./once.js");
  expect(story).toMatchObject({ pattern: "retry", differences: [{ type: "repeated", values: ["job-5"] }] });
});
