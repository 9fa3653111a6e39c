import { builtin } from "./machine.ts";

/** Lets Node.js handle signals and input. */
export const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/**
 * Lets the event loop run its timers and read its input, even in a test with fake timers. Those replace `setTimeout`,
 * `setImmediate` and `node:timers`, but not message channels.
 */
export function unfakedTurn(): Promise<void> {
  // Jest's jsdom environment hides the global.
  const Channel = globalThis.MessageChannel ?? builtin("worker_threads").MessageChannel;
  const { port1, port2 } = new Channel();
  return new Promise((resolve) => {
    port1.addEventListener("message", () => {
      port1.close();
      resolve();
    });
    port1.start();
    port2.postMessage(null);
  });
}
