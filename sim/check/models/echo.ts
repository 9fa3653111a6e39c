import { plainModel, returns } from "./plain.ts";
import { say } from "../sentence.ts";

/** Nothing is kept: what is said comes back. */
export const echo = plainModel<null>({
  name: "echo",
  summary: "returns its argument unchanged: echo",
  initial: null,
  changes: {},
  looks: { echo: (_, call) => returns(call, call.input) },
  refute: (_, culprit, words) => ({ detail: say`${words.did(culprit)}, which differs from its argument`, operations: [culprit] }),
});
