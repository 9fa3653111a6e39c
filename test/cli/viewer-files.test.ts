/** The cache of the packed viewer never returns another build's, or a damaged one. */
import { readFileSync, renameSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { pageViewer } from "../../sim/cli/export/viewer-files.ts";
import { cacheFolder } from "../../sim/guests/programs/cache.ts";
import { hashOf } from "../../viz/policy.node.ts";
import { emptyFolder } from "./cli.ts";

test.skipIf(process.platform === "win32")("the viewer is packed again only if its files or the cache changed", () => {
  vi.stubEnv("XDG_CACHE_HOME", emptyFolder());
  onTestFinished(() => void vi.unstubAllEnvs());
  const folder = emptyFolder();
  for (const name of ["index-a.css", "index-a.js", "worker-a.js"]) writeFileSync(join(folder, name), `/* ${name} */`);
  const entry = join(cacheFolder(), "viewer");
  const first = pageViewer(folder, undefined);

  utimesSync(entry, 1, 1);
  expect(pageViewer(folder, undefined)).toEqual(first);
  expect(statSync(entry).mtimeMs).toBe(1000);

  writeFileSync(entry, readFileSync(entry, "utf8").replace("<script", "<scrapt"));
  expect(pageViewer(folder, undefined)).toEqual(first);

  renameSync(join(folder, "index-a.js"), join(folder, "index-b.js"));
  writeFileSync(join(folder, "index-b.js"), "rebuilt");
  expect(pageViewer(folder, undefined).codeHash).toBe(hashOf("rebuilt"));
});
