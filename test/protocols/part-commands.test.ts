/** A part adapts its options to its own commands, as it would if it ran alone. */
import { expect, test } from "vitest";
import { protocols, run } from "../../sim/index.ts";
import { optionsOfPart } from "../../sim/protocol/parts/instances.ts";
import { load } from "../../sim/scenario/load.ts";

// Ongaro's dissertation, §4.2.3. controller-4 lags, so it has not seen the removal when controller-5 campaigns.
test("a removed node does not depose the leader of an embedded Raft", () => {
  const { metrics } = run(`version: 2
protocol: primary-backup
options: { config: { membership: single, preferredLeader: controller-1 } }
roles: { controller: 5, database: 2 }
duration: 4s
workload: { clients: 2, rate: 20/s, until: 3s }
faults:
  - { at: 500ms, slow: { link: [controller-1, controller-4], by: 80ms } }
  - { at: 700ms, slow: { link: [controller-1, controller-4], by: 80ms } }
  - { at: 900ms, slow: { link: [controller-1, controller-4], by: 80ms } }
  - { at: 1100ms, slow: { link: [controller-1, controller-4], by: 80ms } }
  - { at: 1500ms, block: { from: [controller-1, controller-2, controller-3], to: controller-5 } }
  - { at: 1510ms, config/removeMember: controller-5 }
expect: { config.leader.changes: "== 1" }
`);
  expect(metrics["config.leader.changes"]).toBe(1);
});

test("an instance does not get another instance's commands", () => {
  const text = `protocol: sharded-transactions
options: { shard: { membership: single } }
faults: [{ at: 1s, shard-2/removeMember: random }]`;
  const { protocol, world } = load({ text, file: "-", protocols });
  const optionsOf = (part: string) => optionsOfPart(protocol, world.options as never, part);

  expect(optionsOf("shard-2")).toEqual({ ...optionsOf("shard-1"), changesMembership: true });
  expect(optionsOf("shard-1")).not.toHaveProperty("changesMembership");
});
