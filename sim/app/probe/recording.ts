/** Reruns a scenario, and records what its invariants would be called with. */
import { copyState, type Invariant, type View } from "../../protocol.ts";
import { rerun, type Run } from "../../run/run.ts";
import { hooksCalling, type Occasion } from "../../runtime/invariants/dispatch.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { Shown } from "../../trace/change.ts";
import { OBSERVERS } from "../../observe/index.ts";

export interface RecordedCall {
  readonly node: string;
  readonly occasion: Occasion;
  readonly cluster: Pick<View<Shown>, "nodes" | "clients">;
  readonly nowNs: number;
  /** What every node and client showed then. */
  readonly states: ReadonlyMap<string, Shown>;
}

/** Calls of one kind are sampled together, so that a rare event or reply is tried as often as a frequent one. */
export function kindOf({ occasion }: RecordedCall): string {
  if (occasion.type === "event") return `event ${occasion.event}`;
  return occasion.type === "reply" ? `reply ${occasion.request.f} ${occasion.reply.type}` : occasion.type;
}

/** Reruns the scenario without its invariants, and records the calls to the hooks that `checks` need. */
export function recordCalls(scenario: Scenario, checks: readonly Invariant[], maxSteps: number) {
  const calls: RecordedCall[] = [];
  // `view.time` would make the recorder an invariant that reads the time, which is called far more often.
  let recorded: Run | undefined;
  const record = (
    memory: { states: Map<string, Shown> },
    node: string | undefined,
    occasion: Occasion,
    view: View<any>,
  ) => {
    const isChange = occasion.type === "change" || occasion.type === "clientChange";
    if (isChange) memory.states = new Map(memory.states).set(node!, view.shown(node!));
    const given = isChange ? occasion : copyState(occasion);
    const nowNs = recorded?.world.now ?? 0;
    return void calls.push({ node: node!, occasion: given, cluster: view, nowNs, states: memory.states });
  };
  const hooks = hooksCalling(record, {
    onChange: () => undefined,
    onClientChange: () => undefined,
    ...(checks.some(({ onReply }) => onReply) && { onReply: () => undefined }),
    onEvent: Object.assign({}, ...checks.map(({ onEvent }) => onEvent)),
  });
  const recorder: Invariant = { name: "recorder", summary: "", begin: () => ({ states: new Map() }), ...hooks };
  rerunWith(scenario, recorder, maxSteps, (run) => (recorded = run));
  const steps = recorded?.world.steps() ?? 0;
  return {
    calls: calls.map((call) => ({ ...call, cluster: { nodes: call.cluster.nodes, clients: call.cluster.clients } })),
    steps,
    isWhole: steps < maxSteps,
  };
}

/** With this invariant as its only check. */
export function rerunWith(scenario: Scenario, invariant: Invariant, maxSteps: number, onStart?: (run: Run) => void) {
  const protocol = { ...scenario.protocol, invariants: [invariant] };
  const advance = (run: Run): void => {
    onStart?.(run);
    while (run.world.steps() < maxSteps && run.advance(maxSteps - run.world.steps()));
  };
  return rerun({ ...scenario, protocol, expect: [], promised: undefined }, OBSERVERS, { purpose: "search" }, advance)
    .result;
}
