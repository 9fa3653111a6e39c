import type { FaultDefinition } from "./fault.ts";
import { actOnPrograms, choosePrograms } from "./programs.ts";

export const exec: FaultDefinition = {
  kind: "exec",
  summary:
    "Starts an operator's command inside running instances of a real program, as `docker exec` does. The event `exec.succeeded` occurs when it exits with 0.",
  source: "Membership changes, backups and reloads, as in Jepsen's nemeses.",
  params: { type: "selector" },
  beside: { run: { type: "text", summary: "The shell command. It has the program's user, folder and environment." } },
  required: ["run"],
  instant: true,
  choose: choosePrograms,
  begin(world, { params }, struck) {
    actOnPrograms(world, struck, { type: "exec", command: params["run"] });
  },
  end() {},
};
