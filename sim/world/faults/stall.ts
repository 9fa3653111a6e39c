import type { FaultDefinition } from "./fault.ts";
import { actOnPrograms, choosePrograms } from "./programs.ts";

export const stall: FaultDefinition = {
  kind: "stall",
  summary:
    "Suspends one thread of a real program until the fault ends, in the middle of its next request. The other threads keep running.",
  source: "Burckhardt et al., “A randomized scheduler with probabilistic guarantees of finding bugs”, ASPLOS 2010.",
  params: { type: "selector" },
  beside: {
    call: {
      type: "integer",
      min: 1,
      max: 1_000_000,
      default: 1,
      summary: "With 3, the thread that makes the third call after the program next receives data stops before it.",
    },
    of: {
      type: "choice",
      of: ["io", "all"],
      default: "io",
      summary: "The calls that count: those on files and sockets, or all system calls and releases of a mutex.",
    },
  },
  choose: choosePrograms,
  begin(world, { id, params }, struck) {
    actOnPrograms(world, struck, { type: "stall", fault: id, call: params["call"], countsAll: params["of"] === "all" });
  },
  end(world, { id }, struck) {
    actOnPrograms(world, struck, { type: "resume", fault: id });
  },
};
