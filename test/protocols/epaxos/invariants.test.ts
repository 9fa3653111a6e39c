import { expect, test } from "vitest";
import { isCaught } from "../running.ts";

test("a recovery that replaces a chosen value violates an invariant, and one that keeps it does not", () => {
  const [file, by] = ["scenarios/epaxos/single-ballot.yaml", ["later ballots keep a chosen value"]];
  expect(isCaught(file, { mutant: "single-ballot" }, by)).toBe(true);
  expect(isCaught(file, {}, by)).toBe(false);
});
