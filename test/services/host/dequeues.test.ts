/** A test's dequeue removes the message itself, so one that times out or throws may have consumed it. */
import { expect, test } from "vitest";
import { check, formatHistory, readHistory } from "../../../sim/check/index.ts";
import { run } from "../../runs.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const folder = folders()({
  // It answers the pop of the messages in SLOW after 3 s, and never those in RESET or HANG. It drops those in DROP.
  "queue.cjs": `const queue = [];
    const isIn = (list, value) => (process.env[list] ?? "").split(",").includes(value);
    require("http").createServer(({ url, socket }, response) => {
      const [, verb, pushed] = url.split("/");
      if (verb === "push") return isIn("DROP", pushed) || queue.push(pushed), response.end("null");
      const value = queue.shift() ?? "null";
      if (isIn("RESET", value)) socket.destroy();
      else if (!isIn("HANG", value)) setTimeout(() => response.end(value), isIn("SLOW", value) ? 3000 : 0);
    }).listen(80);`,
  "test.mjs": `export const model = "bag";
    let pops = 0;
    const call = async (path) => (await fetch("http://" + path)).json();
    export const operations = {
      enqueue: ({ node, value }) => call(node + "/push/" + value),
      dequeue: ({ node }) => call(node + (++pops === 3 ? ":81" : "") + "/pop"),
    };`,
});
const { parse } = project(folder);

/** Enqueues 1 to 6, and dequeues three times, the last of them at a closed port. Then the queue is drained. */
function delivered(env: object) {
  const steps = [...Array<string>(6).fill("enqueue"), ...Array<string>(3).fill("dequeue")];
  const script = steps.map((f, at) => ({ at: `${100 * at + 100}ms`, client: "c1", [f]: "k1" }));
  const { result, history } = run(
    parse({
      services: { mq: { run: "queue.cjs", env } },
      test: "test.mjs",
      duration: "12s",
      workload: { clients: 1, script, timeout: "1s", final: { after: "5s" } },
      expect: { delivered: true },
    }),
  );
  const own = result.expectations.find(({ name }) => name === "delivered");
  const saved = readHistory(history.map(formatHistory).join("\n")).history;
  expect(check(saved, { model: "bag" }).verdict).toBe(own?.verdict);
  return own;
}

test("a message that a dequeue returns after its timeout was delivered", () => {
  expect(delivered({ SLOW: "1" })).toMatchObject({
    verdict: "pass",
    detail: "6 messages acknowledged and delivered; no duplicates.",
  });
});

test("neither that dequeue nor a refused connection explains another missing message", () => {
  expect(delivered({ SLOW: "1", DROP: "5" })).toMatchObject({
    verdict: "fail",
    detail: expect.stringMatching(/^1 of 6 acknowledged messages was lost.* 5 was never delivered/),
  });
});

test.each([{ RESET: "1" }, { HANG: "1" }, { RESET: "1", HANG: "2" }])(
  "a dequeue that gets no reply may have removed one message: %j",
  (env) => {
    expect(delivered(env)).toMatchObject({
      verdict: "unknown",
      detail: expect.stringContaining("with an unknown outcome may have removed"),
    });
  },
);

test("it cannot have removed two", () => {
  expect(delivered({ RESET: "1", DROP: "5" })).toMatchObject({
    verdict: "fail",
    detail: expect.stringMatching(/^At least 1 of 6 .* 2 messages are missing, and 1 dequeue with an unknown outcome/),
  });
});
