/**
 * A primary and a backup, chosen by a view service on n1. A new or lagging backup gets the whole state. With the bug, it
 * also installs a state that is older than its own.
 */
import { defineProtocol, ms } from "../../../sim/protocol.ts";

const TICK = ms(50);
const DEAD_TICKS = 5;

function tickOfService(state, ctx) {
  const { view, silent } = state;
  for (const peer of ctx.peers) silent[peer] = (silent[peer] ?? 0) + 1;
  const isLive = (node) => node !== null && silent[node] <= DEAD_TICKS;
  const other = ctx.peers.find((peer) => peer !== view.primary && isLive(peer)) ?? null;
  const change = (primary, backup) => {
    state.view = { number: view.number + 1, primary, backup };
    state.isBackupReady = false;
    ctx.persist();
  };
  if (!isLive(view.primary) && isLive(view.backup) && state.isBackupReady) change(view.backup, null);
  else if (isLive(view.primary) && !isLive(view.backup) && other !== view.backup) change(view.primary, other);
  for (const peer of ctx.peers) ctx.send(peer, { type: "View", view: state.view });
}

function tick(state, ctx) {
  ctx.setTimer("tick", TICK);
  if (ctx.self === "n1") return tickOfService(state, ctx);
  ctx.send("n1", { type: "Ping", synced: state.version[0] });
  replicate(state, ctx);
}

/** One operation at a time, reads included, goes through the backup. */
function replicate(state, ctx) {
  const { view, queue } = state;
  if (view.primary !== ctx.self) return;
  if (state.pending === null && queue.length > 0) {
    const [request, ...rest] = queue;
    state.queue = rest;
    const write = request.f === "write" && !state.values[`done ${request.operation}`];
    const change = write ? { [request.key]: request.value, [`done ${request.operation}`]: true } : {};
    Object.assign(state.values, change);
    state.version = [view.number, state.version[1] + 1];
    state.pending = { request, change, value: state.values[request.key] ?? null };
    ctx.persist();
  }
  if (state.pending === null) return;
  if (view.backup === null) return complete(state, ctx);
  ctx.send(view.backup, { type: "Prepare", version: state.version, change: state.pending.change });
}

function complete(state, ctx) {
  const { request, value } = state.pending;
  state.pending = null;
  ctx.reply(request, request.f === "read" ? { type: "ok", value } : { type: "ok" });
  replicate(state, ctx);
}

function onRequest(state, request, ctx) {
  if (state.view.primary !== ctx.self) return ctx.reply(request, { type: "redirect", to: state.view.primary });
  state.queue = [...state.queue.slice(-20), request];
  if (state.pending === null) replicate(state, ctx);
}

const isBackupIn = (state, number, ctx) => state.view.number === number && state.view.backup === ctx.self;

export const pair = (isBuggy) =>
  defineProtocol(
    /** @type {any} */ ({
      name: "pair",
      model: "kv",
      promises: { linearizable: true },
      swarm: { nodes: [3] },
      boot: () => ({
        view: { number: 1, primary: "n2", backup: "n3" },
        isBackupReady: true,
        silent: {},
        values: {},
        version: [1, 0],
        queue: [],
        pending: null,
      }),
      onStart: (_, ctx) => ctx.setTimer("tick", TICK),
      durable: ["view", "isBackupReady", "values", "version"],
      onTimer: { tick },
      onRequest: { read: onRequest, write: onRequest },
      inspect: ({ view }) => ({ view }),
      onMessage: {
        Ping(state, { synced }, from) {
          state.silent[from] = 0;
          if (from === state.view.backup && synced === state.view.number) state.isBackupReady = true;
        },
        View(state, { view }, _, ctx) {
          if (view.number <= state.view.number) return;
          state.view = view;
          state.pending = null;
          if (view.primary === ctx.self) state.version = [view.number, state.version[1]];
          ctx.persist();
        },
        Prepare(state, { version, change }, from, ctx) {
          if (!isBackupIn(state, version[0], ctx)) return;
          if (state.version[0] !== version[0] || version[1] > state.version[1] + 1)
            return ctx.send(from, { type: "GetState", number: version[0] });
          if (version[1] > state.version[1]) {
            Object.assign(state.values, change);
            state.version = version;
            ctx.persist();
          }
          ctx.send(from, { type: "Prepared", version });
        },
        Prepared(state, { version }, _, ctx) {
          if (state.pending !== null && String(version) === String(state.version)) complete(state, ctx);
        },
        GetState(state, { number }, from, ctx) {
          if (number === state.view.number)
            ctx.send(from, { type: "State", version: state.version, values: { ...state.values } });
        },
        State(state, { version, values }, _, ctx) {
          if (!isBackupIn(state, version[0], ctx)) return;
          if (!isBuggy && version[0] === state.version[0] && version[1] <= state.version[1]) return;
          state.values = { ...values };
          state.version = version;
          ctx.persist();
        },
      },
    }),
  );
