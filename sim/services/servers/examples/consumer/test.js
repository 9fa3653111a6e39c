import assert from "node:assert/strict";

const accepted = [];

async function call(method, path) {
  const response = await fetch(`http://api:8080${path}`, { method });
  if (!response.ok) throw new Error(`the API returned ${response.status}`);
  return response.json();
}

export async function client({ id, iteration }) {
  const payment = `pay-${id}-${iteration}`;
  await call("POST", `/payments/${payment}`);
  accepted.push(payment);
}

export async function check() {
  assert.equal(await call("GET", "/lag"), 0, "messages are pending");
  for (const payment of accepted) {
    const count = await call("GET", `/payments/${payment}`);
    assert.ok(count === 1, `${payment} is recorded ${count} times`);
  }
}
