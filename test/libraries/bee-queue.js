import assert from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import Queue from "bee-queue";

let queue;
const options = { redis: { host: "redis" }, isWorker: Boolean(process.env.WORKER), getEvents: false };
const open = () => (queue ??= new Queue("jobs", options).on("error", console.error));

if (process.env.WORKER) {
  open().process(2, () => sleep(200));
  open().checkStalledJobs(5000, (error) => error && console.error(error));
}

export async function client() {
  await open().createJob({}).save();
}

export async function check() {
  const { waiting, active } = await open().checkHealth();
  assert.equal(waiting + active, 0, `jobs are never completed: ${waiting} waiting, ${active} active`);
}
