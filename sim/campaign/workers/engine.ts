/** The Node.js and V8 flags of a worker. */
export const ENGINE_FLAGS = [
  // With the default inlining, the optimizing compiler takes a third of a worker's first minute.
  "--max-inlined-bytecode-size=200",
  "--max-inlined-bytecode-size-cumulative=300",
  // Every core has a worker, so helper threads only add coordination.
  "--single-threaded-gc",
  // Almost half of a run is spent in V8's own code.
  "--use-largepages=silent",
];
