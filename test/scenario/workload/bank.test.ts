import { expect, test } from "vitest";
import { defineProtocol, run, type RunValue } from "../../../sim/library.ts";

type Transfer = { readonly from: string; readonly to: string; readonly amount: number };

function banking(fee: number, balances: Record<string, number> = { alice: 50, bob: 30, carol: 20 }): RunValue {
  const protocol = defineProtocol<{ balances: Record<string, number> }, never>({
    name: "bank",
    model: "bank",
    boot: () => ({ balances: { ...balances } }),
    onMessage: {},
    onRequest: {
      read: (state, request, ctx) => ctx.reply(request, { type: "ok", value: { ...state.balances } }),
      transfer(state, request, ctx) {
        const { from, to, amount } = request.value as Transfer;
        state.balances[from] = (state.balances[from] ?? 0) - amount - fee;
        state.balances[to] = (state.balances[to] ?? 0) + amount;
        ctx.reply(request, { type: "ok" });
      },
    },
  });
  return run({ version: 1, protocol, nodes: 1, duration: "2s", expect: { constantTotal: true } });
}

const transfersIn = ({ history }: RunValue): Transfer[] =>
  history.filter(({ type, f }) => type === "invoke" && f === "transfer").map(({ value }) => value as Transfer);

test("transfers move 1 to 5 between two different accounts of the bank, as in Jepsen's bank test", () => {
  const transfers = transfersIn(banking(0));
  expect(new Set(transfers.map(({ amount }) => amount))).toEqual(new Set([1, 2, 3, 4, 5]));
  expect(new Set(transfers.map(({ from, to }) => `${from}>${to}`))).toEqual(
    new Set(["alice>bob", "alice>carol", "bob>alice", "bob>carol", "carol>alice", "carol>bob"]),
  );
});

test("a correct bank passes, and one that loses money fails", () => {
  expect([banking(0).verdict, banking(1).verdict]).toEqual(["pass", "fail"]);
});

test("a bank with a single account gets transfers between the workload's keys", () => {
  expect(transfersIn(banking(0, { k1: 100 }))[0]).toMatchObject({
    from: expect.stringMatching(/^k\d+$/),
    to: expect.stringMatching(/^k\d+$/),
  });
});
