// riak_dt's ORSWOT, an observed-remove set without tombstones.
// Source: https://github.com/basho/riak_dt/pull/78 (the maintainer's comments describe the cause and the fix)
//
// Bug: merge skips the comparison of entries if one version vector descends from the other. A remove does not advance
// the vector, so replicas with equal vectors can have different entries. Fix: always compare the entries.
//
// Simplifications: every node is a replica of every set, and answers from its own copy. It sends the whole set to its
// peers after an update. Active anti-entropy sends all sets every 15 s, without hash trees. A remove has no context,
// and does nothing if the element is absent.
import { defineProtocol, ms, type Ctx, type Request, type Value } from "splitbrain";

const FIXED = false;

const ANTI_ENTROPY_INTERVAL = ms(15_000);

type VersionVector = Record<string, number>;
/** The entries map each element, as JSON, to the dots of the adds that are still in effect. */
interface Orswot {
  clock: VersionVector;
  entries: Record<string, VersionVector>;
}
interface State {
  sets: Record<string, Orswot>;
}
type Message = { type: "Merge"; sets: Record<string, Orswot> };
type Timer = "antiEntropy";
type Context = Ctx<Message, Timer>;

const setOf = (state: State, key: string): Orswot => state.sets[key] ?? { clock: {}, entries: {} };
const elementsOf = ({ entries }: Orswot): Value[] =>
  Object.keys(entries)
    .sort()
    .map((element) => JSON.parse(element));

function descends(a: VersionVector, b: VersionVector): boolean {
  return Object.entries(b).every(([actor, counter]) => (a[actor] ?? 0) >= counter);
}

/** The dots of an element that the other replica also has, or has not seen. */
function survivingDots(element: string, first: Orswot, other: Orswot): [string, number][] {
  return Object.entries(first.entries[element] ?? {}).filter(
    ([actor, counter]) => other.entries[element]?.[actor] === counter || counter > (other.clock[actor] ?? 0),
  );
}

function merge(local: Orswot, remote: Orswot): Orswot {
  if (!FIXED && descends(local.clock, remote.clock)) {
    return local;
  }
  if (!FIXED && descends(remote.clock, local.clock)) {
    return remote;
  }
  const clock = { ...local.clock };
  for (const [actor, counter] of Object.entries(remote.clock)) {
    clock[actor] = Math.max(clock[actor] ?? 0, counter);
  }
  const entries: Orswot["entries"] = {};
  for (const element of Object.keys({ ...local.entries, ...remote.entries })) {
    const dots = [...survivingDots(element, local, remote), ...survivingDots(element, remote, local)];
    if (dots.length > 0) {
      entries[element] = Object.fromEntries(dots);
    }
  }
  return { clock, entries };
}

function store(state: State, request: Request, set: Orswot, ctx: Context): void {
  state.sets[request.key] = set;
  ctx.persist();
  for (const peer of ctx.peers) {
    ctx.send(peer, { type: "Merge", sets: { [request.key]: set } });
  }
  ctx.reply(request, { type: "ok" });
}

export default defineProtocol<State, Message, Timer>({
  name: "riak-orswot",
  model: "set",
  boot: () => ({ sets: {} }),
  durable: ["sets"],
  onStart: (_, ctx) => ctx.setTimer("antiEntropy", ANTI_ENTROPY_INTERVAL),
  onMessage: {
    Merge(state, { sets }, _, ctx) {
      for (const [key, remote] of Object.entries(sets)) {
        state.sets[key] = merge(setOf(state, key), remote);
      }
      ctx.persist();
    },
  },
  onTimer: {
    antiEntropy(state, ctx) {
      for (const peer of ctx.peers) {
        ctx.send(peer, { type: "Merge", sets: { ...state.sets } });
      }
      ctx.setTimer("antiEntropy", ANTI_ENTROPY_INTERVAL);
    },
  },
  onRequest: {
    read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: elementsOf(setOf(state, request.key)) }),
    add(state, request, ctx) {
      const { clock, entries } = setOf(state, request.key);
      const dot = { [ctx.self]: (clock[ctx.self] ?? 0) + 1 };
      store(
        state,
        request,
        { clock: { ...clock, ...dot }, entries: { ...entries, [JSON.stringify(request.value)]: dot } },
        ctx,
      );
    },
    remove(state, request, ctx) {
      const { clock, entries } = setOf(state, request.key);
      const { [JSON.stringify(request.value)]: _removed, ...remaining } = entries;
      store(state, request, { clock, entries: remaining }, ctx);
    },
  },
  replicated: ({ sets }) =>
    Object.fromEntries(
      Object.entries(sets)
        .map(([key, set]) => [key, elementsOf(set)] as const)
        .filter(([, dots]) => dots.length > 0),
    ),
  promises: { converged: { within: "60s" } },
  swarm: { asynchronous: true },
});
