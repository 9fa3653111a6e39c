/** Services that exited with 0 by themselves, and do not restart. Celery does so after a fatal error. */
import type { Worded } from "../../explain/remarks/remark.ts";
import { formatInstant } from "../../explain/index.ts";
import type { UncheckedHarm } from "../../result/result.ts";
import { serviceName, type ServicesFacts } from "./facts.ts";

function quietExits(run: ServicesFacts): { node: string; text: string; isEarly: boolean; advice: string }[] {
  const startNs = run.notesOf("passed")[0]?.atNs;
  if (startNs === undefined) return [];
  const stops = run.faults.filter(({ fault }) => fault === "stop" || fault === "deploy");
  return run.downAt(Infinity).flatMap(({ node, exit, life }) => {
    const { restart, mayFinish } = run.serviceOf(node) ?? {};
    if (exit === undefined || exit.isCrash || (restart === true && mayFinish !== true)) return [];
    if (stops.some(({ nodes, untilNs }) => nodes.includes(node) && (untilNs ?? Infinity) > life.fromNs)) return [];
    const needed = run.serviceOf(run.traffic.refuserBefore(exit) ?? "")?.name;
    const advice =
      needed === undefined
        ? "If it is a job, give it `once: true`"
        : `${needed} had just refused its connection; to wait, give it \`after: { ${needed}: healthy }\``;
    return {
      node,
      text: `${node} exited by itself at ${formatInstant(exit.atNs)}`,
      isEarly: exit.atNs < startNs,
      advice,
    };
  });
}

export const exitsDuringTest = (run: ServicesFacts): UncheckedHarm[] =>
  quietExits(run).flatMap(({ text, isEarly }) => (isEarly ? [] : { name: "exit", text: `${text}, and stayed down` }));

export const exitsBeforeTest = (run: ServicesFacts): Worded[] =>
  quietExits(run).flatMap(({ node, text, isEarly, advice }) =>
    isEarly
      ? { subject: `exit ${serviceName(run, node)}`, text: `${text}, so the test ran without it. ${advice}` }
      : [],
  );
