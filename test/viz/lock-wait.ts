/** Two PostgreSQL sessions between the nodes 0 and 1: the second waits for the first, whose last reply is lost. */
import type { TraceEvent } from "../../sim/trace/event.ts";

const int32 = (value: number): string => `\0\0\0${String.fromCharCode(value)}`;
const frame = (type: string, body: string): string => type + int32(body.length + 4) + body;

export function lockWait(): Partial<TraceEvent>[] {
  let seq = 0;
  const segment = (id: number, isRequest: boolean, bytes: string): Partial<TraceEvent>[] => {
    const [name, node, port, fromPort] = isRequest ? ["SQLQuery", 0, 5432, 4000] : ["SQLQueryReply", 1, 4000, 5432];
    const data = { id, seq: ++seq, port, fromPort, base64: btoa(bytes) };
    return [
      { kind: "send", name, node, peer: 1 - node, message: seq, data },
      { kind: "deliver", message: seq },
    ];
  };
  const query = (id: number, sql: string) => segment(id, true, frame("Q", `${sql}\0`));
  const reply = (id: number, tag: string) => segment(id, false, frame("C", `${tag}\0`));
  const wait = { client: "api", process: 2, lock: "an uncommitted row", blockedBy: "api (process 1)" };
  return [
    ...[1, 2].flatMap((id) => [
      ...segment(id, true, frame("", "\0\x03\0\0user\0app\0\0")),
      ...segment(id, false, frame("K", int32(id) + int32(0))),
    ]),
    ...query(2, "BEGIN"),
    ...reply(2, "BEGIN"),
    ...query(2, "UPDATE t"),
    { kind: "emit", name: "postgres.lock.wait", node: 1, data: { ...wait, statement: "UPDATE t" } },
    ...query(1, "COMMIT"),
    reply(1, "COMMIT")[0]!,
    ...reply(2, "UPDATE 1").map((event) => ({ ...event, time: 1_000_000 })),
  ];
}
