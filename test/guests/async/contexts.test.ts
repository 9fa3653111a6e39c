/** A context that earlier boots have used must behave as a new one. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { forgetContexts } from "../../../sim/guests/async/contexts.ts";
import { folders, load, moduleOf, simulate } from "./support.ts";

const folderWith = folders();

test.each([
  ["can be undone", ""],
  ["cannot be undone", "Object.freeze(Math);"],
])("a boot sees nothing of earlier ones, whose changes %s", (_, last) => {
  const source = moduleOf(`const fs = require("fs"), http = require("http"), events = require("events");
    console.log(RegExp.$1, globalThis.leak, [].leak, fs.readFile.leak, process.env.LEAK, process.argv.length);
    console.log(process.listenerCount("exit"), events.defaultMaxListeners, Object.isFrozen(Math), Math.random());
    console.log(fs.openSync("f", "a"), +setTimeout(Object, 1e6), Object.keys(http.globalAgent.freeSockets));
    console.count();
    http.createServer((_, response) => response.end()).listen(80);
    http.get("http://localhost", (response) => response.resume());
    console.log((await fetch("http://localhost")).status);
    globalThis.leak = Array.prototype.leak = process.env.LEAK = /(1)/.exec("1")[1];
    fs.readFile = Object.assign(() => {}, { leak: 1 });
    process.on("exit", Object).argv.push("a");
    events.defaultMaxListeners = 1;
    delete globalThis.fetch; ${last}`);
  const node = load(join(folderWith({ "node.ts": source }), "node.ts"));
  const scenario = { duration: "2s", faults: [{ at: "1s", for: "100ms", crash: "n1" }] };
  forgetContexts();
  const [first, ...later] = [1, 2, 3]
    .map(() => simulate(node, scenario))
    .map(({ lines, digest }) => ({ lines, digest }));
  expect(first?.lines.filter((line) => line === "200")).toHaveLength(2);
  expect(later).toEqual([first, first]);
});

test("every file of the environment that keeps state also resets it", () => {
  const folder = fileURLToPath(new URL("../../../sim/guests/async/env/", import.meta.url));
  // What these keep is the same in every boot, or is set at each.
  const constant = /(async-functions|callable|clock|modules|promise|reset|url)\.ts$/;
  const forgetful = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => {
    const text = name.endsWith(".ts") && !constant.test(name) ? readFileSync(join(folder, name), "utf8") : "";
    return /^(export )?(let |const .* = (new (Map|Set)(<.*>)?\(\)|\[\]);)/m.test(text) && !text.includes("onReset(");
  });
  expect(forgetful).toEqual([]);
});
