import assert from "node:assert";
import { MongoClient } from "mongodb";

const NODES = ["mongo-1", "mongo-2", "mongo-3"];
const limit = (ms) => ({ connectTimeoutMS: ms, serverSelectionTimeoutMS: ms, socketTimeoutMS: ms });
const admin = (node, ms) => new MongoClient(`mongodb://${node}`, { directConnection: true, ...limit(ms) }).db("admin");
const members = NODES.map((node) => admin(node, 150));
const acknowledged = [];

export const orders = new MongoClient(`mongodb://${NODES}/shop?replicaSet=test`, limit(1000)).db().collection("orders");

export async function setup() {
  // MongoDB's defaults are five times as long.
  const settings = { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 400 };
  const config = { _id: "test", members: NODES.map((host, _id) => ({ _id, host })), settings };
  await admin("mongo-1", 5000).command({ replSetInitiate: config });
}

/** An isolated primary may still believe that it leads, with an older election id. */
export async function leader() {
  const replies = await Promise.allSettled(members.map((member) => member.command({ hello: 1 })));
  const primaries = replies.flatMap(({ value }) => (value?.isWritablePrimary ? [value] : []));
  return primaries.sort((a, b) => Buffer.compare(b.electionId.id, a.electionId.id))[0]?.me.split(":")[0];
}

export async function insert({ id, iteration }, w) {
  await orders.insertOne({ _id: `${id}/${iteration}` }, { writeConcern: { w } });
  acknowledged.push(`${id}/${iteration}`);
}

export async function check() {
  const stored = await orders.distinct("_id");
  const lost = acknowledged.filter((order) => !stored.includes(order));
  assert.equal(lost.length, 0, `${lost.length} of ${acknowledged.length} acknowledged writes were lost`);
}
