// It speaks STOMP, which needs no client library.
import assert from "node:assert/strict";
import { connect } from "node:net";
import { setTimeout } from "node:timers/promises";

const frame = (command, headers) => `${command}\n${headers.join("\n")}\n\n\0`;

function publish(node, id) {
  return new Promise((resolve, reject) => {
    const socket = connect(61613, node, () => socket.write(frame("CONNECT", ["login:guest", "passcode:guest"])));
    const headers = ["destination:/queue/jobs", "x-queue-type:quorum", "persistent:true", `receipt:${id}`];
    socket.setTimeout(3000, () => socket.destroy());
    socket.on("error", reject).on("close", () => reject(new Error("no receipt")));
    socket.on("data", (bytes) => {
      if (String(bytes).startsWith("CONNECTED")) return socket.write(frame("SEND", headers));
      if (String(bytes).startsWith("RECEIPT")) resolve(/receipt-id:(.*)/.exec(bytes)[1]);
      socket.end();
    });
  });
}

/** The queue gets a replica on each node that has joined by then. */
export async function setup() {
  for (const node of ["mq-3", "mq-2", "mq-1"])
    while (!(await publish(node, "first").catch(() => false))) await setTimeout(500);
}

export async function client({ id, iteration }) {
  assert.equal(await publish(`mq-${id}`, `${id}-${iteration}`), `${id}-${iteration}`);
}
