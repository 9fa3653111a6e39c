import { serve } from "../serve.js";
import { transaction } from "../sql.js";

// The bug: under snapshot isolation, neither transaction sees the other's insert.
const level = process.env.FIXED ? "SERIALIZABLE" : "REPEATABLE READ";

serve({
  book: (seat, guest) =>
    transaction(level, async (db) => {
      const { rowCount } = await db.query("SELECT 1 FROM bookings WHERE seat = $1", [seat]);
      if (rowCount === 0) await db.query("INSERT INTO bookings VALUES ($1, $2)", [seat, guest]);
    }),
});
