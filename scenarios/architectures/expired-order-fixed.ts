// The job cancels the payment at the provider first, and so learns of a charge whose webhook was lost.
import { defineArchitecture, ms } from "splitbrain";

export default defineArchitecture({
  name: "expired-order-fixed",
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
      *cancel({ key }, { intents }) {
        yield* intents.write(key, "void", { ifValue: null });
        return yield* intents.read(key);
      },
    },
    hooks: {
      *paid({ key }, { db }) {
        yield* db.write(key, { status: "paid" });
      },
    },
    cron: {
      *expire(_, { db, provider, now }) {
        const time = yield* now(); // This clock may lag the shop's, so orders from the future expire too.
        for (const { key, value } of yield* db.scan("order/", { limit: 1000 })) {
          if (value.status !== "pending" || Math.abs(time - value.at) < ms(500)) continue;
          const status = (yield* provider.cancel(key)) === "charged" ? "paid" : "cancelled";
          yield* db.write(key, { status }, { ifValue: value });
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
