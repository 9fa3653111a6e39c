import assert from "node:assert";

const { Queue, Worker } = await import(process.env.WORKER ?? "bullmq");
const connection = { host: "redis" };
if (process.env.WORKER) new Worker("jobs", async () => {}, { connection }).on("error", console.error);

let queue;
const open = () => (queue ??= new Queue("jobs", { connection }).on("error", console.error));

export async function client() {
  await open().add("job", {});
}

export async function check() {
  assert.equal(await open().getJobCountByTypes("waiting", "active"), 0, "jobs are never completed");
}
