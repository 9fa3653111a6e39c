import pg from "pg";

const URL = "postgres://postgres@db/postgres";

export const pool = new pg.Pool({ connectionString: URL, query_timeout: 2000 });
pool.on("error", console.error).on("connect", (db) => db.on("error", console.error));

export async function transaction(level, work) {
  const db = await pool.connect();
  try {
    await db.query(`BEGIN ISOLATION LEVEL ${level}`);
    await work(db);
    await db.query("COMMIT");
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  }
}

export async function rowsOf(sql) {
  const db = new pg.Client(URL);
  await db.connect();
  return (await db.query(sql).finally(() => db.end())).rows;
}
