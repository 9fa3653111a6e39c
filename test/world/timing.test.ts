import { describe, expect, it } from "vitest";
import { protocols } from "../../protocols/index.ts";
import { scenarioFrom } from "../../sim/campaign/shrink/candidate.ts";
import { withPins, writeData } from "../../sim/campaign/shrink/data.ts";
import { record } from "../../sim/campaign/shrink/observe.ts";
import { slow } from "../cases.ts";
import { run } from "../runs.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";

const MS = 1_000_000;

function eventsOf(data: object): TraceEvent[] {
  const events: TraceEvent[] = [];
  run(scenarioFrom(JSON.stringify({ version: 1, ...data }), protocols), {
    sinks: [{ event: (event) => void events.push({ ...event }) }],
  });
  return events;
}

const read = {
  version: 1,
  protocol: "counter",
  nodes: 1,
  duration: "1s",
  network: { latency: "1ms" },
  workload: { clients: 1, retry: false, script: ["100ms", "300ms"].map((at) => ({ at, client: "c1", read: "k1" })) },
};
const request = { at: "90ms", for: "20ms", node: "c1", message: "read", to: "n1" };
const arrivals = (...timing: object[]): number[] =>
  eventsOf({ ...read, timing })
    .filter(({ kind, name }) => kind === "deliver" && name === "read")
    .map(({ time }) => time / MS);

describe("pinned timing", () => {
  it("delays, loses or duplicates the messages in its window, and no others", () => {
    const [, later] = arrivals();
    expect(arrivals({ ...request, takes: "40ms" })).toEqual([140, later]);
    expect(arrivals({ ...request, lost: true })).toEqual([later]);
    expect(arrivals({ ...request, takes: "2ms", duplicate: "7ms" })).toEqual([102, 107, later]);
    expect(arrivals({ ...request, for: "1s", takes: "40ms" }, { ...request, at: "295ms", takes: "5ms" })).toEqual([
      140, 305,
    ]);
  });

  it("keeps a timer's delay within the range that the protocol asks for", () => {
    const raft = {
      version: 1,
      protocol: "raft",
      nodes: 3,
      duration: "400ms",
      options: { electionTimeout: "150ms..300ms" },
      workload: { clients: 0 },
    };
    const timing = [{ at: "0s", for: "1ms", node: "n2", timer: "election", takes: "1ms" }];
    expect(eventsOf({ ...raft, timing }).find(({ kind }) => kind === "timer")).toMatchObject({
      node: 1,
      time: 150 * MS,
    });
  });

  it.each(["raft", "quorum-store"])(
    "recorded from a run of %s, makes another seed repeat that run",
    slow,
    (protocol) => {
      const script = [1, 2, 3, 4].map((nth) => ({
        at: `${300 + 40 * nth}ms`,
        client: "c1",
        [nth % 2 ? "write" : "read"]: "k1",
      }));
      const network = { latency: "1ms..20ms", loss: "10%", duplicate: "10%" };
      const data = {
        version: 1,
        protocol,
        nodes: 3,
        seed: 1,
        duration: "800ms",
        network,
        disk: { sync: "1ms..5ms" },
        workload: { clients: 1, script },
      };
      const pinned = withPins({ ...data, seed: 2 }, record(data, protocols).pins(false));
      const digestOf = (candidate: typeof pinned | string): string =>
        run(scenarioFrom(candidate, protocols)).result.digest;
      expect(eventsOf({ ...data, seed: 2 })).not.toEqual(eventsOf(data));
      expect(eventsOf(pinned)).toEqual(eventsOf(data));
      expect(digestOf(writeData(pinned))).toBe(digestOf(pinned));
    },
  );

  it.each([
    [{ ...request, takes: "1ms", to: "n7" }, "there is no node or client `n7`"],
    [request, "a pin with `message` needs `takes`"],
    [
      { at: "0s", for: "1s", node: "n1", timer: "tell", takes: "1ms", lost: true },
      "`lost` cannot be used with `timer`",
    ],
    [{ at: "0s", for: "1s", node: "n1", takes: "1ms" }, "one of the keys"],
  ])("refuses %j", (pin, message) => {
    expect(() => arrivals(pin)).toThrow(message);
  });
});
