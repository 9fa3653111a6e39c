import { expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { run } from "../../sim/index.ts";
import { slow } from "../cases.ts";

it("a region's crash has a note about messages in flight, and with an isolation it loses them instead", slow, () => {
  const resultWith = (...kinds: string[]) =>
    run({
      version: 1,
      protocol: "primary-backup",
      options: { replication: "asynchronous" },
      roles: { controller: 3, database: { east: 1, west: 2 } },
      duration: "5s",
      network: { latency: "1ms", zones: { "east-west": "40ms" } },
      workload: {
        rate: "200/s",
        arrivals: "regular",
        keys: { count: 1 },
        operations: { add: 1 },
        from: "1.8s",
        until: "2s",
      },
      faults: kinds.map((kind) => ({ at: "2s", [kind]: "zone(east)" })),
    } as any);
  const [crashed, isolated] = [resultWith("crash"), resultWith("isolate", "crash")];
  expect([crashed.metrics["writes.lost"], crashed.notes]).toEqual([0, [expect.stringMatching(/in flight.*isolate/)]]);
  expect(isolated.notes).not.toContainEqual(expect.stringContaining("in flight"));
  // 200 writes a second for 40 ms, less those that were not acknowledged yet.
  expect(isolated.metrics["writes.lost"]).toSatisfy((lost: number) => lost >= 6 && lost <= 9);
});

it("a custom protocol's limits see the faults that took effect, and one that throws is reported", () => {
  const limits = [
    ({ faults }: any) => faults.map(({ fault }: any) => fault).join(),
    () => undefined,
    () => JSON.parse(""),
  ];
  const { notes } = run({
    version: 1,
    protocol: { ...protocols["abd"]!, name: "limited", limits },
    duration: "100ms",
    faults: [
      { at: "10ms", crash: "n1" },
      { at: "20ms", pause: "leader" },
    ],
  });
  expect(notes).toEqual(["crash", expect.stringMatching(/`limits` of limited threw/)]);
});
