import { expect, test } from "vitest";
import { splitbrain } from "../../cli/cli.ts";
import { folders } from "../../guests/async/support.ts";
import { isNightly, slow, slowCases } from "../../cases.ts";

/** Raft's elections among three nodes, without a log. */
const SERVER = `import fs from "node:fs"; import { createServer } from "node:http";
  const self = process.env.HOSTNAME, peers = ["kv-1", "kv-2", "kv-3"].filter((one) => one !== self);
  let [term, vote] = fs.existsSync("s") ? JSON.parse(fs.readFileSync("s", "utf8")) : [0, null], role, timer;
  function sync(path) { const fd = fs.openSync(path, "r"); fs.fsyncSync(fd); fs.closeSync(fd); }
  function save() {
    fs.writeFileSync("t", JSON.stringify([term, process.env.VOTE === "stored" ? vote : null]));
    sync("t"); fs.renameSync("t", "s"); sync(".");
  }
  const send = (kind, then) => peers.forEach((peer) =>
    fetch(["http:/", peer, kind, term, self].join("/"), { signal: AbortSignal.timeout(100) })
      .then((reply) => reply.json()).then(then, () => {}));
  function become(next) {
    if (role !== next) console.log(next, term);
    role = next; clearTimeout(timer);
    timer = role === "leader" ? setTimeout(become, 150, role) : setTimeout(elect, 300 + 300 * Math.random());
    if (role === "leader") send("beat");
  }
  function elect() {
    term += 1; vote = self; save(); become("candidate");
    send("vote", (granted) => granted === term && role === "candidate" && become("leader"));
  }
  createServer(({ url }, response) => {
    const [, kind, theirs, from] = url.split("/");
    if (+theirs > term) { term = +theirs; vote = null; }
    const accepts = +theirs === term && (kind === "beat" || vote === null);
    if (accepts) { vote ??= from; save(); become("follower"); }
    response.end(String(accepts && term));
  }).listen(80);
  become("follower");`;
const cwd = folders()({
  "server.mjs": SERVER,
  "test.mjs": `export const client = async () => void (await (await fetch("http://kv-1/")).text());`,
  "s.yaml": JSON.stringify({
    version: 1,
    services: { kv: { run: "server.mjs", count: 3, state: String.raw`^(?<role>\w+) (?<term>\d+)` } },
    test: "test.mjs",
    invariants: "raft",
    duration: "10s",
    workload: { service: "kv", clients: 1, rate: "1/s" },
  }),
});

/** Seeds 1 to 14 do not lose a vote at the right moment, so CI skips them. */
const HUNT = `hunt s.yaml --seed ${isNightly ? 1 : 15} --runs 32 --workers 1 --json`.split(" ");

test.each([["forgotten", [expect.stringContaining("election safety")]], ...slowCases(["stored", []])])(
  "a hunt finds two leaders in one term only if a restart loses the vote: %s",
  slow,
  async (vote, expected) => {
    const args = [...HUNT, "--set", `services.kv.env.VOTE=${vote}`];
    const { failures } = JSON.parse((await splitbrain(args, { cwd })).stdout);
    expect(failures.map(({ message }: { message: string }) => message)).toEqual(expected);
    for (const { scenario } of failures) {
      const fixed = await splitbrain(["run", scenario, "--set", "services.kv.env.VOTE=stored", "--json"], { cwd });
      expect(JSON.parse(fixed.stdout).verdict).toBe("pass");
    }
  },
);
