// Vault's high-availability lock in DynamoDB. The first node is the table, and the others are Vault servers. The lock
// is one item with an identity and an expiry. A server writes it if it is absent, has expired or has the server's
// identity. The active server renews the item and watches it, and steps down and unlocks when it has lost it.
// Unlike in Vault, a reordered renewal cannot shorten the expiry.
//
// https://github.com/hashicorp/vault/issues/6636
// https://github.com/hashicorp/vault/pull/6637
// https://github.com/hashicorp/vault/issues/5828 (describes the lock)
import { defineInvariant, defineProtocol, ms, type Ctx } from "splitbrain";

const FIXED = false;

const TTL = ms(15_000);
const RENEW_INTERVAL = ms(5_000);
const WATCH_INTERVAL = ms(5_000);
const RETRY_INTERVAL = ms(1_000);
const CLOCK_ERROR = ms(250);

interface State {
  role: "table" | "standby" | "leader";
  item: { identity: string; expires: number } | null;
  /** Counts this server's attempts to become active. It stands for the random identity of each attempt. */
  attempt: number;
  /** The latest expiry that the table has confirmed to this server. */
  expires: number | null;
}
type Message =
  | { type: "Update"; identity: string; now: number }
  | { type: "Updated"; identity: string; expires: number }
  | { type: "Get"; identity: string }
  | { type: "Item"; identity: string; holder: string | null }
  | { type: "Delete"; identity: string };
type Timer = "write" | "watch";
type Context = Ctx<Message, Timer>;

const identityOf = (state: State, ctx: Context) => `${ctx.self}/${state.attempt}`;

function becomeStandby(state: State, ctx: Context): void {
  state.role = "standby";
  state.expires = null;
  state.attempt += 1;
  ctx.persist();
  ctx.cancelTimer("watch");
  ctx.setTimer("write", RETRY_INTERVAL);
}

// The servers judge expiry by their own clocks, so a lock is certain only until CLOCK_ERROR before its expiry.
const exclusive = defineInvariant<State>("at most one active server has an unexpired lock", (_, { up, now }) => {
  return up.filter((server) => server.expires !== null && now + CLOCK_ERROR < server.expires).length <= 1;
});

export default defineProtocol<State, Message, Timer>({
  name: "vault-dynamodb-lock",
  boot: () => ({ role: "table", item: null, attempt: 0, expires: null }),
  durable: ["item", "attempt"],
  onStart(state, ctx) {
    if (ctx.self !== ctx.nodes[0]) becomeStandby(state, ctx);
  },
  onTimer: {
    write(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Update", identity: identityOf(state, ctx), now: ctx.now });
      ctx.setTimer("write", state.role === "leader" ? RENEW_INTERVAL : RETRY_INTERVAL);
    },
    watch(state, ctx) {
      ctx.send(ctx.nodes[0]!, { type: "Get", identity: identityOf(state, ctx) });
      ctx.setTimer("watch", WATCH_INTERVAL);
    },
  },
  onMessage: {
    Update(state, { identity, now }, from, ctx) {
      const { item } = state;
      if (item !== null && item.identity !== identity && now < item.expires) return;
      const expires = Math.max(now + TTL, item?.expires ?? now);
      state.item = { identity, expires };
      ctx.persist();
      ctx.send(from, { type: "Updated", identity, expires });
    },
    Updated(state, { identity, expires }, _, ctx) {
      if (identity !== identityOf(state, ctx)) return;
      state.expires = Math.max(expires, state.expires ?? expires);
      if (state.role === "leader") return;
      state.role = "leader";
      ctx.setTimer("write", RENEW_INTERVAL);
      ctx.setTimer("watch", WATCH_INTERVAL);
    },
    Get(state, { identity }, from, ctx) {
      ctx.send(from, { type: "Item", identity, holder: state.item?.identity ?? null });
    },
    Item(state, { identity, holder }, from, ctx) {
      if (identity !== identityOf(state, ctx) || holder === identity) return;
      becomeStandby(state, ctx);
      ctx.send(from, { type: "Delete", identity });
    },
    Delete(state, { identity }, _, ctx) {
      if (FIXED && state.item?.identity !== identity) return;
      state.item = null;
      ctx.persist();
    },
  },
  onRequest: {},
  invariants: [exclusive],
  swarm: { nodes: [3, 4, 4], without: ["diskLoss"], assumes: { clockError: "250ms" } },
});
