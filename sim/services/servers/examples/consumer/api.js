import { createServer } from "node:http";
import { db, jetstream, manager } from "./connections.js";

async function handle({ method, url }) {
  if (url === "/lag") {
    const consumer = await manager.consumers.info("PAYMENTS", "ledger");
    return consumer.num_pending + consumer.num_ack_pending;
  }
  const payment = url.slice("/payments/".length);
  if (method === "POST") return (await jetstream.publish("payments.created", payment, { msgID: payment })).seq;
  const { rows } = await db.query("SELECT count(*) FROM ledger WHERE payment = $1", [payment]);
  return rows[0].count;
}

createServer(async (request, response) => {
  try {
    response.end(String(await handle(request)));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(8080);
