import assert from "node:assert/strict";

export async function client({ iteration } = { iteration: 3 }) {
  const response = await fetch(`http://nginx/square/${iteration}`, { signal: AbortSignal.timeout(25_000) });
  if (!response.ok) throw new Error(`status ${response.status}`);
  assert.equal(await response.text(), String(iteration ** 2));
}

export const setup = () => client();
