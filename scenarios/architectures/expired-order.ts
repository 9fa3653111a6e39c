// A job cancels unpaid orders. If the provider's webhook is lost, it cancels an order that was charged.
import { defineArchitecture, ms } from "splitbrain";

export default defineArchitecture({
  name: "expired-order",
  uses: { db: "raft", intents: "raft" },
  services: {
    shop: {
      *checkout({ value }, { db, provider, now, pick }) {
        yield* db.write(`order/${value}`, { status: "pending", at: yield* now() }, { ifValue: null });
        if (yield* pick([true, true, false])) yield* provider.pay(`order/${value}`);
      },
    },
    provider: {
      *pay({ key }, { intents, hooks }) {
        if ((yield* intents.write(key, "charged", { ifValue: null })) === "written") yield* hooks.paid(key);
      },
    },
    hooks: {
      *paid({ key }, { db }) {
        yield* db.write(key, { status: "paid" });
      },
    },
    cron: {
      *expire(_, { db, now }) {
        const cutoff = (yield* now()) - ms(500);
        for (const { key, value } of yield* db.scan("order/", { limit: 1000 })) {
          if (value.status !== "pending" || value.at > cutoff) continue;
          yield* db.write(key, { status: "cancelled" }, { ifValue: value });
        }
      },
    },
  },
  every: { "cron.expire": ms(500) },
  eventually: {
    "charged orders are paid"({ db, intents }, check) {
      for (const { key, value } of intents.scan("order/")) {
        if (value === "charged") check(db.get(key)?.status === "paid", `${key} was charged, but is not paid`, key);
      }
    },
  },
});
