/** Why an operation of a client that keeps its connection waits or fails. */
import { because, type LiveFacts, type LiveOperation } from "../../../sim/protocol.ts";
import { primariesIn } from "../controllers.ts";

type Connection = { readonly [Field in "primary" | "connecting" | "reader"]?: string | null };

export function connectionObstacle(
  { f, client }: LiveOperation,
  cluster: LiveFacts,
  noun: string,
  noLeader: (cluster: LiveFacts) => string | undefined,
): string | undefined {
  const { state, unreachable, options } = cluster;
  const { primary, connecting, reader }: Connection = state(client) ?? {};
  if (f === "read" && options.reads === "replica") {
    return reader ? unreachable(client, reader, "The client's replica") : undefined;
  }
  const [newest] = primariesIn(cluster);
  if (newest === undefined) {
    return because(cluster, "noLeader", `No database is the ${noun}. ${noLeader(cluster) ?? ""}`.trim());
  }
  const absent = unreachable(client, newest, `The ${noun}`);
  if (!primary) {
    return absent ?? (connecting ? unreachable(client, connecting, "The host that it tries first") : undefined);
  }
  if (primary === newest) return absent;
  return (
    unreachable(client, primary, `The former ${noun} that the client is connected to`) ??
    because(cluster, "staleRoute", `The client is still connected to the former ${noun}, ${primary}.`)
  );
}
