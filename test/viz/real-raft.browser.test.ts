// @module-tag browser
/** The replay of real programs that report their state and log. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect } from "vitest";
import { splitbrain } from "../cli/cli.ts";
import { bash, storeProject } from "../services/commands/support.ts";
import { slowBrowserTest } from "./browser.ts";
import { replayDrawn } from "./idle.ts";

/** kv-2 wins term 2 without the entry that kv-1 has committed. */
const SERVER = `term=\${HOSTNAME#kv-}; sleep 0.$term
  record '{"state": {"role": "leader", "term": '$term'}}'
  record '{"entry": {"index": 1, "term": '$term', "value": "x='$term'"}}'
  record '{"state": {"role": "leader", "term": '$term', "commit": 1, "last": 1}}'
  sleep 9`;

if (process.platform === "linux")
  slowBrowserTest("it shows the leaders, the diverging logs and the violation, in that order", async (page) => {
    const services = { kv: { count: 2, command: bash(SERVER) } };
    const cwd = storeProject({
      "s.yaml": JSON.stringify({ version: 1, services, invariants: "raft", duration: "1s" }),
    });
    const { stdout } = await splitbrain(["export", "s.yaml"], { cwd });
    await page.goto(pathToFileURL(join(cwd, stdout.split("\n")[0]!)).href);
    await replayDrawn(page);
    const steps = [
      "kv-1 is the leader (term 1",
      "kv-2 becomes the leader (term 2",
      "diverge at index 1",
      "completeness",
    ];
    expect(await page.locator(".step").allTextContents()).toEqual(steps.map((one) => expect.stringContaining(one)));
    await page.click(".tab.of-state");
    expect(await page.locator("body").innerText()).toContain("conflict with kv-2, the newest leader");
  });
