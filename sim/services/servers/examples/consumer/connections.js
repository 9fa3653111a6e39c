import { connect } from "nats";
import pg from "pg";

// Without these timeouts, a query to a machine that has crashed can wait forever.
const timeouts = { connectionTimeoutMillis: 2000, query_timeout: 2000 };
export const db = new pg.Pool({ host: "db", user: "postgres", ...timeouts }).on("error", console.error);

const nats = await connect({ servers: "nats:4222", maxReconnectAttempts: -1 });
export const jetstream = nats.jetstream();
export const manager = await nats.jetstreamManager();

await manager.streams.add({ name: "PAYMENTS", subjects: ["payments.>"] });
// By default, NATS redelivers a message that is not acknowledged within 30 s.
await manager.consumers.add("PAYMENTS", { durable_name: "ledger", ack_policy: "explicit" });
