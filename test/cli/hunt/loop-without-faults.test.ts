/** A hunt tries a protocol out before its first run, so a loop that needs no fault is met there first. */
import { expect, test } from "vitest";
import { folderWith, huntJson } from "../hunting.ts";

const LOOPING = `export default {
  name: "looping",
  boot: () => ({}),
  onStart(_, ctx) {
    for (const peer of ctx.peers) ctx.send(peer, { type: "Hello" });
  },
  onRequest: {},
  onMessage: {
    Hello() {
      for (;;);
    },
  },
  swarm: { nodes: [3] },
};`;

test("a handler that never returns without any fault is reported with its seed", { timeout: 60_000 }, async () => {
  const { result } = await huntJson(
    ["./p.mjs", "--runs", "1", "--run-timeout", "1s"],
    folderWith({ "p.mjs": LOOPING }),
  );
  expect(result.verdict).toBe("unknown");
  expect(result.withoutVerdict).toMatchObject([{ seed: 1, message: expect.stringMatching(/within 1s.*Hello/) }]);
});
