// Too strict: an isolated leader does not know that it has been replaced.
import { defineInvariant, type RaftShown } from "splitbrain";

export default [
  defineInvariant<RaftShown>("one leader", (_, { up }) => up.filter((node) => node.role === "leader").length <= 1),
];
