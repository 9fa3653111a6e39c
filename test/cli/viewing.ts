/** Runs `view` in the test's process. A separate process takes longer to start than a test's requests. */
import { onTestFinished } from "vitest";
import { plainEnvironment, program, type Outcome } from "./cli.ts";
import { runHere } from "./here.ts";

export interface Viewing {
  readonly url: string;
  /** Does what Ctrl-C does. No other command can run in this process until then. */
  readonly stop: () => Promise<Outcome>;
}

export function viewHere(args: readonly string[], cwd: string): Promise<Viewing> {
  const others = process.listeners("SIGINT");
  const interrupt = (): void => {
    for (const listener of process.listeners("SIGINT")) if (!others.includes(listener)) listener("SIGINT");
  };
  return new Promise((resolve, reject) => {
    const stop = (): Promise<Outcome> => {
      // The program ignores a signal that closely follows another, such as that of the previous test.
      const timer = setInterval(interrupt, 20);
      return ended.finally(() => clearInterval(timer));
    };
    const onOutput = (text: string): void => {
      const url = /http:\/\/[^\s"]+/.exec(text)?.[0];
      if (url !== undefined) resolve({ url, stop });
    };
    const ended = runHere(["view", ...args, "--port", "0"], { program, cwd, env: plainEnvironment(), onOutput });
    ended.then(({ code, stderr }) => reject(new Error(`view ended with ${code}: ${stderr}`)), reject);
    onTestFinished(async () => void (await stop()));
  });
}
