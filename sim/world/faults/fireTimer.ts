import type { FaultDefinition } from "./fault.ts";
import { selectNodes } from "./select.ts";

export const fireTimer: FaultDefinition = {
  kind: "fireTimer",
  summary: "Fires a pending timer early, such as an election timeout. A crashed or paused node is not affected.",
  source: "Dwork, Lynch and Stockmeyer, “Consensus in the presence of partial synchrony”, JACM 35(2), 1988.",
  params: {
    type: "fields",
    fields: {
      nodes: { type: "selector", summary: "The nodes whose timer fires." },
      timer: { type: "text", summary: "The timer's name." },
      key: { type: "text", summary: "The timer's key, if it was set with one." },
    },
    required: ["nodes", "timer"],
  },
  instant: true,
  choose(world, { params: { value }, stream }) {
    const { timer, key = "" } = value;
    const selected = selectNodes(world, value.nodes, stream);
    const withTimer = selected.filter(
      ({ index, isRunning }) =>
        isRunning && world.simulated(index).timers.some((pending) => pending.name === timer && pending.key === key),
    );
    const did = withTimer.length > 0;
    return { nodes: (did ? withTimer : selected).map(({ index }) => index), did, data: { timer } };
  },
  begin(world, { params: { value } }, { nodes, did }) {
    if (did) for (const index of nodes) world.simulated(index).fireNow(value.timer, value.key ?? "");
  },
  end() {},
};
