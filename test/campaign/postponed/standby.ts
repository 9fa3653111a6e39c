import { defineInvariant, defineProtocol, ms } from "splitbrain";

/** n2 takes over when n1 has been silent for `takeoverMs`. The bug is that n1 never steps down. */
export default defineProtocol<any, any, "beat" | "takeover", { takeoverMs: number }>({
  name: "standby",
  options: {
    // Not a duration, so only the timer shows how long the protocol waits.
    takeoverMs: { type: "integer", default: 2500, summary: "How long the standby waits for a heartbeat." },
  },
  boot(ctx) {
    const isPrimary = ctx.self === "n1";
    if (isPrimary) ctx.setTimer("beat", ms(100));
    else ctx.setTimer("takeover", ms(ctx.options.takeoverMs));
    return { isPrimary };
  },
  onTimer: {
    beat(_, ctx) {
      ctx.send("n2", { type: "Beat" });
      ctx.setTimer("beat", ms(100));
    },
    takeover(state) {
      state.isPrimary = true;
    },
  },
  onMessage: {
    Beat: (_, __, ___, ctx) => ctx.setTimer("takeover", ms(ctx.options.takeoverMs)),
  },
  onRequest: {},
  invariants: [defineInvariant<any>("one primary", (_, { up }) => up.filter((node) => node.isPrimary).length <= 1)],
});
