/**
 * `sessions.json` has what real clients and servers sent: pika with RabbitMQ, pymongo with MongoDB, grpcio, nats.js with
 * nats-server, librdkafka with its mock cluster, and parts of a run of the Kafka example. Each item is a connection's
 * number, `>` from the client or `<` from the server, and the bytes in base64.
 */
import { Conversations } from "../../sim/wire/conversations.ts";
import type { Operation } from "../../sim/wire/operation.ts";
import { describeReply } from "../../sim/wire/words.ts";
import sessions from "./sessions.json" with { type: "json" };

export type Piece = readonly [connection: number, isRequest: boolean, bytes: string];
export type Client = keyof typeof sessions;
export const clients = Object.keys(sessions) as Client[];

export const piecesOf = (client: Client): Piece[] =>
  sessions[client].map((item) => {
    const [, connection, direction, base64 = ""] = /^(\d+)([<>])(.*)$/.exec(item) ?? [];
    return [Number(connection), direction === ">", atob(base64)];
  });

/** The server's port is one that a client could have, and its client's one that a server could have. */
export function follow(pieces: readonly Piece[]) {
  const conversations = new Conversations<string>(
    (name) => name,
    () => true,
  );
  const sent = new Map<string, number>();
  const operations: Operation[] = [];
  const send = (id: number, isRequest: boolean, type: string, payload: object) => {
    const [from, to, port, fromPort] = isRequest
      ? ["client", "server", 50_051, 900]
      : ["server", "client", 900, 50_051];
    const segment = { id, port: port as number, fromPort: fromPort as number, ...payload };
    return conversations.onSend({ type, from: `${from}`, to: `${to}`, segment }, { event: 0, timeNs: 0 });
  };
  for (const [id, isRequest, bytes] of pieces) {
    const seq = (sent.get(`${id} ${isRequest}`) ?? 0) + 1;
    sent.set(`${id} ${isRequest}`, seq);
    if (seq === 1) send(id, true, "SYN", { seq: 0 });
    operations.push(...(send(id, isRequest, "TCP", { seq, base64: btoa(bytes) })?.transmission?.started ?? []));
  }
  return { operations, protocols: [...new Set(Array.from(conversations, ({ protocol }) => protocol))] };
}

export const linesOf = (pieces: readonly Piece[]): string[] =>
  follow(pieces)
    .operations.filter(({ isSetup }) => isSetup !== true)
    .map((one) => (one.reply === undefined ? one.text : `${one.text} => ${describeReply(one)}`));
