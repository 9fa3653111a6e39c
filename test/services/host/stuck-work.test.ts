/** A queue over HTTP whose jobs get stuck in several ways. The scenario's fault is the known cause. */
import { expect, test } from "vitest";
import { attempter, shrink } from "../../../sim/campaign/shrink/shrink.ts";
import { run } from "../../runs.ts";
import { detailLines } from "../../../sim/scenario/outcome/thrown.ts";
import { folders } from "../../guests/async/support.ts";
import { project } from "./support.ts";

const { parse } = project(
  folders()({
    // A take waits for a job. With LEASE_MS, the queue offers each job once more after that time.
    "queue.js": `import { createServer } from "node:http";
      const jobs = [], waiting = [], { LEASE_MS } = process.env;
      const match = () => jobs.length > 0 && waiting.length > 0 && waiting.pop().end(jobs.shift());
      const add = (id) => (jobs.push(id), match());
      createServer(({ url }, response) => {
        const [, verb, id] = url.split("/");
        if (verb === "take") return waiting.push(response), match();
        response.end("ok"), add(id);
        if (LEASE_MS) setTimeout(add, Number(LEASE_MS), id);
      }).listen(80);`,
    "worker.js": `import { request } from "node:http"; import { text } from "node:stream/consumers";
      setInterval(() => {}, 1e7);
      const post = (url) => new Promise((resolve, reject) =>
        request(url, { method: "POST", agent: false }, resolve).on("error", reject).end()).then(text);
      try {
        for (;;) {
          const id = await post("http://queue/take");
          await new Promise((resolve) => setTimeout(resolve, 500));
          await post("http://mail/" + id);
        }
      } catch {}`,
    "mail.js": `import { createServer } from "node:http"; const sent = [];
      createServer(({ method, url }, response) => {
        if (method === "POST") sent.push(url.slice(1));
        response.end(method === "POST" ? "ok" : JSON.stringify(sent));
      }).listen(80);`,
    "late.js": `import { createServer } from "node:http"; setTimeout(() => createServer().listen(80), 1e7);`,
    // It passes if the workload starts after 3.5 s.
    "early.js": `import assert from "node:assert"; let startMs;
      export const client = async () => void (startMs ??= Date.now() % 60_000);
      export const check = async () => assert.ok(startMs > 3500, "too early");`,
    // Redis's side of the wire: a restart forgets the scripts.
    "scripts.js": `import { createServer } from "node:net"; let isLoaded = false;
      createServer((socket) => socket.once("data", (data) => {
        isLoaded ||= String(data).includes("LOAD");
        socket.end(isLoaded ? "+ab12\\r\\n" : "-NOSCRIPT No matching script\\r\\n");
      })).listen(6379);`,
    "api.js": `import { createServer } from "node:http"; import { connect } from "node:net";
      import { text } from "node:stream/consumers";
      function send(...words) {
        const socket = connect(6379, "redis");
        socket.write(["*3", ...words.flatMap((word) => ["$" + word.length, word]), ""].join("\\r\\n"));
        return text(socket).catch(() => "-");
      }
      await send("SCRIPT", "LOAD", "return 1");
      createServer(async (_, response) =>
        response.writeHead((await send("EVALSHA", "ab12", "0"))[0] === "+" ? 200 : 500).end()).listen(80);`,
    "calls.js": `export async function client() { if (!(await fetch("http://api/")).ok) throw new Error("failed"); }`,
    "test.js": `import assert from "node:assert";
      export const client = async () => void (await (await fetch("http://queue/add/job-7", { method: "POST" })).text());
      export async function check() {
        const { length } = await (await fetch("http://mail/")).json();
        assert.equal(length, 1, "job-7 ran " + length + " times");
      }`,
  }),
);

/** The job is queued at 1 s, and takes 500 ms. */
function explained(fault: object, env?: object, isOutOfTime?: () => boolean) {
  const services = {
    queue: { run: "./queue.js", env },
    mail: { run: "./mail.js" },
    worker: { run: "./worker.js", after: "queue" },
  };
  const workload = { clients: 1, script: [{ at: "1s", client: "c1" }], until: "2s" };
  const faults = [{ for: "100ms", ...fault }];
  const { result } = run(parse({ services, test: "./test.js", workload, faults }), { explains: true, isOutOfTime });
  const { failures, longerRun } = result.services!;
  return { job: failures[0]?.story?.job, longerRun, text: detailLines(result, "check").join(" ") };
}

test("a longer run that a hunt has no time for claims nothing about a recovery", () => {
  const { job, text } = explained({ at: "1200ms", kill: "worker" }, undefined, () => true);
  expect(job?.id).toBe("job-7");
  expect(text).toContain("time ran out");
  expect(text).not.toContain("does not recover");
});

test("a job is followed to the worker that died with it, and a longer run does not recover", () => {
  const { job, longerRun, text } = explained({ at: "1200ms", kill: "worker" });
  expect(job).toMatchObject({
    id: "job-7",
    take: { client: "worker", text: "POST /take", isReceived: true },
    holder: { end: { name: "kill", atNs: 1.2e9 } },
    lastWrite: { text: "POST /add/job-7" },
    missing: { server: "mail", text: "POST /job-7", source: "rerun" },
  });
  expect(longerRun?.failedNs).toBeGreaterThan(360e9);
  expect(text).toMatch(/Stuck work: job-7 .* of worker at 1\.200s.* A longer run does not recover/);
});

test("shrinking first tries the call and the fault of the job's story", async () => {
  const services = { queue: { run: "./queue.js" }, mail: { run: "./mail.js" }, worker: { run: "./worker.js" } };
  const pauses = [2, 3, 4, 5, 6, 7].map((n) => ({ at: `${n * 400 + 1000}ms`, for: "10ms", pause: "mail" }));
  const { source, protocol } = parse({
    services: { ...services, worker: { ...services.worker, after: "queue" } },
    test: "./test.js",
    workload: { clients: 1, script: [{ at: "1s", client: "c1" }], until: "2s" },
    faults: [{ at: "1200ms", for: "100ms", kill: "worker" }, ...pauses],
  });
  const protocols = { [protocol.name]: protocol };
  const attempt = attempter({ text: source, file: "-", overrides: [], mostEvents: 1e6 }, { protocols });
  const [target] = (await attempt(source)).failures;
  // The other attempt is the control without faults.
  const { text, faults } = await shrink(source, { attempt, protocols, target: target!, mostAttempts: 2 });
  expect([faults, text]).toEqual([1, expect.stringContaining("kill: worker")]);
});

test("a longer run brackets a recovery that takes 310 s", () => {
  const { longerRun } = explained({ at: "1200ms", kill: "worker" }, { LEASE_MS: 310_000 });
  expect(longerRun?.failedNs).toBeLessThan(311.6e9);
  expect(longerRun?.recoveredNs).toBeGreaterThan(311.5e9);
  expect(longerRun!.recoveredNs! / longerRun!.failedNs).toBeLessThan(1.3);
});

test("a longer run waits as long as the original for a service that does not listen", () => {
  const services = { late: { run: "./late.js" } };
  const workload = { clients: 1, script: [{ at: "100ms", client: "c1" }], until: "1s" };
  const faults = [{ at: "200ms", for: "10ms", pause: "late" }];
  const { result } = run(parse({ services, test: "./early.js", duration: "3s", workload, faults }), { explains: true });
  expect(result.services!.longerRun).toEqual({ name: "check", failedNs: expect.any(Number) });
});

test.each([
  ["crash", "halfOpen"],
  ["kill", "stopped"],
])("after a %s of the queue, the worker that takes no job is %s", (name, state) => {
  const { job } = explained({ at: "500ms", [name]: "queue" });
  expect(job?.take).toBeUndefined();
  expect(job?.consumers).toMatchObject({ state, nodes: ["worker"], fault: { name, nodes: ["queue"] } });
});

test("a worker that survives an outage, and drops its job, is not said to have died", () => {
  const { job } = explained({ at: "1450ms", kill: "mail" });
  expect(job?.holder).toEqual({ node: "worker", fault: { name: "kill", nodes: ["mail"], atNs: 1.45e9 } });
});

test("a job whose effect was made, and then lost, is not stuck", () => {
  const { job, text } = explained({ at: "1800ms", kill: "mail" });
  expect(job).toBeUndefined();
  expect(text).toContain("POST /job-7");
});

test("`recovers` names the service whose requests get an error, and not a worker that is idle", () => {
  const services = {
    redis: { run: "./scripts.js" },
    api: { run: "./api.js", after: "redis" },
    queue: { run: "./queue.js" },
    worker: { run: "./worker.js", after: "queue" },
  };
  const faults = [{ at: "1200ms", for: "100ms", kill: "redis" }];
  const workload = { clients: 1, rate: "2/s", arrivals: "regular" };
  const { result } = run(
    parse({ services, test: "./calls.js", workload, faults, expect: { recovers: { within: "3s" } } }),
  );
  expect(result.expectations[0]?.detail).toMatch(/^api never recovered .* on redis fails with `NOSCRIPT/);
});
