/** Shows that a long property is alive. */
import { countOf } from "../../text/units.ts";

const FIRST_AFTER_SECONDS = 5;
const EVERY_SECONDS = 10;

/** A test's fake timers replace `Date` and `performance`, but not this clock. A browser has none, and gets no lines. */
const uptimeSeconds = (): number => globalThis.process?.uptime?.() ?? 0;

/** Jest holds back `console` until the test's file ends. */
const printNow = (line: string): void => void process.stderr.write(`splitbrain: ${line}\n`);

/** Returns a function to call after each run, with the number of runs that are done. */
export function progressPrinter(
  name: string,
  runs: number,
  nowSeconds = uptimeSeconds,
  print = printNow,
): (runsDone: number) => void {
  const startSeconds = nowSeconds();
  let dueSeconds = FIRST_AFTER_SECONDS;

  return (runsDone) => {
    const elapsedSeconds = nowSeconds() - startSeconds;
    if (elapsedSeconds < dueSeconds || runsDone >= runs) return;
    dueSeconds = elapsedSeconds + EVERY_SECONDS;

    const leftSeconds = Math.ceil((elapsedSeconds * (runs - runsDone)) / runsDone);
    print(`${JSON.stringify(name)}: ${runsDone} of ${countOf(runs, "run")} done, about ${leftSeconds} s left`);
  };
}
