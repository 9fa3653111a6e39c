import { expect, test } from "vitest";
import { sqsRequest } from "../../sim/wire/aws.ts";
import { expiryNsOf } from "../../sim/wire/expiries.ts";
import { NatsDecoder } from "../../sim/wire/nats.ts";
import { message } from "../../sim/wire/operation.ts";
import { RedisDecoder } from "../../sim/wire/redis/decoder.ts";

test.each([
  ["SET lock a NX PX 30000", 30e9],
  ["set lock a ex 45", 45e9],
  ["SET EX 45", undefined],
  ["SETEX lock 60 a", 60e9],
  ["PEXPIRE lock 1500", 1.5e9],
  ["EXPIRE lock -1", undefined],
  ["XAUTOCLAIM jobs group me 20000 0", 20e9],
  ["INCRBY count 30", undefined],
])("Redis: %s", (command, expected) => {
  const words = command.split(" ").map((word) => `$${word.length}\r\n${word}\r\n`);
  expect(expiryNsOf(new RedisDecoder().onRequest(`*${words.length}\r\n${words.join("")}`)[0]!)).toBe(expected);
});

test.each([
  ["interval '30 seconds'", 30e9],
  ["INTERVAL 5 MINUTE", 300e9],
  ["'90' * interval '1 second'", 90e9],
  ["'2500ms'::interval", 2.5e9],
  ["interval '1 month'", undefined],
  ["retry_interval", undefined],
])("SQL: %s", (length, expected) => {
  expect(expiryNsOf(message("sql", `UPDATE jobs SET until = now() + ${length}`, undefined))).toBe(expected);
});

test("JetStream counts in nanoseconds, and SQS in seconds", () => {
  const config = '{"config":{"ack_wait":30000000000}}';
  const [nats] = new NatsDecoder().onRequest(`PUB $JS.API.CONSUMER.CREATE.S in ${config.length}\r\n${config}\r\n`);
  const sqs = { ...message("http", "", ""), ...sqsRequest("CreateQueue", '{"Attributes":{"VisibilityTimeout":"45"}}') };
  expect([nats!, sqs].map(expiryNsOf)).toEqual([30e9, 45e9]);
});
