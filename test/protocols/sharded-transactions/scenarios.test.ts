import { expect, it } from "vitest";
import { slow } from "../../cases.ts";
import { bundled, runFile } from "../running.ts";

it.each(["sharded-transactions", "multi-paxos"].flatMap(bundled))("%s passes", slow, (name) => {
  expect(runFile(`scenarios/${name}.yaml`).expectations.filter(({ verdict }) => verdict !== "pass")).toEqual([]);
});

it("the bank shows half of a transfer if reads ignore locks", () => {
  const { expectations } = runFile("scenarios/sharded-transactions/bank.yaml", { mutant: "reads-ignore-locks" });
  expect(expectations.find(({ name }) => name === "constantTotal")?.verdict).toBe("fail");
});
