import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { Worker } from "node:worker_threads";

const [random] = await once(
  new Worker("require('worker_threads').parentPort.postMessage(Math.random())", { eval: true }),
  "message",
);
const year = String(execFileSync("date", ["+%Y"])).trim();
createServer((_, response) => setTimeout(() => response.end(`${year} ${random + Math.random()}`), 100)).listen(80);
