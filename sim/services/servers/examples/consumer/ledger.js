import { db, jetstream } from "./connections.js";

// The bug: a message that is redelivered is recorded again. The fix stores its id under a unique key.
async function record(message) {
  const id = process.env.FIXED ? message.headers.get("Nats-Msg-Id") : null;
  await db.query("INSERT INTO ledger VALUES ($1, $2) ON CONFLICT DO NOTHING", [message.string(), id]);
}

const consumer = await jetstream.consumers.get("PAYMENTS", "ledger");
for await (const message of await consumer.consume()) {
  try {
    // Acknowledging first is no fix: a crash between the two steps then loses the payment.
    if (process.env.ACK_FIRST) message.ack();
    await record(message);
    message.ack();
  } catch (error) {
    console.error(`${message.string()} is not recorded yet: ${error.message}`);
  }
}
