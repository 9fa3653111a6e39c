import type { EventMetric, ModelLimit, Observer } from "../../sim/protocol.ts";
import type { Path } from "./commit.ts";
import type { Options } from "./context.ts";
import type { Id } from "./dependencies.ts";

export const events = {
  "command.proposed": "A node starts to coordinate a client's command. command: its first instance.",
  "slow-path.started": "A coordinator starts a second round trip. instance: its id.",
  "command.committed": "A coordinator learns that its command is committed. path: fast, slow or recovered.",
  "command.executed": "A coordinator executes its command. component: the number of commands in its cycle, or 1.",
  "command.abandoned": "A coordinator redirects its client, because recovery has discarded the command twice.",
  "recovery.started": "A node starts to recover an instance. instance: its id; ballot: the new ballot.",
  "recovery.completed": "A recovery commits an instance. isNoOp: whether it discarded the command.",
};

const derivedBy: Observer<{ readonly coordinators: Map<Id, number>; fast: number; commits: number }> = {
  begin: () => ({ coordinators: new Map(), fast: 0, commits: 0 }),
  onEvent: {
    "command.proposed": ({ coordinators }, { command }, at) => void coordinators.set(command, at.source),
    "command.executed": ({ coordinators }, { command }) => void coordinators.delete(command),
    "command.abandoned": ({ coordinators }, { command }) => void coordinators.delete(command),
    "command.committed"(memory, { path }: { path: Path }, at) {
      memory.commits += 1;
      if (path === "fast") memory.fast += 1;
      at.emit(`commit.${path}`);
    },
  },
  onCrash({ coordinators }, at) {
    for (const [command, source] of coordinators) {
      if (source !== at.source) continue;
      coordinators.delete(command);
      at.emit("command.abandoned", { command });
    }
  },
  onEnd({ fast, commits }, at) {
    if (commits > 0) at.emit("commits.counted", { share: fast / commits });
  },
};

const sinceProposal = {
  start: "command.proposed",
  cancel: "command.abandoned",
  key: "command",
  unit: "duration",
} as const;

export const metrics: { readonly [name: string]: EventMetric } = {
  "commit.latency": {
    ...sinceProposal,
    event: "command.committed",
    summary: "The time from a command's arrival at its coordinator until it is committed there.",
  },
  "execution.latency": {
    ...sinceProposal,
    event: "command.executed",
    summary: "The time from a command's arrival at its coordinator until it is executed there.",
  },
  "execution.component": {
    kind: "sample",
    event: "command.executed",
    field: "component",
    unit: "count",
    summary: "For each command, the size of its strongly connected component, which is 1 without a cycle.",
  },
  "commits.fastShare": {
    kind: "sample",
    event: "commits.counted",
    field: "share",
    unit: "ratio",
    derivedBy,
    summary: "The share of all commits that took the fast path, measured once at the end of the run.",
  },
  "commits.fast": { event: "commit.fast", derivedBy, summary: "Commands that committed in one round trip." },
  "commits.slow": { event: "commit.slow", derivedBy, summary: "Commands that committed in two round trips." },
  "commands.abandoned": {
    event: "command.abandoned",
    derivedBy,
    harm: "tolerated",
    summary:
      "Commands whose coordinator stopped or gave up before it executed them. Only the clients' latency covers them.",
  },
  "instances.recovered": { event: "recovery.completed", summary: "Recoveries that committed an instance." },
};

export const limits: readonly ModelLimit<Options>[] = [
  ({ faults, metrics: measured }) =>
    faults.length === 0 && (measured["instances.recovered.count"] ?? 0) > 0
      ? "Instances were recovered in a run without faults. If the network is slow or the load high, raise `recoveryTimeout`."
      : undefined,
  ({ metrics: measured }) =>
    (measured["execution.component.p50"] ?? 0) > 50
      ? "Most commands waited in dependency cycles of over 50 commands. Execution does not prune dependencies, so " +
        "constant conflicts can delay it without limit: lower the rate or use more keys."
      : undefined,
];
