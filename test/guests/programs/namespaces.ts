import { spawnSync } from "node:child_process";
import { describe, expect, onTestFinished, vi } from "vitest";
import { Sandbox } from "../../../sim/guests/programs/sandbox.ts";
import { programTest, stubEnv } from "./support.ts";

/** util-linux decides this, so that a fault in our own set-up fails the tests instead of skipping them. */
export const allowsNamespaces = (uid = process.getuid?.()): boolean => {
  const flags = [...(uid === 0 ? [] : ["--user", "--map-root-user"]), "--mount", "--net", "--ipc"];
  const user = uid === process.getuid?.() ? {} : { uid, gid: uid };
  return spawnSync("unshare", [...flags, "mount", "-t", "tmpfs", "none", "/tmp"], user).status === 0;
};

/** Runs a test with namespaces and without them, and checks that each of its instances ran that way. */
export function inBothModes(name: string, body: () => Promise<void> | void, needs: string[] = []): void {
  for (const isWanted of [true, false]) {
    const test = async (): Promise<void> => {
      stubEnv({ SPLITBRAIN_NAMESPACES: isWanted ? "" : "0" });
      const reset = vi.spyOn(Sandbox.prototype, "reset");
      onTestFinished(() => reset.mockRestore());
      await body();
      const modes = reset.mock.contexts.map((sandbox) => (sandbox as Sandbox).hasNamespaces);
      expect([...new Set(modes)]).toEqual([isWanted]);
    };
    describe.skipIf(isWanted && !allowsNamespaces())(isWanted ? "with namespaces" : "without namespaces", () => {
      programTest(name, test, needs);
    });
  }
}
