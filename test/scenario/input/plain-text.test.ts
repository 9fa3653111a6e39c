import { expect, test } from "vitest";
import { plainText } from "../../../sim/scenario/services/describe.ts";

test("a program's text loses its colours and control characters, and nothing else", () => {
  expect(plainText("\u001B[1;31mred\u001B[m\u0007")).toBe("red");
  expect(plainText("a\n[main] b\t[m] c\r\n[1m]")).toBe("a\n[main] b\t[m] c\n[1m]");
});
