import assert from "node:assert";

const sold = new Set();

export async function client() {
  const response = await fetch("http://api:8000/tickets", { method: "POST" });
  const ticket = await response.text();
  assert.ok(!sold.has(ticket), `ticket ${ticket} was sold twice`);
  sold.add(ticket);
}
