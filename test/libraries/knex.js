import knex from "knex";
import "pg";
import { always } from "splitbrain/assert";

const db = knex({ client: "pg", connection: "postgres://postgres@db/postgres" });
const migration = { up: ({ schema }) => schema.createTable("users", (table) => table.increments()), down() {} };
const migrationSource = {
  getMigrations: async () => ["users"],
  getMigrationName: String,
  getMigration: () => migration,
};

// Waiting for the other instance's lock, or a refusal because of it, is fine. So is a lost connection.
const error = await db.migrate.latest({ migrationSource }).then(() => undefined, Object);
always(!["23505", "42P07", "42710"].includes(error?.code), "migrators do not race to create knex's own tables");
await db.destroy();
