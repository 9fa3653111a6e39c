import { setTimeout as sleep } from "node:timers/promises";
import { makeWorkerUtils, run } from "graphile-worker";
import { always } from "splitbrain/assert";

const connectionString = "postgres://postgres@db/postgres";

if (process.env.LOCAL_QUEUE) {
  let running = 0;
  const task = async () => {
    always((running += 1) === 1, "one job of a named queue runs at a time");
    await sleep(200);
    running -= 1;
  };
  const worker = { concurrentJobs: 4, localQueue: { size: Number(process.env.LOCAL_QUEUE) } };
  await run({ connectionString, taskList: { task }, crontab: "", preset: { worker } });
}

let utils;

export async function client() {
  utils ??= await makeWorkerUtils({ connectionString });
  await utils.addJob("task", {}, { queueName: "serial" });
}
