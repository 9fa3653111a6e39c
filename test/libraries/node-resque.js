// Each accepted job must run, or be in the failed queue. Every second job is delayed.
import assert from "node:assert/strict";
import { createServer } from "node:http";

const connection = { pkg: "ioredis", host: "redis", port: 6379, database: 0 };
const accepted = [];

async function call(method, url) {
  const response = await fetch(url, { method });
  if (!response.ok) throw new Error(`${url} returned ${response.status}`);
  return response.json();
}

function serve(handle) {
  createServer(async (request, response) => {
    try {
      response.end(JSON.stringify((await handle(...request.url.split("/").slice(1))) ?? null));
    } catch (error) {
      response.writeHead(500).end(error.message);
    }
  }).listen(80);
}

async function connect(part) {
  part.on("error", (error) => console.log(`error: ${error}`));
  await part.connect();
  return part;
}

async function start(part) {
  (await connect(part)).start();
  process.on("SIGTERM", () => part.end().then(() => process.exit()));
}

const roles = {
  async api({ Queue }) {
    const queue = await connect(new Queue({ connection }));
    serve(async (action, id) => {
      if (action === "now") return queue.enqueue("mail", "send", [id]);
      if (action === "later") return queue.enqueueIn(3000, "mail", "send", [id]);
      return (await queue.failed(0, -1)).map((job) => job.payload.args[0]);
    });
  },
  worker({ Worker }) {
    const jobs = { send: { perform: (id) => call("POST", `http://mail/send/${id}`) } };
    return start(new Worker({ connection, queues: ["mail"] }, jobs));
  },
  scheduler: ({ Scheduler }) => start(new Scheduler({ connection })),
};

const role = process.argv[2];
if (role in roles) await roles[role](await import("node-resque"));
if (role === "mail") {
  const sent = [];
  serve((action, id) => (action === "send" ? sent.push(id) : sent));
}

export async function client({ id, iteration }) {
  const job = `job-${id}-${iteration}`;
  const action = iteration % 2 ? "later" : "now";
  await call("POST", `http://api/${action}/${job}`);
  accepted.push({ job, kind: action === "later" ? "delayed" : "immediate" });
}

export async function check() {
  const ended = [...(await call("GET", "http://mail/sent")), ...(await call("GET", "http://api/failed"))];
  for (const { job, kind } of accepted) assert.ok(ended.includes(job), `the ${kind} ${job} neither ran nor failed`);
}
