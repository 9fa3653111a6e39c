import assert from "node:assert";
import postgres from "postgres";

// The default pipeline of 100 queries needs a much higher load to fill.
const sql = postgres("postgres://postgres@db/postgres", { max: 2, max_pipeline: 5, onnotice: console.error });

export async function setup() {
  await sql`CREATE TABLE entries (transfer int, amount int)`;
}

export async function client({ iteration }) {
  if (Math.random() < 0.85) return void (await sql`SELECT count(*) FROM entries`);
  try {
    await sql.begin(async (transaction) => {
      await transaction`INSERT INTO entries VALUES (${iteration}, -1)`;
      await transaction`INSERT INTO entries VALUES (${iteration}, 1)`;
    });
  } catch (error) {
    assert.notEqual(error.code, "UNSAFE_TRANSACTION", "sql.begin sent BEGIN on a connection that it had not reserved");
    throw error;
  }
}

export async function check() {
  const halves = await sql`SELECT transfer FROM entries GROUP BY 1 HAVING sum(amount) <> 0`;
  assert.equal(halves.length, 0, "half of a transaction was committed");
}
