import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";
import { always } from "splitbrain/assert";

const { Mutex } = await import(process.env.PACKAGE);
const redis = new Redis({ host: "redis" }).on("error", console.error);

for (;;) {
  let isReleased = false;
  const onLockLost = () => always(!isReleased, "onLockLost is not called after release() has returned");
  const mutex = new Mutex(redis, "resource", { lockTimeout: 2000, refreshInterval: 100, onLockLost });
  try {
    await mutex.acquire();
    await sleep(Math.random() * 120);
    await mutex.release();
    isReleased = true;
    always(!mutex.isAcquired, "a released mutex is not acquired");
  } catch (error) {
    console.error(error);
  }
}
