// @module-tag real-time
// @module-tag programs
/** Raft's `addVoter` and `removeMember` succeed and fail where etcd's do. The real side waits for etcd's health checks. */
import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../../sim/index.ts";
import { isNightly } from "../cases.ts";
import { programTest } from "../programs.ts";
import { leaderOf, startCluster } from "./etcd.ts";

/** Whether each step succeeds. With one of three voters down: add a voter, remove a live one, remove the dead one. */
const ONE_DOWN = [false, false, true];
/** After a single node has added a voter that never starts: remove it, and write. */
const SINGLE = [false, false];

function simulate(nodes: number, commands: readonly object[]): boolean[] {
  const { faults, metrics } = run({
    version: 1,
    protocol: "raft",
    nodes,
    duration: "5s",
    workload: { clients: 1, script: [{ at: "4s", client: "c1", write: "k1" }] },
    faults: [
      { at: "1ms", join: "new" },
      { at: "2ms", crash: nodes === 1 ? "new" : ["new", "n3"] },
      ...commands.map((command, nth) => ({ at: `${nth + 1}s`, ...command })),
    ],
  } as any);
  return [...faults.slice(2).map(({ answer }) => answer?.type === "ok"), metrics["operations.ok"] === 1];
}

test("the simulated commands have etcd's outcomes", () => {
  const add = { addVoter: "new" };
  expect(simulate(3, [add, { removeMember: "n2" }, { removeMember: "n3" }])).toEqual([...ONE_DOWN, true]);
  expect(simulate(1, [add, { removeMember: "new" }]).slice(1)).toEqual(SINGLE);
});

/** The address of a member that never starts: it closes every connection. */
async function deadPeer(): Promise<string> {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const succeeds = (step: Promise<unknown>): Promise<boolean> =>
  step.then(
    () => true,
    () => false,
  );

if (isNightly) {
  programTest(["etcd"], "etcd with one of three voters down only removes that one", async () => {
    const members = await startCluster();
    const leader = await leaderOf(members);
    const [live, dead] = members.filter((member) => member !== leader);
    const [liveId, deadId] = [await live!.id(), await dead!.id()];
    dead!.child.kill("SIGKILL");
    await sleep(7_000); // etcd counts a peer once it has been connected for 5 seconds.
    const added = await succeeds(leader.addVoter(await deadPeer()));
    const removed = [await succeeds(leader.removeMember(liveId)), await succeeds(leader.removeMember(deadId))];
    expect([added, ...removed]).toEqual(ONE_DOWN);
  });

  programTest(["etcd"], "a single etcd member loses its quorum by adding a voter that never starts", async () => {
    const leader = await leaderOf(await startCluster(1));
    await leader.write("k", 1);
    const id = await leader.addVoter(await deadPeer());
    expect([await succeeds(leader.removeMember(id)), await succeeds(leader.write("k", 2))]).toEqual(SINGLE);
  });
}
