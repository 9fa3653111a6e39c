import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Redis } from "ioredis";

// A command whose reply was lost is not sent again, because the commands below are not idempotent.
const redis = new Redis(process.env.REDIS_URL, { autoResendUnfulfilledCommands: false, commandTimeout: 3000 });
redis.on("error", console.error);

const ifLocked = (call) => `if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(${call}) end`;

async function issueInvoice() {
  const token = randomUUID();
  while ((await redis.set("lock", token, "PX", 500, "NX")) === null) await sleep(100);
  const number = Number(await redis.lindex("invoices", -1)) + 1;
  await sleep(50); // Renders the invoice.
  // The bug: the lock may have expired by now. With the fix, the store checks the token when it writes.
  if (!process.env.FIXED) await redis.rpush("invoices", number);
  else if (!(await redis.eval(ifLocked("'RPUSH', KEYS[2], ARGV[2]"), 2, "lock", "invoices", token, number))) {
    throw new Error("the lock has expired");
  }
  await redis.eval(ifLocked("'DEL', KEYS[1]"), 1, "lock", token);
}

createServer(async (request, response) => {
  try {
    await issueInvoice();
  } catch (error) {
    console.error(error);
    response.statusCode = 500;
  }
  response.end();
}).listen(3000);
