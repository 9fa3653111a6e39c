import { connect } from "node:net";

let inboxes = 0;

/** One request in NATS's text protocol. Resolves with the reply's payload, which is empty for an error status. */
export function request(node, subject, body = "") {
  const inbox = `inbox.${(inboxes += 1)}`;
  const socket = connect(4222, node).setEncoding("latin1");
  const options = JSON.stringify({ verbose: false, headers: true, no_responders: true });
  socket.write(`CONNECT ${options}\r\nSUB ${inbox} 1\r\nPUB ${subject} ${inbox} ${body.length}\r\n${body}\r\n`);
  let [input, timer] = [""];
  return new Promise((resolve, reject) => {
    timer = setTimeout(() => reject(new Error(`${node} did not reply`)), 500);
    socket.on("error", reject).on("data", (text) => {
      const match = /^H?MSG \S+ 1 +(?:(\d+) )?(\d+)\r\n([^]*)/m.exec((input += text));
      if (match && match[3].length >= match[2]) resolve(match[3].slice(match[1] ?? 0, match[2]));
    });
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
