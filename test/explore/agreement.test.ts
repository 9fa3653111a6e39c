// @module-tag extended
/** The explorer and the simulator are two hosts of one runtime. A random path of the first must be a run of the second. */
import { expect, test } from "vitest";
import { Stream } from "../../sim/kernel/stream.ts";
import { clusterOf, type Cluster } from "../../sim/explore/cluster/cluster.ts";
import { FIRST_PROCESS, HISTORY } from "../../sim/explore/cluster/layout.ts";
import { ClusterSpace, type Move } from "../../sim/explore/cluster/space.ts";
import { counterexampleText, scheduleOf } from "../../sim/explore/counterexample.ts";
import { setupOf } from "../../sim/explore/setup.ts";
import { isNightly, sampled } from "../cases.ts";
import { parse } from "./support.ts";
import { testedProtocols } from "../registry.ts";
import { startRun } from "../runs.ts";

const bounds = { operations: 4, timeouts: 12, crashes: 2, drops: 2, duplicates: 2, retries: 2 };

/** Prefers deliveries and syncs, so that a path gets somewhere before its faults are used up. */
function walk(cluster: Cluster, random: Stream): { readonly moves: Move[]; readonly state: Int32Array } {
  const space = new ClusterSpace(cluster, bounds, false);
  const moves: Move[] = [];
  let state = space.initial;
  while (moves.length < 80) {
    const all: [Move, Int32Array][] = [];
    space.expand(state, state.length, {
      add: (next, length, move) => all.push([move, next.slice(0, length)]),
      fail: () => {},
    });
    const free = all.filter(([{ cost, invocation }]) => cost === 0 && invocation === undefined);
    const among = free.length > 0 && random.double() < 0.8 ? free : all;
    if (among.length === 0) break;
    const [move, next] = among[random.below(among.length)]!;
    moves.push(move);
    state = next;
  }
  return { moves, state };
}

/** These pick random identifiers or generate random transfers, so explore refuses them. */
const isRefused = (name: string): boolean => /^(lww-register$|kafka$|sharded-transactions$)/.test(name);
const SLOW = ["chain", "primary-backup-kv"];
const names = testedProtocols.filter((name) => !isRefused(name) && (isNightly || !SLOW.includes(name)));

test.each(names)("%s reaches the same state in both", (name) => {
  const setup = setupOf(parse(`version: 1\nprotocol: ${name}\nexplore: { clocks: stopped }`));
  for (let seed = 0; seed < sampled(2, 100); seed += 1) {
    const cluster = clusterOf(setup, false, seed % 2 === 1 && setup.topology.protocol.parts === undefined);
    const { moves, state } = walk(cluster, new Stream(`${name} ${seed}`));
    expect(moves.length).toBeGreaterThan(1);
    const run = startRun(parse(counterexampleText(setup, scheduleOf(setup, moves))));
    while (run.advance(Infinity));

    expect(run.world.stepper?.skipped).toEqual([]);
    const { interner, processes, histories } = cluster;
    for (let endpoint = 0; endpoint < setup.processes; endpoint += 1) {
      const simulated = (run.world.node(endpoint).acting as any).fields();
      expect(interner.intern(simulated)).toEqual(processes.byId[state[FIRST_PROCESS + endpoint]!]!.state.fields);
      expect(interner.idOf(simulated)).toBe(
        interner.idOf(processes.byId[state[FIRST_PROCESS + endpoint]!]!.state.fields),
      );
    }
    const { result, history } = run.finish();
    const succeeded = histories.byId[state[HISTORY]!]!.operations.flatMap(({ f, end }) =>
      end?.type === "ok" ? [JSON.stringify([f, end.value])] : [],
    );
    expect(
      history.flatMap(({ type, f, value }) => (type === "ok" ? [JSON.stringify([f, value])] : [])).toSorted(),
    ).toEqual(succeeded.toSorted());
    expect(result.violations).toEqual([]);
  }
});
