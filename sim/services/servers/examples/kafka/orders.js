import assert from "node:assert";
import { setTimeout as sleep } from "node:timers/promises";
import kafkajs from "kafkajs";

const topic = "orders";
const kafka = new kafkajs.Kafka({ brokers: ["kafka:9092"], logLevel: kafkajs.logLevel.NOTHING });
const producer = kafka.producer({ allowAutoTopicCreation: false });
const acknowledged = [];
const consumed = [];
let consuming;

export async function setup() {
  const admin = kafka.admin();
  while ((await admin.describeCluster()).brokers.length < 3) await sleep(100);
  await admin.createTopics({
    topics: [{ topic, replicaAssignment: [{ partition: 0, replicas: [1, 2, 3] }] }],
    waitForLeaders: false,
  });
  await admin.disconnect();
  await sleep(500); // Until every broker knows the topic.
  await producer.connect();
}

export async function produce({ id, iteration }, acks) {
  const value = `order-${id}-${iteration}`;
  await producer.send({ topic, acks, timeout: 2000, messages: [{ value }] });
  acknowledged.push(value);
}

async function consume() {
  const consumer = kafka.consumer({ groupId: "check" });
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({ eachMessage: async ({ message }) => void consumed.push(String(message.value)) });
}

/** It is repeated until it passes, so the consumer has the rest of the run to catch up. */
export async function check() {
  consuming ??= consume().catch((error) => {
    consuming = undefined;
    throw error;
  });
  await consuming;
  const lost = acknowledged.filter((value) => !consumed.includes(value));
  assert.ok(
    lost.length === 0,
    `${lost.length} of ${acknowledged.length} acknowledged records were lost, from ${lost[0]} to ${lost.at(-1)}`,
  );
  console.log(`${acknowledged.length} acknowledged, ${consumed.length - new Set(consumed).size} duplicates`);
}
