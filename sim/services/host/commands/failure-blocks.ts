/** The first failed test in the output of Jest, Vitest, Mocha or testify, which print it as a block of lines. */
import { plainText } from "../../../scenario/services/describe.ts";
import { placeInText, type FailedTest } from "./junit.ts";

const MAX_LINE_LENGTH = 400;
const MAX_BLOCK_LINES = 60;
const MAX_MESSAGE_LINES = 4;
const OF_JEST_OR_VITEST = /^ {2}● (?!Console$)(.+)|^ FAIL {2}(.+ > .+|.+ \[ .+ \])/;
/** A stack frame, an excerpt of the source, or a diff. */
const AFTER_MESSAGE = /^(at |❯ |>? *\d+ ?\||[-+] [Ee]xpected)/;

type Block = Pick<FailedTest, "name" | "message" | "place">;

function blockOf(name: string, following: readonly string[]): Block {
  const lines = following.slice(0, MAX_BLOCK_LINES).map((line) => line.trim());
  const end = lines.findIndex((line, at) => at === MAX_MESSAGE_LINES || AFTER_MESSAGE.test(line));
  const place = placeInText(lines.filter((line) => /^(at|❯) /.test(line)).join("\n"));
  return { name, message: lines.slice(0, end < 0 ? undefined : end).join(" "), place };
}

function ofJestOrVitest(lines: readonly string[]): Block | undefined {
  const at = lines.findIndex((line) => OF_JEST_OR_VITEST.test(line));
  const [, ofJest, name = ofJest] = OF_JEST_OR_VITEST.exec(lines[at] ?? "") ?? [];
  return name === undefined ? undefined : blockOf(name, lines.slice(at + 1));
}

/** The name has one line for each `describe`, and ends with a colon. */
function ofMocha(lines: readonly string[]): Block | undefined {
  const first = lines.findIndex((line, at) => line.startsWith("  1) ") && /^ +\d+ failing$/.test(lines[at - 1] ?? ""));
  const last = lines.findIndex((line, at) => at >= first && line.endsWith(":"));
  if (first < 0 || last < 0) return undefined;
  const parts = lines.slice(first, last + 1).map((line) => line.trim());
  return blockOf(parts.join(" ").slice("1) ".length, -1), lines.slice(last + 1));
}

function ofTestify(lines: readonly string[]): Block | undefined {
  const after = (start: number, label: RegExp): number => lines.findIndex((line, at) => at > start && label.test(line));
  const trace = after(0, /^\s+Error Trace:\s/);
  const [error, test] = [after(trace, /^\s+Error:\s/), after(trace, /^\s+Test:\s/)];
  if (trace < 0 || error < 0 || test < error) return undefined;
  const texts = lines.slice(error, test + 1).map((line) => line.replace(/^\s+(Error|Test):/, "").trim());
  return { ...blockOf(texts.at(-1) as string, texts.slice(0, -1)), place: placeInText(lines[trace - 1] as string) };
}

export function failureBlockIn(output: readonly string[]): Block | undefined {
  const lines = output.map((line) => plainText(line.slice(0, MAX_LINE_LENGTH)).trimEnd()).filter(Boolean);
  return ofJestOrVitest(lines) ?? ofMocha(lines) ?? ofTestify(lines);
}
