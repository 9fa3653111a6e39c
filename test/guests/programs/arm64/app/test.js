import assert from "node:assert";

const sold = new Set();

export async function client() {
  const reply = await (await fetch("http://api/", { method: "POST" })).text();
  console.log("reply", reply);
  const [ticket] = reply.split(" ");
  assert.ok(!sold.has(ticket), `ticket ${ticket} was sold twice`);
  sold.add(ticket);
}
