/** The reference as data. `splitbrain describe` prints one entry, and `npm run docs` turns them into tables. */
import type { ListedFault } from "./fault-reference.ts";

export interface Listed {
  readonly name: string;
  readonly summary: string;
}

/** An option of a protocol, or a key of the scenario file. */
export interface Setting extends Listed {
  /** What it accepts: `integer ≥ 1`, `duration or range`. */
  readonly type: string;
  /** As a scenario would write it. */
  readonly default?: unknown;
  readonly required?: true;
}

export interface StateField extends Listed {
  /** In TypeScript's notation. */
  readonly type: string;
  /** Set if some nodes or states lack it. */
  readonly optional?: boolean;
}

/** What an invariant can read. */
export interface StateType {
  /** The name to import. A user's protocol has none, and its fields are those that a run showed. */
  readonly type?: string;
  readonly fields: readonly StateField[];
  /** The named records that the fields' types mention. */
  readonly records: readonly { readonly name: string; readonly fields: readonly StateField[] }[];
}

export interface MessageType extends Listed {
  readonly fields: readonly StateField[];
}

export interface ProtocolEntry extends Listed {
  readonly kind: "protocol";
  readonly resembles: readonly string[];
  readonly operations: readonly string[];
  readonly model?: string | undefined;
  readonly roles: readonly Listed[];
  readonly options: readonly Setting[];
  /** Settings of real systems, each with our option. */
  readonly aliases: { readonly [setting: string]: string };
  /** The aliases that a scenario may write. The others are only counterparts, with another meaning or unit. */
  readonly accepted?: readonly string[];
  /** With default options, as `expect` would state them. */
  readonly guarantees: { readonly [expectation: string]: unknown };
  /** Each guarantee with its conditions, and then the assumptions. */
  readonly contract: readonly Listed[];
  readonly invariants: readonly Listed[];
  readonly state?: StateType | undefined;
  /** The state that handlers and rules get. Only a bundled protocol has it. */
  readonly handlerState?: StateType | undefined;
  /** Of a user's protocol, these and the timers have only their names. */
  readonly messages: readonly MessageType[];
  /** The named records that the messages' fields mention. */
  readonly messageRecords?: StateType["records"];
  readonly timers: readonly Listed[];
  readonly commands: readonly Setting[];
  readonly events: readonly Listed[];
  readonly metrics: readonly (Listed & { readonly statistics: readonly string[] })[];
  /** The functions that a variant can replace. */
  readonly rules: readonly Listed[];
  readonly mutants: readonly Listed[];
  readonly scenarios: readonly Listed[];
  /** Its page in the manual, relative to the package. */
  readonly page?: string | undefined;
}

export interface OptionEntry extends Setting {
  readonly kind: "option";
  readonly protocols: readonly string[];
  /** What real systems call it. */
  readonly aliases: readonly string[];
}

export interface KeyEntry extends Setting {
  readonly kind: "key";
  /** The keys directly below it. */
  readonly keys: readonly Setting[];
}

export interface SystemEntry extends Listed {
  readonly kind: "system";
  readonly protocols: readonly Listed[];
  readonly aliases: { readonly [setting: string]: string };
  readonly scenarios: readonly Listed[];
}

export interface FaultEntry extends ListedFault {
  readonly kind: "fault";
  /** The placeholders that its forms use. */
  readonly legend: { readonly [word: string]: string };
  readonly scenarios: readonly Listed[];
}

export interface MetricEntry extends Listed {
  readonly kind: "metric";
  readonly unit: string;
  /** The protocols that declare it; empty if every run has it. */
  readonly protocols: readonly string[];
}

export interface LevelEntry extends Listed {
  readonly kind: "level";
  readonly implies: readonly string[];
  readonly impliedBy: readonly string[];
  readonly models: readonly string[];
  /** The protocols that guarantee it with default options. */
  readonly protocols: readonly string[];
}

export interface ModelEntry extends Listed {
  readonly kind: "model";
  readonly levels: readonly string[];
  readonly protocols: readonly string[];
}

export interface InvariantEntry extends Listed {
  readonly kind: "invariant";
  readonly protocols: readonly string[];
}

export interface MutantEntry extends Listed {
  readonly kind: "mutant";
  readonly protocol: string;
  /** The options and operations without which it has no effect. */
  readonly options: { readonly [option: string]: unknown };
  readonly operations: readonly string[];
  readonly requires?: string | undefined;
}

export interface ScenarioEntry extends Listed {
  readonly kind: "scenario";
  readonly title: string;
  readonly protocol?: string | undefined;
  readonly question?: string | undefined;
  readonly isExperiment: boolean;
  readonly faults: readonly string[];
  /** The scenario file. */
  readonly text: string;
}

export type Entry =
  | ProtocolEntry
  | SystemEntry
  | FaultEntry
  | LevelEntry
  | ModelEntry
  | MetricEntry
  | ScenarioEntry
  | MutantEntry
  | InvariantEntry
  | OptionEntry
  | KeyEntry;

export const entryKinds = [
  "protocol",
  "system",
  "fault",
  "level",
  "model",
  "metric",
  "scenario",
  "mutant",
  "invariant",
  "option",
  "key",
] as const satisfies readonly Entry["kind"][];

export function ofKind<Kind extends Entry["kind"]>(
  entries: readonly Entry[],
  kind: Kind,
): Extract<Entry, { kind: Kind }>[] {
  return entries.filter((entry): entry is Extract<Entry, { kind: Kind }> => entry.kind === kind);
}

/** Some summaries are clauses, for use inside other sentences. */
export function sentence(text: string): string {
  const trimmed = text.replace(/\s+/g, " ").trim();
  const capitalized = /^[a-z]+\b(?![(.]\w)/.test(trimmed)
    ? trimmed.charAt(0).toUpperCase() + trimmed.slice(1)
    : trimmed;
  return /[^.?!…]$/.test(capitalized) ? `${capitalized}.` : capitalized;
}
