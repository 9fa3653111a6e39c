/** The metrics of brokers, on a conversation with SQS whose figures are worked out by hand. */
import { expect, test } from "vitest";
import { measureBrokered } from "../../sim/metrics/brokered.ts";
import { Conversations } from "../../sim/wire/conversations.ts";

test("a redelivery counts from its publish, and an open message is a lower bound", () => {
  const wire = new Conversations<string>(String, () => true);
  const sent = { worker: 0, sqs: 0 };
  const send = (from: "worker" | "sqs", text: string, timeNs: number) => {
    const [to, port, fromPort] = from === "sqs" ? ["worker", 40_000, 80] : ["sqs", 80, 40_000];
    const segment = { id: 1, port, fromPort, seq: (sent[from] += 1), text };
    return wire.onSend({ type: "TCP", from, to, segment }, { event: timeNs, timeNs })!.transmission!;
  };
  // Python's clients and servers send the head and the body apart.
  const message = (from: "worker" | "sqs", head: string, fields: object, timeNs: number) => {
    const first = send(from, `${head}\r\nContent-Length: ${JSON.stringify(fields).length}\r\n\r\n`, timeNs);
    send(from, JSON.stringify(fields), timeNs);
    return first.started[0];
  };
  const call = (timeNs: number, action: string, input: object, output: object) => {
    const head = `POST / HTTP/1.1\r\nX-Amz-Target: AmazonSQS.${action}`;
    const request = message("worker", head, { QueueUrl: "http://sqs/1/jobs", ...input }, timeNs);
    message("sqs", "HTTP/1.1 200 OK", output, timeNs);
    return request;
  };
  call(10, "SendMessage", { MessageBody: "a" }, { MessageId: "1" });
  call(20, "SendMessage", { MessageBody: "a" }, { MessageId: "2" });
  call(30, "ReceiveMessage", {}, { Messages: [{ MessageId: "1", Body: "a", ReceiptHandle: "x" }] });
  call(40, "ReceiveMessage", {}, { Messages: [{ MessageId: "1", Body: "a", ReceiptHandle: "y" }] });
  const ack = call(50, "DeleteMessage", { ReceiptHandle: "y" }, {});
  expect(ack).toMatchObject({ statement: "DeleteMessage", formerStatement: "POST /", text: "DeleteMessage jobs y" });
  const { values, lowerBounds } = measureBrokered(wire.messages.consumptions(), 100);
  expect(Object.values(values)).toEqual([2, 1, 2, 1, 40, 80, 80]);
  expect(Object.keys(lowerBounds)).toEqual(["brokered.ackTime.p99", "brokered.ackTime.max"]);
});
