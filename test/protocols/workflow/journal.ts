/** Runs a workflow scenario, and returns the server's journal and the calls that services received. */
import type { Entry } from "../../../protocols/workflow/history.ts";
import type { ServerShown } from "../../../protocols/workflow/shown.ts";
import { run } from "../../runs.ts";
import type { Scenario } from "../../../sim/scenario/scenario.ts";
import { parse, record } from "../wire.ts";

/** The scenario with an invariant that only keeps what the server shows. */
export function withJournal(scenario: Scenario): { readonly scenario: Scenario; journal(): readonly Entry[] } {
  let shown: ServerShown | undefined;
  const spy = {
    name: "spy",
    summary: "",
    begin: () => null,
    onChange: (_: null, node: string, view: any) =>
      void (view.shown(node).role === "server" && (shown = view.shown(node))),
  };
  const protocol = { ...scenario.protocol, invariants: [...(scenario.protocol.invariants ?? []), spy] };
  return { scenario: { ...scenario, protocol }, journal: () => shown?.journal.slice() ?? [] };
}

export function recordJournal(given: Scenario) {
  const { scenario, journal } = withJournal(given);
  return { ...record(scenario), journal: journal() };
}

/** One workflow, started at 1 s on a network and a disk that take no time to speak of. */
export function oneWorkflow(options: string, rest = ""): readonly Entry[] {
  const { scenario, journal } = withJournal(
    parse(`
version: 2
protocol: workflow
nodes: [server, worker-1]
options: { ${options} }
duration: 1h
network: { latency: 1us }
disk: { sync: 1us }
workload: { clients: 1, script: [{ at: 1s, client: c1, start: k1 }] }
expect: { invariants: true }
${rest}`),
  );
  const { violations } = run(scenario).result;
  if (violations.length > 0) throw new Error(violations[0]!.message);
  return journal();
}

export const ofType = (journal: readonly Entry[], type: Entry["type"]): Entry[] =>
  journal.filter((entry) => entry.type === type);

/** Whole seconds since the workflow's start. */
export const secondsOf = (entries: readonly Entry[]): number[] => entries.map(({ at }) => Math.round(at / 1e9) - 1);
