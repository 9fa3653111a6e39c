/**
 * What the search for time (`search/time.ts`) builds its runs from. A run has up to three episodes, each with another
 * victim. An episode is a list of faults with exact times, and says when the clients work.
 */
import type { Dice } from "../../scenario/random/dice.ts";
import type { RunContext } from "../swarm/context.ts";
import { time, type Fields } from "../swarm/data.ts";
import type { Stage } from "../swarm/faults/patterns.ts";
import { isAllowed } from "../swarm/faults/stage.ts";

/** A period with a constant rate of operations. It starts where the one before it ends. */
export interface LoadPeriod {
  readonly untilMs: number;
  readonly perMs: number;
}

export interface TimeEpisode {
  readonly faults: readonly Fields[];
  /** From the episode's start to its end. */
  readonly load: readonly LoadPeriod[];
}

/** What an episode is made for. The same setting gives the same episode at every size. */
export interface EpisodeSetting {
  readonly context: RunContext;
  readonly stage: Stage;
  readonly dice: Dice;
  /** Counts the hunt's runs of this kind, so that they take the variants in turn. */
  readonly turn: number;
  readonly startMs: number;
  /** A node, or a client that runs a program. */
  readonly victim: string;
  /** True: faults that start together target the leader in its place. */
  readonly aimsAtLeader: boolean;
}

/** Operations in one timescale, under the usual load and in a burst. */
export const LOAD = 10;
export const BURST = 40;

export const during = (fromMs: number, untilMs: number): Fields => ({ at: time(fromMs), for: time(untilMs - fromMs) });

export const targetOf = ({ victim, aimsAtLeader }: EpisodeSetting): string => (aimsAtLeader ? "leader" : victim);

/** The ways to cut a victim off. */
export type Cut =
  | "isolate"
  | "blockIn"
  | "blockOut"
  | "blockLink"
  | "hold"
  | "holdIn"
  | "holdOut"
  | "holdRequests"
  | "pause"
  | "crash"
  | "none";

function faultOf(cut: Exclude<Cut, "none">, setting: EpisodeSetting): Fields {
  const { stage, dice, victim } = setting;
  const target = targetOf(setting);
  const peers = stage.scene.nodes.filter((node) => node !== victim);
  const faults = {
    isolate: { isolate: target },
    blockIn: { block: { from: "all", to: target } },
    blockOut: { block: { from: target, to: "all" } },
    blockLink: { block: { from: peers.length > 0 ? dice.pick(peers) : victim, to: victim } },
    hold: { clog: target },
    holdIn: { clog: { from: "all", to: target } },
    holdOut: { clog: { from: target, to: "all" } },
    // The retries overtake the first attempts, which arrive after the record of their results has expired.
    holdRequests: { clog: { from: stage.clients, to: "all", count: 1 } },
    pause: { pause: target },
    crash: { crash: target },
  };
  return faults[cut];
}

/** If the protocol excludes this cut, the victim is isolated or crashed instead. */
export function cutOff(cut: Cut, setting: EpisodeSetting, fromMs: number, untilMs: number): Fields[] {
  if (cut === "none") return [];

  const { context, stage } = setting;
  const lacksClients = cut === "holdRequests" && stage.clients.length === 0;
  const choices = ([lacksClients ? "hold" : cut, "isolate", "crash"] as const).map((kind) => faultOf(kind, setting));
  const allowed = choices.find((fault) => isAllowed(fault, context, stage));
  return allowed === undefined ? [] : [{ ...during(fromMs, untilMs), ...allowed }];
}
