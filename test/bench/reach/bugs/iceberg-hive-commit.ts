// Lock-free commits of an Iceberg table through the Hive metastore. The first node is both the metastore and the file
// system, and the others are query engines. A commit loads the table's location, writes a new metadata file, and swaps
// the location if it is unchanged. The metastore client repeats a call once if it gets no response. A commit that has
// failed deletes its file, and one with an unknown outcome keeps it. The files' contents are not modelled.
//
// https://github.com/apache/iceberg/issues/11866
// https://github.com/apache/iceberg/issues/11814
// https://github.com/apache/iceberg/pull/12637
import { defineInvariant, defineProtocol, ms, SortedMap, type Ctx, type Request } from "splitbrain";

const FIXED = false;

const RETRY_DELAY = ms(1_000);

type Stage = "Load" | "WriteFile" | "AlterTable" | "CheckStatus";
interface Commit {
  request: Request;
  stage: Stage;
  base: string | null;
  isRetry: boolean;
}
interface State {
  /** The metastore and the file system. `history` has every location that the table has had. */
  location: string | null;
  history: SortedMap<string, true>;
  files: SortedMap<string, true>;
  /** An engine: its commits in progress, by their files' names, which are made of `boots` and `started`. */
  boots: number;
  started: number;
  commits: Record<string, Commit>;
}
type Message =
  | { type: "Load"; file: string }
  | { type: "Loaded"; file: string; location: string | null }
  | { type: "WriteFile"; file: string }
  | { type: "Written"; file: string }
  | { type: "AlterTable"; file: string; expected: string | null }
  | { type: "Altered"; file: string; isAccepted: boolean }
  | { type: "CheckStatus"; file: string }
  | { type: "Status"; file: string; isCommitted: boolean }
  | { type: "DeleteFile"; file: string };
type Context = Ctx<Message, "timeout">;

function call(state: State, file: string, commit: Commit, ctx: Context): void {
  state.commits[file] = commit;
  if (commit.stage === "AlterTable") ctx.send(ctx.nodes[0]!, { type: "AlterTable", file, expected: commit.base });
  else ctx.send(ctx.nodes[0]!, { type: commit.stage, file });
  ctx.setTimer("timeout", RETRY_DELAY, file);
}

function finish(state: State, file: string, isCommitted: boolean, ctx: Context): void {
  const { request } = state.commits[file]!;
  delete state.commits[file];
  ctx.cancelTimer("timeout", file);
  if (isCommitted) return ctx.reply(request, { type: "ok" });
  ctx.send(ctx.nodes[0]!, { type: "DeleteFile", file });
  ctx.reply(request, { type: "fail", error: "conflict", attemptOnly: true });
}

const readable = defineInvariant<State>("the table's metadata file exists", ({ location, files }) => {
  return location === null || files.has(location);
});

export default defineProtocol<State, Message, "timeout">({
  name: "iceberg-hive-commit",
  boot: () => ({ location: null, history: SortedMap.of(), files: SortedMap.of(), boots: 0, started: 0, commits: {} }),
  durable: ["location", "history", "files", "boots"],
  onStart(state, ctx) {
    state.boots += 1;
    ctx.persist();
  },
  onRequest: {
    write(state, request, ctx) {
      if (ctx.self === ctx.nodes[0]) return ctx.reply(request, { type: "redirect", to: ctx.pick(ctx.peers) });
      const file = `${ctx.self}-${state.boots}-${++state.started}.json`;
      call(state, file, { request, stage: "Load", base: null, isRetry: false }, ctx);
    },
  },
  onTimer: {
    timeout(state, ctx, file) {
      const commit = state.commits[file]!;
      if (commit.isRetry) delete state.commits[file]; // The outcome is unknown.
      else call(state, file, { ...commit, isRetry: true }, ctx);
    },
  },
  onMessage: {
    Load: ({ location }, { file }, from, ctx) => ctx.send(from, { type: "Loaded", file, location }),
    WriteFile(state, { file }, from, ctx) {
      state.files = state.files.set(file, true);
      ctx.persist();
      ctx.send(from, { type: "Written", file });
    },
    AlterTable(state, { file, expected }, from, ctx) {
      const isAccepted = state.location === expected;
      if (isAccepted) {
        state.location = file;
        state.history = state.history.set(file, true);
        ctx.persist();
      }
      ctx.send(from, { type: "Altered", file, isAccepted });
    },
    CheckStatus(state, { file }, from, ctx) {
      ctx.send(from, { type: "Status", file, isCommitted: state.history.has(file) });
    },
    DeleteFile(state, { file }, _, ctx) {
      state.files = state.files.delete(file);
      ctx.persist();
    },
    Loaded(state, { file, location }, _, ctx) {
      const commit = state.commits[file];
      if (commit?.stage !== "Load") return;
      call(state, file, { ...commit, stage: "WriteFile", base: location, isRetry: false }, ctx);
    },
    Written(state, { file }, _, ctx) {
      const commit = state.commits[file];
      if (commit?.stage === "WriteFile") call(state, file, { ...commit, stage: "AlterTable", isRetry: false }, ctx);
    },
    Altered(state, { file, isAccepted }, _, ctx) {
      const commit = state.commits[file];
      if (commit?.stage !== "AlterTable") return;
      if (FIXED && !isAccepted) return call(state, file, { ...commit, stage: "CheckStatus", isRetry: false }, ctx);
      finish(state, file, isAccepted, ctx);
    },
    Status(state, { file, isCommitted }, _, ctx) {
      if (state.commits[file]?.stage === "CheckStatus") finish(state, file, isCommitted, ctx);
    },
  },
  refusals: { conflict: "Another commit changed the table first." },
  invariants: [readable],
  swarm: { nodes: [2, 3], without: ["diskLoss"], asynchronous: true },
});
