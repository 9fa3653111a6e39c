/**
 * A real cluster's failure as a sequence diagram of its clients and instances, with only the messages that carried its
 * values. The `account` is that failure's explanation: the calls, messages and faults that matter, in order. A row's
 * ends are names, and "" means a row across all lifelines.
 */
import type { ClusterAccount, ClusterStep } from "../../../sim/explain/cluster/account.ts";
import { arrivalText, outcomeText, requestText, stepLabel } from "../../../sim/explain/cluster/words.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import { onLifelines, type Diagram, type RowBetween } from "./lifelines.ts";

type Row = RowBetween<string>;

/** In a larger cluster, only the instances that take part have a lifeline. */
const FEW_NODES = 3;

/**
 * Gives each row the index of its step in the summary, or -1. If several steps share an event, the nth of them gets the
 * nth row of that event.
 */
function numbered(rows: readonly Row[], steps: readonly Step[]): Row[] {
  const rowOfStep = steps.map(({ event, timeNs }, position) => {
    const isSame = (other: Step | Row): boolean => other.event === event && other.timeNs === timeNs;
    return rows.filter(isSame)[steps.slice(0, position).filter(isSame).length];
  });
  return rows.map((row) => ({ ...row, step: rowOfStep.lastIndexOf(row) }));
}

export function clusterSequenceOf(account: ClusterAccount, steps: readonly Step[] = []): Diagram {
  const clients = [...new Set(account.steps.flatMap((step) => (step.type === "call" ? step.client : [])))].sort();
  const used = account.steps.flatMap((step) => {
    if (step.type === "call") return step.instances;
    if (step.type === "message") return [step.node, step.to];
    return "node" in step ? step.node : [];
  });
  const names = [
    ...clients,
    ...account.nodes.filter((node) => account.nodes.length <= FEW_NODES || used.includes(node)),
  ];

  const rowOf = (step: ClusterStep): Row => {
    const { event, timeNs } = step;
    if (step.type === "call") {
      const from = step.client;
      const to = step.instances.at(-1) ?? from;
      const type = from === to ? "note" : "message";
      return { type, event, timeNs, from, to, label: requestText(step), change: outcomeText(step) };
    }
    if (step.type === "message") {
      return {
        type: "message",
        event,
        timeNs,
        from: step.node,
        to: step.to,
        label: `${step.value}`,
        change: arrivalText(step),
      };
    }

    const nodes = "node" in step ? [step.node] : (step.data.nodes ?? []);
    const at = nodes.length === 1 ? nodes[0]! : "";
    const type = step.type === "fault" ? "fault" : "note";
    return { type, event, timeNs, from: at, to: at, label: stepLabel(step, account), change: "" };
  };
  return onLifelines(numbered(account.steps.map(rowOf), steps), names, (name) => ({ name, detail: "" }));
}
