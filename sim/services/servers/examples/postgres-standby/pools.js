import pg from "pg";

function poolFor(host) {
  const pool = new pg.Pool({ host, user: "postgres", connectionTimeoutMillis: 1000, query_timeout: 1000 });
  return pool.on("error", console.error);
}

export const primary = poolFor("db");
export const standby = poolFor("db-replica");
