import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { findChromium } from "../../../sim/cli/view/chromium.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { syntheticTrace } from "../open.ts";
import { slow } from "../../cases.ts";

/** A PNG's width and height stand at the beginning of its first chunk. */
const sizeOf = (picture: Buffer): number[] => [picture.readUInt32BE(16), picture.readUInt32BE(20)];

test("view takes pictures of moments, without a window", slow, async ({ skip }) => {
  if (findChromium() === undefined && process.env["SPLITBRAIN_REQUIRE_BROWSER"] !== "1")
    return skip("no Chromium was found");
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "small.trace"), syntheticTrace(1_000));
  const pictures: Buffer[] = [];
  for (const at of ["100", "900"]) {
    const taken = await splitbrain(
      ["view", "small.trace", "--at", at, "--screenshot", `${at}.png`, "--size", "640x480"],
      { cwd },
    );
    expect(taken).toMatchObject({ code: 0, stdout: `${at}.png\n` });
    pictures.push(readFileSync(join(cwd, `${at}.png`)));
  }
  expect(pictures.map(sizeOf)).toEqual([
    [640, 480],
    [640, 480],
  ]);
  expect(pictures[0]!.equals(pictures[1]!)).toBe(false);
});

test.each([
  [["--screenshot", "run.trace"], "--screenshot takes the name of a .png or .jpg file, not 'run.trace'"],
  [["--screenshot", "a.png", "--size", "10x10"], "--size takes a width and a height in pixels"],
  [["--size", "640x480"], "--size cannot be used without --screenshot"],
  [["--screenshot", "a.png"], "there is no run to take a screenshot of"],
])("a picture that cannot be taken is refused: %s", async (args, message) => {
  const cwd = emptyFolder();
  const refused = await splitbrain(["view", ...args], { cwd, env: { CHROME_PATH: process.execPath } });
  expect(refused).toMatchObject({ code: 2, stderr: expect.stringContaining(message) as string });
  expect(existsSync(join(cwd, "a.png"))).toBe(false);
});
