import assert from "node:assert";

const [ID, TTL] = [1, 5];
let renewedAt;

async function post(path, body, timeoutMs = 400) {
  const request = { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`http://etcd-2:2379/v3/${path}`, request);
  const reply = await response.json();
  if (!response.ok || reply.error) throw new Error(`${path} failed`);
  return reply;
}

export async function setup() {
  await post("lease/grant", { ID, TTL }, 10_000);
}

/** Renews the lease. A reply without a TTL means that the lease is gone. */
export async function client() {
  // A stalled disk affects only a member that has something to sync.
  post("kv/put", { key: btoa("k") }).catch(() => undefined);
  const sentAt = Date.now();
  const { result } = await post("lease/keepalive", { ID });
  const ageMs = Date.now() - (renewedAt ?? 0);
  assert.ok(result.TTL > 0 || ageMs >= TTL * 1000, `a lease of ${TTL} s was revoked ${ageMs} ms after its renewal`);
  if (result.TTL > 0) renewedAt = sentAt;
}
