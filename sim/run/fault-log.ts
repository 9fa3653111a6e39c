/** The record's faults, as a result lists them. */
import { isCutLink } from "../explain/links.ts";
import { NO_COST, type FaultCost } from "../metrics/faults.ts";
import { FaultSpans, hasNoEnd } from "../record/faults.ts";
import type { FaultResult } from "../result/result.ts";
import { stays } from "../world/faults/index.ts";

export class FaultLog extends FaultSpans {
  /** The kinds of the faults that are still active. An unanswered command is none. */
  get lasting(): string[] {
    const open = this.effective.filter(({ untilNs, data }) => untilNs === Infinity && data["command"] === undefined);
    return open.map(({ kind }) => kind).filter(stays);
  }

  results(costOf: (fault: number) => FaultCost = () => NO_COST): FaultResult[] {
    return this.all.map(({ id, kind, data, fromNs, untilNs, did, answer }) => {
      const { name = kind, nodes = [], groups, command, run } = data;
      return {
        name,
        fault: kind,
        fromNs,
        untilNs: untilNs === Infinity || (command === undefined && hasNoEnd(kind)) ? null : untilNs,
        nodes,
        ...(kind === "block" && groups?.[1] && { to: groups[1] }),
        ...(kind === "action" && typeof run === "string" && { action: run }),
        ...(isCutLink(kind, data) && { isCutLink: true as const }),
        did,
        ...(command !== undefined && { command }),
        ...(answer !== undefined && { answer: answer as FaultResult["answer"] & {} }),
        ...costOf(id),
      };
    });
  }
}
