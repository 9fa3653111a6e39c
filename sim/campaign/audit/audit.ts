/** What a campaign would have found: the same runs of each of the protocol's mutants, and what caught each of them. */
import { filterEntries } from "../../data/records.ts";
import type { AnyProtocol, Mutant } from "../../protocol.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import { writtenText } from "../../scenario/reading/written.ts";
import type { Expectation, Scenario } from "../../scenario/scenario.ts";
import { runsWith } from "../coverage/covered.ts";
import { rulesOf } from "./rules.ts";
import type { Acted, FoundFailure, HuntReport } from "../hunt/tally.ts";

/** Who caught it: an invariant over what the nodes show, a checker of what the clients saw, or another expectation of the scenario. */
export type Catcher = "invariant" | "checker" | "expectation";

export interface AuditedMutant {
  /** `raft/local-reads`. */
  readonly name: string;
  readonly summary: string;
  /** Null where it was not tried: without the options that it needs, there is nothing to find. */
  readonly caught: boolean | null;
  /** What failed first, with the seed of that run. */
  readonly by?: { readonly kind: Catcher; readonly name: string; readonly seed: number; readonly message: string } | undefined;
  /** Whatever else was found, by name. */
  readonly also: readonly string[];
  /** Until it was caught, that run included; all of them where it was not. */
  readonly runs: number;
  readonly events: number;
  readonly withoutVerdict: number;
  /** Options that it was run under, or would have to be run under, beside the scenario's. */
  readonly needs?: NonNullable<Mutant["needs"]> | undefined;
  /** The same of operations that clients ask for. */
  readonly asks?: readonly string[] | undefined;
  /** What it needs that no generated workload provides. */
  readonly requires?: string | undefined;
  /** Whether any run came to what it changes; undefined where nobody can tell. */
  readonly reached?: boolean | undefined;
  /** In how many of the runs what it changes came to something else than the right part would have, and how often. */
  readonly acted?: Acted | undefined;
  readonly wallTimeMs: number;
}

/** What a scenario lacks for a mutant to change anything. */
export interface Unmet {
  /** Options that are not as it needs them. */
  readonly needs: NonNullable<Mutant["needs"]>;
  /** Operations that nobody asks for. */
  readonly asks: readonly string[];
}

export function unmetBy({ world: { options, workload } }: Pick<Scenario, "world">, { needs = {}, asks = [] }: Mutant): Unmet {
  const given = options as { readonly [name: string]: unknown };
  const isAsked = (f: string): boolean => workload.clients === 0 || (workload.script ?? workload.operations).some((one) => one.f === f);
  return { needs: filterEntries(needs, (name, value) => given[name] !== value), asks: asks.filter((f) => !isAsked(f)) };
}

export const isMet = ({ needs, asks }: Unmet): boolean => Object.keys(needs).length + asks.length === 0;

/** What makes up for it. New operations are as frequent as the others. */
export function asOverrides({ needs, asks }: Unmet,
  { protocol, world: { workload: { operations, script } } }: Pick<Scenario, "protocol" | "world">): Override[] {
  const options = Object.entries(needs).map(([name, value]) => {
    const shape = protocol.options?.[name];
    // A number is the value that handlers see, such as 0.2 for 20%.
    const hasUnit = typeof value === "number" && (shape?.type === "ratio" || shape?.type === "duration");
    return { path: `options.${name}`, value: hasUnit ? writtenText(shape, value) : String(value) };
  });
  if (asks.length === 0 || script !== undefined) return options;
  const usual = Math.max(...operations.map(({ weight }) => weight));
  const weights = [...operations.map(({ f, weight }) => [f, weight] as const), ...asks.map((f) => [f, usual] as const)];
  return [...options, { path: "workload.operations", value: JSON.stringify(Object.fromEntries(weights)) }];
}

/** What a campaign of a mutant's came to. `expect`: what its scenario expects. */
export function audited(name: string, mutant: Mutant, expect: readonly Expectation[], { failures, runs, events, outcomes, covered, acted }: HuntReport, wallTimeMs: number): AuditedMutant {
  const [first, ...others] = failures;
  const reached = isReached(mutant, covered);
  return {
    name,
    summary: mutant.summary,
    caught: first !== undefined,
    ...(first !== undefined && { by: { kind: catcherOf(first, expect), name: first.name, seed: first.job.seed, message: first.message } }),
    also: [...new Set([...(first?.also ?? []), ...others.map((other) => other.name)])].filter((other) => other !== first?.name),
    runs,
    events,
    withoutVerdict: runs - outcomes.pass - outcomes.fail,
    ...(mutant.needs !== undefined && { needs: mutant.needs }),
    ...(mutant.asks !== undefined && { asks: mutant.asks }),
    ...(reached !== undefined && { reached }),
    ...(acted !== undefined && { acted }),
    wallTimeMs: Math.round(wallTimeMs),
  };
}

/** A mutant that the campaign's own options leave nothing of. */
export function notTried(name: string, { summary, requires }: Mutant, { needs, asks }: Unmet): AuditedMutant {
  return { name, summary, caught: null, also: [], runs: 0, events: 0, withoutVerdict: 0, needs, ...(asks.length > 0 && { asks }), ...(requires !== undefined && { requires }), wallTimeMs: 0 };
}

/** As results call it. */
export function expectationName(one: Expectation): string {
  return one.type === "consistency" ? one.level : one.type === "metric" ? one.metric : one.type;
}

function catcherOf({ name }: FoundFailure, expect: readonly Expectation[]): Catcher {
  const asked = expect.find((one) => name === expectationName(one));
  return asked === undefined || asked.type === "invariants" ? "invariant" : asked.type === "consistency" ? "checker" : "expectation";
}

/** Whether what it replaces was ever called. Of what is asked of the disk alone, nothing is known. */
function isReached({ rules, onMessage, onTimer, onRequest, onCommand, parts }: Mutant, covered: HuntReport["covered"]): boolean | undefined {
  const replaced = rulesOf({ rules, onMessage, onTimer, onRequest, onCommand, parts } as unknown as AnyProtocol);
  return replaced.length === 0 ? undefined : replaced.some((rule) => runsWith(covered, rule) > 0);
}
