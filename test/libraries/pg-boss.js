import assert from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import { always } from "splitbrain/assert";

const { default: PgBoss } = await import(process.env.WORKER ?? "pg-boss-10.1.1");
const isWorker = Boolean(process.env.WORKER);
const connectionString = "postgres://postgres@db/postgres";
const boss = new PgBoss({ connectionString, supervise: isWorker, schedule: false, maintenanceIntervalSeconds: 2 });
boss.on("error", (error) => always(error.code !== "23505", "maintenance does not violate a unique index"));

let started;
const start = async () => {
  await boss.start();
  await boss.createQueue("jobs", { policy: "stately", expireInSeconds: 3, retryLimit: 5 });
};

if (isWorker) {
  await start();
  await boss.work("jobs", { pollingIntervalSeconds: 0.5 }, () => sleep(500));
}

export async function client() {
  await (started ??= start());
  await boss.send("jobs", {});
}

export async function check() {
  await (started ??= start());
  assert.equal(await boss.getQueueSize("jobs", { before: "completed" }), 0, "jobs are never completed");
}
