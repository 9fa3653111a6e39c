import { expect, test } from "vitest";
import { capital } from "../../../viz/panes/heading.ts";

test("a heading starts with a capital, unless it starts with a node's name", () => {
  const nodes = ["oak", "n2"];
  expect(capital("the partition heals", nodes)).toBe("The partition heals");
  for (const text of ["oak is back up", "oak's timer fires", "n2 crashes"]) expect(capital(text, nodes)).toBe(text);
});
