/**
 * Reads a service's `state`, and `invariants` in a scenario with services. `state` lists regular expressions that
 * extract an instance's state from its log lines: `now (?<role>\w+)` sets the field `role`. The names `etcd` and
 * `hashicorp-raft` stand for bundled patterns. `invariants` is `raft`, a module's path, or a list of both.
 */
import { isMap, isSeq } from "yaml";
import type { ReportedState } from "../../runtime/assertions.ts";
import { ELECTED } from "../../trace/service-names.ts";
import type { ScenarioFile } from "../file.ts";
import { misspelt, type Message } from "../reading/diagnostics.ts";
import type { ScenarioDocument } from "../reading/document.ts";
import { isModule } from "../reading/is-module.ts";
import type { Reader } from "../reading/reader.ts";
import { quote } from "../values/quantities.ts";
import type { ServiceConfig } from "./config.ts";

export const RAFT = "raft";
export const SETTLES = "settles";
/** The expectations that check what instances report. */
export const ABOUT_STATE = ["agree", RAFT, SETTLES, "state"];

/** Where in the document a top-level key names its module: in a list, for `invariants: [raft, ./own.ts]`. */
export function modulePathIn({ yaml }: ScenarioDocument, key: string): (string | number)[] {
  const node = yaml.get(key);
  const at = key === "invariants" && isSeq(node) ? (node.toJSON() as unknown[]).indexOf(RAFT) : -1;
  // In a list with `raft`, the module is the other of the two items.
  return at === 0 || at === 1 ? [key, 1 - at] : [key];
}

export function checksRaft({ root }: ScenarioDocument): boolean {
  const node: unknown = isMap(root) ? root.get("invariants") : undefined;
  return isSeq(node) ? (node.toJSON() as unknown[]).includes(RAFT) : node === RAFT;
}

/** What an instance emits when its reported state changes. */
export const stateEvents = {
  candidate: "election.started",
  leader: ELECTED,
  steppedDown: "leader.stepped-down",
  snapshot: "snapshot.installed",
} as const;

export interface StatePattern {
  /** Each named group is a field. */
  readonly match: RegExp;
  /** Fields that a matching line sets to fixed values. */
  readonly set?: ReportedState;
  /** A field that counts the matching lines. */
  readonly counts?: string;
}

/** The bundled patterns, by server. Neither logs its indexes as they advance, so there are no patterns for those. */
const shipped = new Map<string, readonly StatePattern[]>([
  [
    "etcd",
    [
      { match: /\b[\da-f]{1,16} became (?<role>leader|follower|candidate|pre-candidate) at term (?<term>\d+)/ },
      { match: /\[commit: \d+\] restored snapshot /, counts: "snapshots" },
    ],
  ],
  [
    "hashicorp-raft",
    [
      // A follower does not log its term.
      { match: /entering follower state/, set: { role: "follower", term: null } },
      { match: /entering candidate state.*\bterm"?[=:](?<term>\d+)/, set: { role: "candidate" } },
      { match: /election won(?:.*\bterm"?[=:](?<term>\d+))?/, set: { role: "leader" } },
      { match: /Installed remote snapshot/, counts: "snapshots" },
    ],
  ],
]);

export const patternsOf = (texts: readonly string[] = []): StatePattern[] =>
  texts.flatMap((text) => shipped.get(text) ?? { match: new RegExp(text) });

export const readsRole = (text = ""): boolean => shipped.has(text) || text.includes("(?<role>");

function problemWithPattern(text: string): Message | undefined {
  try {
    patternsOf([text]);
  } catch (error) {
    return (error as SyntaxError).message;
  }
  if (shipped.has(text) || /\(\?<\w+>/.test(text)) return undefined;
  return misspelt(`${quote(text)} is not a known server, and has no named group`, text, [...shipped.keys()]);
}

export function checkState({ invariants }: ScenarioFile, services: readonly ServiceConfig[], reader: Reader): void {
  const hint = `use ${[...shipped.keys()].join(", ")}, or a regular expression such as 'now (?<role>\\w+)'`;
  for (const { name, state = [] } of services) {
    for (const problem of state.flatMap((text) => (text === undefined ? [] : (problemWithPattern(text) ?? [])))) {
      reader.report(reader.spotOf(`services.${name}.state`), problem, hint);
    }
  }

  const names = (invariants ?? []).filter((name) => name !== undefined);
  const spot = reader.spotOf("invariants");
  const hasRaft = names.includes(RAFT);
  const [module, ...others] = hasRaft ? names.toSpliced(names.indexOf(RAFT), 1) : names;
  if (module === undefined) return;

  const isListWithoutRaft = isSeq(spot.node) && !hasRaft;
  if (others.length > 0 || !isModule(module) || isListWithoutRaft) {
    const message = "with `services`, `invariants` is either `raft` or the path of one module";
    reader.report(spot, message, "for both, write [raft, ./invariants.ts]");
  }
}
