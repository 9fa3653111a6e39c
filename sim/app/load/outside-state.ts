/**
 * Detects a protocol that keeps state in module-level variables. All nodes share those, and they survive crashes, so
 * the run proves nothing.
 *
 * First, `variablesIn` scans the source for such variables. If it finds any, the scenario is run twice: with one
 * copy of the module, and with a fresh copy for each boot of a node, as real processes have. If the digests (hashes
 * of the runs' events) differ, the variables matter. Constants and caches make no difference.
 */
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { formatCount, listOf } from "../../explain/index.ts";
import type { AnyProtocol, Ctx } from "../../protocol.ts";
import { ScenarioDocument } from "../../scenario/reading/document.ts";
import { operationsOf } from "../../scenario/workload/operations.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { rerun } from "../../run/run.ts";
import { loadFor } from "../../scenario/load.ts";
import { NO_GUARANTEES } from "../../scenario/protocol/added-guarantees.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** A file of the module, as its author wrote it. */
export interface SourceFile {
  readonly name: string;
  readonly text: string;
}

/** Steps of the event queue per trial run. Most such bugs show with the first election or the first restart. */
const STEPS = 2_500;
/** Two pairs of runs: the scenario itself, and the same cluster under crashes and partitions. */
const MOST_RUNS = 4;
/** Wall time for all trial runs together. A handler that never returns is left for the real run to report. */
const MOST_MS = 5_000;

const FAULTS = [
  { every: "100ms..300ms", for: "20ms..80ms", crash: "random" },
  { every: "400ms..600ms", for: "200ms..350ms", isolate: "random" },
];

/** Cached results, because a hunt loads its scenario again for each failure. */
const warningsByFiles = new Map<string, string | undefined>();

/**
 * Returns a warning if the nodes depend on module-level variables. `loadFreshCopy` evaluates the module again, and
 * returns its protocol. `say` announces the trial runs.
 */
export async function outsideState(
  scenario: Scenario,
  files: readonly SourceFile[],
  loadFreshCopy: () => AnyProtocol,
  say: (text: string) => void = (text) => void process.stderr.write(`${text}\n`),
): Promise<string | undefined> {
  const names = files.flatMap(variablesIn);
  if (names.length === 0 || scenario.mutant !== undefined) return undefined;
  const key = JSON.stringify(files);
  if (warningsByFiles.has(key)) return warningsByFiles.get(key);
  say(
    `note: checking whether the nodes share state through ${listOf(names)}: at most ${MOST_RUNS} trial runs of ${formatCount(STEPS)} steps`,
  );
  const warning = isShared(scenario, loadFreshCopy)
    ? `${listOf(names)} ${names.length === 1 ? "is" : "are"} kept outside of the protocol's state: all nodes share module-level variables, and a crash does not reset them. Put it into what \`boot\` returns, and list it in \`durable\` if it must survive a crash.`
    : undefined;
  warningsByFiles.set(key, warning);
  return warning;
}

function isShared(scenario: Scenario, loadFreshCopy: () => AnyProtocol): boolean {
  const differs = (trial: Scenario): boolean =>
    digestOf({ ...trial, protocol: loadFreshCopy() }) !==
    digestOf({ ...trial, protocol: withSeparateModules(loadFreshCopy) });
  try {
    // The watchdog aborts the runs after `MOST_MS`, even inside a handler.
    return watchdog(MOST_MS)(() => differs(scenario) || differs(underFaults(scenario, loadFreshCopy())));
  } catch {
    return false; // The real run will report the error.
  }
}

/** Adds crashes and partitions, because shared state may make no difference without faults. */
function underFaults(scenario: Scenario, protocol: AnyProtocol): Scenario {
  const { nodes, roles, options } = new ScenarioDocument(scenario.source, "-").yaml.toJS() as {
    readonly [key: string]: unknown;
  };
  const workload = operationsOf(protocol).length > 0 ? { rate: "50/s" } : undefined;
  return loadFor(protocol, {
    version: 1,
    protocol: protocol.name,
    nodes,
    roles,
    options,
    workload,
    duration: "5s",
    faults: FAULTS,
    expect: { invariants: "off" },
    ...NO_GUARANTEES,
  });
}

function digestOf(scenario: Scenario): string {
  // Only the digest matters, so nothing is checked.
  const unchecked = { ...scenario, expect: [], promised: undefined, invariants: "off" } as const;
  return rerun(unchecked, OBSERVERS, {}, (run) => {
    run.advance(STEPS);
    run.interrupt();
  }).result.digest;
}

/** The protocol with a fresh copy of its module for each boot of a node. */
function withSeparateModules(loadFreshCopy: () => AnyProtocol): AnyProtocol {
  const shared = loadFreshCopy();
  const byNode = new Map<string, AnyProtocol>();
  const protocolOf = (ctx: Ctx): AnyProtocol => byNode.get(ctx.self) ?? shared;
  // Each handler is routed to its node's copy of the module. `ctxPosition` is the index of `ctx` among its arguments.
  type Handler = (...args: any[]) => unknown;
  const routedTable = (name: "onMessage" | "onTimer" | "onRequest", ctxPosition: number) =>
    Object.fromEntries(
      Object.keys(shared[name] ?? {}).map((key) => [
        key,
        (...args: any[]) =>
          ((protocolOf(args[ctxPosition] as Ctx)[name] as Record<string, Handler>)[key] as Handler)(...args),
      ]),
    );
  const routedHook = (
    name: "onStart" | "onSynced" | "onDisconnect" | "onDiskError" | "onAnswer",
    ctxPosition: number,
  ) =>
    shared[name] === undefined
      ? {}
      : { [name]: (...args: any[]) => (protocolOf(args[ctxPosition] as Ctx)[name] as Handler)(...args) };
  return {
    ...shared,
    boot(ctx) {
      const fresh = loadFreshCopy();
      byNode.set(ctx.self, fresh);
      return fresh.boot(ctx) as object;
    },
    onMessage: routedTable("onMessage", 3),
    onTimer: routedTable("onTimer", 1),
    onRequest: routedTable("onRequest", 2),
    ...routedHook("onStart", 1),
    ...routedHook("onSynced", 2),
    ...routedHook("onDisconnect", 3),
    ...routedHook("onDiskError", 2),
    ...routedHook("onAnswer", 2),
  };
}

/**
 * Matches what follows the name of a primitive constant: ` = 5;`, `: string = "a"` or ` = ms(50)`. Such a constant
 * cannot change, so a later match of its name must be some other variable, such as a parameter.
 */
const IS_PRIMITIVE =
  /^\s*(?::\s*\w+\s*)?=\s*(?:-?\d[\w.]*|"[^"\n]*"|'[^'\n]*'|true|false|(?:us|ms|seconds)\([\d._]+\))\s*(?:;|\n|$)/;

const DECLARED = /^(?:export\s+)?(let|var|const)\s+([\w$]+)/gm;

/** Finds the top-level variables that the file modifies, as in `votedFor (election.ts:7)`. */
export function variablesIn({ name: file, text }: SourceFile): string[] {
  return [...text.matchAll(DECLARED)].flatMap(({ 0: declaration, 1: kind, 2: name = "", index }) => {
    const rest = text.slice(index + declaration.length);
    if (kind === "const" && IS_PRIMITIVE.test(rest)) return [];
    const escaped = name.replaceAll("$", "\\$");
    // `=`, `++`, `--` or a compound assignment such as `+=`, but not `==` or `=>`.
    const assignment = "(?:=(?![=>])|\\+\\+|--|[-+*/%|&^?]{1,2}=)";
    // `votes = …`, other than in the declaration.
    const isReassigned =
      kind !== "const" && new RegExp(`(?<![.\\w$])${escaped}\\s*${assignment}`).test(rest.replace(/^[^=\n]*=/, ""));
    // `votes.add(…)`, `votes[id] = …` or `votes.count += 1`.
    const isMutated = new RegExp(
      `(?<![.\\w$])${escaped}(?:\\.(?:set|add|delete|clear|push|pop|shift|unshift|splice|sort)\\(|(?:\\[[^\\]]*\\]|\\.[\\w$]+)+\\s*${assignment})`,
    ).test(text);
    return isReassigned || isMutated ? [`${name} (${file}:${text.slice(0, index).split("\n").length})`] : [];
  });
}
