import type { FaultDefinition } from "./fault.ts";
import { actOnPrograms, choosePrograms } from "./programs.ts";

export const killChild: FaultDefinition = {
  kind: "killChild",
  summary:
    "Sends SIGKILL to the newest worker process of a real program: a child that runs the same executable as its parent, other than a shell. The parent keeps running.",
  source: "Linux's out-of-memory killer, which ends a single process.",
  params: { type: "selector" },
  instant: true,
  choose: choosePrograms,
  begin: (world, _, struck) => actOnPrograms(world, struck, { type: "killChild" }),
  end() {},
};
