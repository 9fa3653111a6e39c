import assert from "node:assert";
import { Redis } from "ioredis-5.11.1";

const { Queue, Worker } = await import(process.env.WORKER ?? "bullmq");
const connection = new Redis({ host: "redis", maxRetriesPerRequest: null }).on("error", console.error);
if (process.env.WORKER) new Worker("jobs", async () => {}, { connection }).on("error", console.error);

let queue;
const open = () => (queue ??= new Queue("jobs", { connection }).on("error", console.error));

export async function client() {
  await open().add("job", {});
}

export async function check() {
  assert.equal(await open().getJobCountByTypes("waiting", "active"), 0, "jobs are never completed");
}
