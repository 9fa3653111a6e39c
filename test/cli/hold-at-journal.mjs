/** Preloaded into a campaign by `startHeld`. Blocks the process once its journal matches, while a marker file exists. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

const { journal, pattern, marker } = JSON.parse(process.env["SPLITBRAIN_TEST_HOLD"] ?? "");
const { writeFileSync } = fs;
const POLL_MS = 5;
let wasHeld = false;

function holdIfDue() {
  if (wasHeld || !fs.existsSync(journal) || !new RegExp(pattern).test(fs.readFileSync(journal, "utf8"))) return;
  wasHeld = true;
  fs.mkdirSync(marker);
  while (fs.existsSync(marker)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
}

fs.writeFileSync = (/** @type {unknown[]} */ ...args) => {
  Reflect.apply(writeFileSync, fs, args);
  holdIfDue();
};
syncBuiltinESMExports();
