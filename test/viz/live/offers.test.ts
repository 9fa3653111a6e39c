import { expect, test } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { slow } from "../../cases.ts";
import { run } from "../../runs.ts";
import { clientOffers, nodeOffers, type Offer } from "../../../viz/live/offers.ts";
import type { Action, Frame } from "../../../viz/live/wire.ts";
import { LiveSession } from "../../../viz/live/worker/session.ts";
import { scenarioFrom } from "../../../viz/workerRun.ts";
import { testedProtocols } from "../../registry.ts";

const STATUS = { crash: "down", restart: "up", wipe: "up", pause: "paused", resume: "up" } as const;
/** Each of these makes the menu offer its opposite, which is then taken next. */
const isOpposite = ({ label }: Offer): boolean => /^(Resume|Join|Restore)/.test(label);

function take(session: LiveSession, { label, fields, action: actionOf }: Offer): void {
  const contents = fields.map(
    ({ initial, min, name }) => initial ?? (min === undefined ? `<${label}: ${name}>` : `${2 * min}`),
  );
  const action = actionOf(contents) as Action;
  session.act(action);
  const { sides, actions, groups } = session.frame();
  const { nodes, clients, cuts } = sides[0]!;
  const { ineffective, calls, world, prepared } = session.clusters[0]!;
  expect([...ineffective], label).toEqual([]);
  if (action.type === "call") {
    const { name, data } = calls.get(actions.at(-1)!.at)!.invocation;
    expect(name).toBe(action.f);
    const argument = action.value ?? action.index;
    expect(argument !== undefined, label).toBe(fields.length > 0);
    if (argument !== undefined) expect(JSON.stringify(data)).toContain(JSON.stringify(argument));
  } else if (action.type === "client") {
    expect(clients.find(({ name }) => name === action.client)!.status).toBe(STATUS[action.fault]);
  } else if ("peer" in action) {
    expect(cuts).toEqual(
      action.type === "cut"
        ? [
            [0, 1],
            [1, 0],
          ]
        : [],
    );
  } else if (action.type === "partition") {
    expect(world.network.canDeliver(prepared.slots[0]!, prepared.slots[1]!)).toBe(groups[0] === groups[1]);
  } else if (action.type === "twin") {
    expect(nodes.at(-1)).toMatchObject({ name: "n1-twin", status: "up" });
  } else if (action.type in STATUS) {
    expect(nodes[0]!.status).toBe(STATUS[action.type as keyof typeof STATUS]);
  }
  session.advance(action.type === "call" ? 200e6 : 2e6);
}

function takeAll(session: LiveSession, offersOf: (frame: Frame) => readonly Offer[]): void {
  const taken = new Set<string>();
  for (;;) {
    const open = offersOf(session.frame()).filter(({ label }) => !taken.has(label));
    const next = open.find(isOpposite) ?? open.find(({ obstacle }) => obstacle === undefined);
    if (next === undefined) return expect(open).toEqual([]);
    taken.add(next.label);
    take(session, next);
  }
}

test.each(testedProtocols)("every control of %s does what it says, and `run` repeats it", slow, (protocol) => {
  const session = new LiveSession({ setups: [{ protocol }], actions: [] }, () => protocols);
  takeAll(session, (frame) => nodeOffers(frame, 0, 0)["Client"]!);
  expect(session.frame().sides[0]!.checks.filter(({ verdict }) => verdict === "fail")).toEqual([]);
  const { clients } = session.frame().sides[0]!;
  for (const { name, slot } of clients.filter((one) => !one.slot)) {
    if (slot === undefined) takeAll(session, (frame) => clientOffers(frame, 0, name)["Client"]!);
    takeAll(session, (frame) => clientOffers(frame, 0, name)["Process"]!);
  }
  for (const group of ["Network", "Time", "Node"]) takeAll(session, (frame) => nodeOffers(frame, 0, 0)[group]!);
  const { source, digest } = session.export()[0]!;
  expect(run(scenarioFrom(source, { name: "live", seed: undefined })).result.digest, source).toBe(digest);
});
