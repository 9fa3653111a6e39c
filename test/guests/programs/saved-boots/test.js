import assert from "node:assert";

export async function client() {
  const text = await (await fetch("http://api/", { signal: AbortSignal.timeout(500) })).text();
  assert.notEqual(text, "wrong");
}
