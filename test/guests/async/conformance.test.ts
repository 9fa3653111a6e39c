import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { folders, load, moduleOf, simulate } from "./support.ts";

const programs = fileURLToPath(new URL("programs/", import.meta.url));
const folderWith = folders();

// In real Node.js, a stalled process can see a timer before the I/O that usually precedes it. The simulated output is
// the same in every attempt, so a retry cannot hide output that real Node.js never prints.
test.each(readdirSync(programs))("%s prints the same in a node as in real Node.js", { retry: 3 }, (name) => {
  const options = { cwd: folderWith(), env: { TZ: "UTC" }, encoding: "utf8", timeout: 60_000 } as const;
  const real = execFileSync(process.execPath, ["--no-deprecation", programs + name], options);
  const { lines } = simulate(load(programs + name, moduleOf(`await import("./${name}");`)));
  expect(real.split("\n").length).toBeGreaterThan(5);
  expect(`${lines.join("\n")}\n`).toBe(real);
});
