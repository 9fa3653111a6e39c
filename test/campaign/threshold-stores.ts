/** Single-node stores whose bugs need a long history. */
import { defineProtocol, type AnyProtocol } from "../../sim/protocol.ts";

interface State {
  log: { key: string; value: number }[];
  snapshot: { [key: string]: number };
}

interface Bug {
  /** Compacts at this length of the log, whatever the options say. */
  readonly fixedLength?: number;
  /** Compaction drops the newest entry. Otherwise the bug is that the snapshot is not durable. */
  readonly dropsLast?: boolean;
}

const store = (name: string, { fixedLength, dropsLast = false }: Bug): AnyProtocol =>
  defineProtocol<State, never, never, { compactAt: number; maxKeys: number }>({
    name,
    model: "kv",
    options: { maxKeys: { type: "integer", default: 500 }, compactAt: { type: "integer", min: 1, default: 100 } },
    durable: dropsLast ? ["log", "snapshot"] : ["log"],
    boot: (): State => ({ log: [], snapshot: {} }),
    onMessage: {},
    onRequest: {
      read(state, request, ctx) {
        const value = state.log.findLast(({ key }) => key === request.key)?.value ?? state.snapshot[request.key];
        ctx.persist();
        ctx.reply(request, { type: "ok", value: value ?? null });
      },
      write(state, request, ctx) {
        state.log.push({ key: request.key, value: request.value as number });
        if (state.log.length >= (fixedLength ?? ctx.options.compactAt)) {
          for (const { key, value } of dropsLast ? state.log.slice(0, -1) : state.log) state.snapshot[key] = value;
          state.log = [];
        }
        ctx.persist();
        ctx.reply(request, { type: "ok" });
      },
    },
    inspect: ({ log }) => ({ entries: log.length }),
  });

export const stores = {
  "drops-last": store("drops-last", { dropsLast: true }),
  "volatile-snapshot": store("volatile-snapshot", {}),
  "fixed-threshold": store("fixed-threshold", { dropsLast: true, fixedLength: 100 }),
};
