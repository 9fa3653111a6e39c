/**
 * An architecture's bugs lie between two calls of a handler, a few milliseconds that a fault at a random time seldom
 * meets. A fault that starts with a call lets that call take effect, and holds back or loses the next.
 */
import { getOrAdd } from "../../data/maps.ts";
import { maxOf } from "../../data/sum.ts";
import { Stream } from "../../kernel/stream.ts";
import { ms, NS_PER_MS } from "../../kernel/time.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { lastOperationNs } from "../../run/ending.ts";
import { architectureOf } from "../../runtime/architecture.ts";
import { load, type Registry } from "../../scenario/load.ts";
import { Dice } from "../../scenario/random/dice.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { faultsOf, readData } from "../shrink/data.ts";

/** Seeds take turns: one has both kinds of faults, one only the usual random ones, and one only those between calls. */
const TURNS = ["both", "usual", "aimed"] as const;
const MAX_FAULTS = 5;
const LATEST_CALL = 6;
/** In milliseconds: a garbage collection, and a restart. The design's own periods and timeouts come on top. */
const LENGTHS = [100, 1000];

const loaded = new WeakMap<CampaignPlan, { readonly scenario: Scenario; readonly faults: number }>();
const timeText = (milliseconds: number): string => formatDuration(ms(milliseconds));
const inMs = (ns: number): number => Math.ceil(ns / NS_PER_MS);

/** A scenario with its own `random` has chosen its faults, and gets none of these. */
export const aimsBetweenCalls = ({ written, swarm }: CampaignPlan, seed: number, protocol: AnyProtocol): boolean =>
  architectureOf(protocol) !== undefined && written !== undefined && !swarm && TURNS[seed % TURNS.length] !== "usual";

export function faultsBetweenCalls(plan: CampaignPlan, seed: number, protocols: Registry): Override[] {
  const protocol = plan.module && protocols[plan.module.name];
  if (protocol === undefined || !aimsBetweenCalls(plan, seed, protocol)) return [];
  const facts = architectureOf(protocol)!;
  const turn = TURNS[seed % TURNS.length];
  const { scenario, faults } = getOrAdd(loaded, plan, () => ({
    scenario: load({ text: plan.text, file: plan.file, protocols }, { overrides: plan.overrides }),
    faults: faultsOf(readData(plan.text)).length,
  }));
  // These need the workload to go on after the last fault.
  if (scenario.monitoring !== undefined || scenario.expect.some(({ type }) => type === "progress")) return [];
  const dice = new Dice(new Stream(`${seed}/campaign/between-calls`));
  const { workload, options, duration } = scenario.world;
  const services = facts.layout.boxes.filter(({ kind }) => kind === "service");
  const timeouts = services.map(({ name }) => (options[name] as { timeout: number }).timeout);
  const lengths = [...new Set([...LENGTHS, ...[...facts.periods, ...timeouts].map(inMs)])];
  const lastMs = inMs(Math.max(workload.from, lastOperationNs(workload)));
  const tickMs = inMs(Math.max(0, ...facts.periods));
  const aimed = Array.from({ length: dice.whole(2, MAX_FAULTS) }, () => {
    const forMs = Math.ceil(dice.pick(lengths) * dice.between(0.5, 2.5));
    // The ticks that handle the last requests come after the workload.
    const fromMs = dice.whole(inMs(workload.from), lastMs + dice.pick([0, 0, tickMs]));
    return { forMs, fromMs, endMs: lastMs + tickMs + LENGTHS[0]! + forMs };
  });
  const extraNs = Math.max(0, ms(maxOf(aimed, ({ endMs }) => endMs)) - workload.until);
  return [
    ...(workload.script === undefined ? [{ path: "workload.until", value: formatDuration(workload.until) }] : []),
    { path: "duration", value: formatDuration(duration + extraNs) },
    ...aimed.map(({ forMs, fromMs, endMs }, at) => ({
      path: `faults.${faults + at - Number(turn === "aimed")}`,
      value: JSON.stringify({
        when: "call.started",
        nth: dice.whole(1, LATEST_CALL),
        after: "0s",
        between: [timeText(fromMs), timeText(endMs)],
        for: timeText(forMs),
        [dice.pick(["crash", "pause"])]: "emitter",
      }),
    })),
  ];
}
