import { open, rename } from "node:fs/promises";
import { setTimeout } from "node:timers/promises";

async function save() {
  const file = await open("/data/a.tmp", "w");
  await file.writeFile("one"); // write
  await file.sync(); // sync
  await rename("/data/a.tmp", "/data/a"); // rename
  await file.close();
}

await setTimeout(1000);
await save();
await fetch("http://peer/"); // send
Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); // wait
