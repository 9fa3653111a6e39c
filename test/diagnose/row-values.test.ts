/** How a row of a failure's explanation shortens a value. */
import { expect, test } from "vitest";
import { briefText } from "../../sim/diagnose/failure/rows/values.ts";

test("null, a boolean and a number stay whole in too little room, and a text is shortened", () => {
  const texts = [null, false, 123, "follower"].map((value) => briefText(value, "field", 2, new Set()));
  expect(texts).toEqual(["null", "false", "123", "f…"]);
});
