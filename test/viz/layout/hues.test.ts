import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

function hueOf(hex: string): number {
  const [r = 0, g = 0, b = 0] = Buffer.from(hex, "hex");
  return (Math.atan2(Math.sqrt(3) * (g - b), 2 * r - g - b) * 180) / Math.PI;
}

test.each(["light", "dark"])("no term or message is within 45° of the hue of staleness in the %s theme", (theme) => {
  const css = readFileSync(new URL("../../../viz/style/tokens.css", import.meta.url), "utf8");
  const tokens = css.matchAll(/--(?<name>stale|term-\d|message-\d): light-dark\(#(?<light>\w+), #(?<dark>\w+)\)/g);
  const hues = new Map([...tokens].map(({ groups }) => [groups!["name"], hueOf(groups![theme]!)]));
  const near = [...hues].filter(([, hue]) => Math.abs(((hue - hues.get("stale")! + 540) % 360) - 180) < 45);
  expect([hues.size, near.map(([name]) => name)]).toEqual([16, ["stale"]]);
});
