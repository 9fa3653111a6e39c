import assert from "node:assert";

const [added, booked] = [[], new Set()];
let calls = 0;
const ask = async (path) => (await fetch(`http://store/${path}`, { signal: AbortSignal.timeout(3000) })).text();

export async function client({ id, iteration }) {
  // Two calls in a row want the same seat. Seats are in memory, so each boot sells them again.
  const seat = calls++ >> 1;
  const booking = `${seat} ${await ask(`book/${seat}`)}`;
  assert.ok(!booked.has(booking) || booking.endsWith("False"), `seat ${seat} was sold twice`);
  booked.add(booking);
  await ask(`add/${id}-${iteration}`);
  added.push(`${id}-${iteration}`);
}

export async function check() {
  const values = (await ask("list/all")).split(" ");
  for (const value of added) assert.ok(values.includes(value), `value ${value} is lost`);
}
