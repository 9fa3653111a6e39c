/** Raft's key-value store behind client sessions. The other consensus protocols share it, so that they compare fairly. */
import { SortedMap } from "../../sim/protocol.ts";
import type { Reply, Request } from "../../sim/protocol.ts";
import { keyValueStore } from "../raft/index.ts";

type Operation = Pick<Request, "f" | "key" | "value">;

/** A client's operation, with the session that identifies its retries. */
export type Command = Operation & Pick<Request, "client" | "sequence" | "firstOpen">;

interface Session {
  /** The lowest sequence number that the client still waits for. */
  readonly firstOpen: number;
  readonly replies: { readonly [sequence: number]: Reply };
}

export interface Machine {
  kv: ReturnType<typeof keyValueStore.boot>["kv"];
  sessions: SortedMap<string, Session>;
}

export const bootMachine = (): Machine => ({ kv: SortedMap.of(), sessions: SortedMap.of() });

export function commandOf({ f, key, value, client, sequence, firstOpen }: Command): Command {
  return { f, key, value, client, sequence, firstOpen };
}

export const describeCommand = (command: Command | null): string =>
  command === null ? "a no-op" : `${command.client}'s ${command.f} (sequence number ${command.sequence})`;

export const earlierReply = ({ sessions }: Machine, { client, sequence }: Command): Reply | undefined =>
  sessions.get(client)?.replies[sequence];

/**
 * Applies a command, unless `recall` finds its reply. `index` is the version of what it writes. Returns undefined, and
 * applies nothing, if the client no longer waits for it.
 */
export function applyOnce<State extends Machine>(
  state: State,
  command: Command,
  index: number,
  recall: (state: State, command: Command) => Reply | undefined = earlierReply,
): Reply | undefined {
  const session = state.sessions.get(command.client);
  const firstOpen = Math.max(session?.firstOpen ?? 1, command.firstOpen);
  if (command.sequence < firstOpen) return undefined;
  const reply = recall(state, command) ?? execute(state, command, index);
  const open = Object.entries(session?.replies ?? {}).filter(([sequence]) => Number(sequence) >= firstOpen);
  const replies = { ...Object.fromEntries(open), [command.sequence]: reply };
  state.sessions = state.sessions.set(command.client, { firstOpen, replies });
  return reply;
}

export const isQuery = (operation: Operation): boolean =>
  operation.f === "read" || (operation.f === "txn" && keyValueStore.readOnly?.(operation) === true);

export const query = (state: Machine, operation: Operation): Reply =>
  keyValueStore.queries![operation.f]!(state, operation, { index: 0, options: {} });

function execute(state: Machine, command: Command, index: number): Reply {
  if (isQuery(command)) return query(state, command);
  const ctx = { index, options: {}, isLeader: false, isProposer: false, emit() {} };
  return keyValueStore.apply[command.f]!(state, command, ctx) ?? { type: "ok" };
}
