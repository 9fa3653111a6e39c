/** A hunt of the user's own protocol also tries a dense load on many keys, in which lateness is no finding. */
import { expect, test } from "vitest";
import { prepared } from "../../../sim/app/load/exported.ts";
import type { CampaignPlan } from "../../../sim/campaign/jobs/job.ts";
import { NOTHING, type SeedContext } from "../../../sim/campaign/jobs/outcome.ts";
import { runJob } from "../../../sim/campaign/jobs/run-job.ts";
import { confirmUnderLoad } from "../../../sim/campaign/search/confirm/overload.ts";
import { fold } from "../../../sim/campaign/search/fold.ts";
import { denseLoad } from "../../../sim/campaign/search/ranges/dense-load.ts";
import { runProposal } from "../../../sim/campaign/search/run-proposal.ts";
import { swarmPlan } from "../../../sim/campaign/swarm/plan.ts";
import { ms, type AnyProtocol, type Swarm } from "../../../sim/protocol.ts";
import { slow } from "../../cases.ts";

interface Cell {
  readonly origin: string;
  readonly key: string;
  readonly version: number;
}

/**
 * Scuttlebutt gossip: a node asks for the cells above the highest version that it has of each origin. If a version is
 * published after a higher one, a peer that asked in between never gets it (scylladb#2894).
 */
function gossip(isRacy: boolean, cellsPerMessage: number, swarm: Swarm = {}): AnyProtocol {
  const store = (state: any, cell: Cell): void => {
    const id = `${cell.origin}/${cell.key}`;
    if ((state.cells[id]?.version ?? 0) < cell.version) state.cells[id] = cell;
    state.highest[cell.origin] = Math.max(state.highest[cell.origin] ?? 0, cell.version);
  };
  return {
    name: "gossip",
    boot: () => ({ counter: 0, cells: {}, highest: {}, pending: {} }),
    onStart: (_, ctx) => ctx.setTimer("gossip", ms(100)),
    onRequest: {
      write(state, request, ctx) {
        state.counter += 1;
        const cell = { origin: ctx.self, key: request.key, version: state.counter };
        ctx.reply(request, { type: "ok" });
        if (!isRacy) return store(state, cell);
        state.pending[state.counter] = cell;
        ctx.setTimer("publish", [0, ms(10)], String(state.counter));
      },
    },
    onTimer: {
      publish: (state, _, version) => store(state, state.pending[version!]),
      gossip(state, ctx) {
        ctx.setTimer("gossip", ms(100));
        ctx.send(ctx.pick(ctx.peers), { type: "Digest", highest: { ...state.highest } });
      },
    },
    onMessage: {
      Digest(state, { highest }, from, ctx) {
        const missing = Object.values<Cell>(state.cells).filter((cell) => cell.version > (highest[cell.origin] ?? 0));
        const cells = missing.sort((a, b) => a.version - b.version).slice(0, cellsPerMessage);
        if (cells.length > 0) ctx.send(from, { type: "Cells", cells });
      },
      Cells: (state, { cells }) => cells.forEach((cell: Cell) => store(state, cell)),
    },
    replicated: (state) => state.cells,
    promises: { converged: { within: "1s" } },
    swarm: { nodes: [5], ...swarm },
  };
}

function runsOf(protocol: AnyProtocol, changes: Partial<CampaignPlan> = {}) {
  const protocols = { gossip: prepared(protocol) };
  const module = { name: "gossip" } as CampaignPlan["module"];
  return { plan: { ...swarmPlan("gossip", protocols), module, ...changes }, job: { index: 24, seed: 25 }, protocols };
}

const proposalsOf = (seed: SeedContext) => [...denseLoad.propose({ seed, ownRun: NOTHING, number: 1 })];

function underDenseLoad(seed: SeedContext) {
  const [proposal] = proposalsOf(seed);
  const first = fold(NOTHING, runProposal(seed, proposal!), proposal!.countsAs!);
  return { first, confirmed: confirmUnderLoad(seed, first) };
}

test("it finds a write that gossip skips for good", slow, () => {
  const { kind, failures } = underDenseLoad(runsOf(gossip(true, Infinity))).confirmed;
  expect([kind, failures.map(({ name, symptom }) => [name, symptom])]).toEqual(["fail", [["converged", "diverged"]]]);
});

test("a correct gossip with 20 cells in a message misses its deadline, and passes", slow, () => {
  const { first, confirmed } = underDenseLoad(runsOf(gossip(false, 20)));
  expect([first.kind, confirmed.kind]).toEqual(["fail", "pass"]);
  expect(confirmed.covered).toContain("additional denseLoad");
});

test.each<[string, boolean, Swarm, Partial<CampaignPlan>]>([
  ["the user's own protocol", true, {}, {}],
  ["a bundled protocol", false, {}, { module: undefined }],
  ["a rate from --set", false, {}, { overrides: [{ path: "workload.rate", value: "5/s" }] }],
  ["keys from --set", false, {}, { overrides: [{ path: "workload.keys.count", value: "2" }] }],
  ["a declared rate", false, { workload: { rate: ["5/s"] } }, {}],
  ["no sustained load", false, { without: ["sustainedLoad"] }, {}],
])("whether it applies to %s is %s", (_, applies, swarm, changes) => {
  expect(denseLoad.applies(runsOf(gossip(true, Infinity, swarm), changes))).toBe(applies);
});

test("it does not run if the protocol's plan chooses the keys", () => {
  const planned = gossip(true, Infinity, { plan: () => ({ workload: { keys: { count: 2 } } }) });
  expect(proposalsOf(runsOf(planned))).toEqual([]);
});

test("a backlog excuses an invariant's `onEnd`, with a gap, and not its other hooks", () => {
  const violation = () => ({ message: "violated", nodes: [] });
  const withHooks = (hooks: object) => {
    const invariants = [{ name: "checked", summary: "", begin: () => ({}), ...hooks }];
    return underDenseLoad(runsOf({ ...gossip(false, Infinity), invariants } as AnyProtocol));
  };

  const atEnd = withHooks({ onEnd: violation });
  expect([atEnd.first.kind, atEnd.confirmed.kind]).toEqual(["fail", "pass"]);
  expect(atEnd.confirmed.checkGaps).toEqual([{ name: "denseLoad", reason: "discarded", detail: "overload" }]);
  expect(withHooks({ onChange: violation, onEnd: () => undefined }).confirmed.kind).toBe("fail");
});

test("a job goes on to its walks after a dense run that shows only an overload", slow, () => {
  // Only the dense load has so many keys.
  const onEnd = (_: unknown, view: any) =>
    view.shown("n1").keys > 100 ? { message: "backlog", nodes: [] } : undefined;
  const invariants = [{ name: "drained", summary: "", begin: () => ({}), onEnd }];
  const inspect = ({ cells }: any) => ({ keys: Object.keys(cells).length });
  const walks = { isAsynchronous: false };
  const { plan, job, protocols } = runsOf({ ...gossip(false, Infinity), inspect, invariants } as AnyProtocol, {
    walks,
  });

  const { kind, checkGaps, operations } = runJob(plan, job, { protocols });
  expect(kind).toBe("pass");
  expect(checkGaps).toContainEqual({ name: "denseLoad", reason: "discarded", detail: "overload" });
  expect(operations!.walks).toBeGreaterThan(0);
});
