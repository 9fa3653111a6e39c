/** A key-value history of ten clients, in Porcupine's text format, in which exactly one acknowledged append is lost. */

type Step = readonly [client: number, f: "get" | "put" | "append", key: number, value: string];

function line(type: "invoke" | "ok", [client, f, key, value]: Step): string {
  const shown = f === "get" && type === "invoke" ? "nil" : `"${value}"`;
  return `{:process ${client}, :type :${type}, :f :${f}, :key "${key}", :value ${shown}}\n`;
}

const concurrently = (steps: readonly Step[]): string =>
  [...steps.map((step) => line("invoke", step)), ...steps.map((step) => line("ok", step))].join("");

/** 60 correct events: each client puts, appends to and reads a key of its own, from 1 to 10. */
function correctRounds(value: string): string {
  const clients = Array.from({ length: 10 }, (_, client) => client);
  const round = (f: Step[1], text: string): string => concurrently(clients.map((one) => [one, f, one + 1, text]));
  return round("put", value) + round("append", "!") + round("get", `${value}!`);
}

const onKeyZero: readonly Step[] = [
  [9, "append", 0, "a"],
  [0, "append", 0, "b"],
  [7, "append", 0, "c"],
  [8, "get", 0, "ab"],
];

/** The get that lacks "c" is on lines 127 and 128 of 188. */
export const lostAppend = [
  correctRounds("x"),
  correctRounds("y"),
  ...onKeyZero.map((step) => concurrently([step])),
  correctRounds("z"),
].join("");
