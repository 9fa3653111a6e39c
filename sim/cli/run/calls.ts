/** `run --trace-calls`: prints the system calls of one instance. */
import { formatCall } from "../../guests/programs/traced-calls.ts";
import type { TracedCall, ProgramSettings } from "../../runtime/program-settings.ts";
import { didYouMean } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { UsageError } from "../exit.ts";
import type { Terminal } from "../output/terminal.ts";

const lineOf = (call: TracedCall): string =>
  `${(call.timeNs / 1e9).toFixed(6)} ${call.process}/${call.thread} ${formatCall(call)}`;

/** Calls `run` with settings that print each system call of `instance`, or with none if no instance was named. */
export async function withCallTrace<Result>(
  instance: string | undefined,
  { world: { nodes } }: Scenario,
  terminal: Terminal,
  run: (programs?: ProgramSettings) => Promise<Result>,
): Promise<Result> {
  if (instance === undefined) return run();
  if (!nodes.includes(instance)) {
    const message = `--trace-calls: there is no instance ${instance}${didYouMean(instance, nodes)}`;
    throw new UsageError(message, `The instances are ${nodes.join(", ")}.`);
  }
  let hasCalled = false;
  const print = (call: TracedCall): void => {
    hasCalled = true;
    terminal.say(lineOf(call));
  };
  const result = await run({ traceCalls: (name) => (name === instance ? print : undefined) });
  if (!hasCalled) {
    terminal.say(`note: ${instance} made no system calls: it is not a real program, never started, or is a cached job`);
  }
  return result;
}
