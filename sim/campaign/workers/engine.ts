/** With V8's defaults, the optimizing compiler takes a third of a hunt's first minute. These can be set while V8 runs. */
export const COMPILER_FLAGS = [
  "--max-inlined-bytecode-size=200",
  "--max-inlined-bytecode-size-cumulative=300",
  "--no-turbo-loop-peeling",
];

/** The Node.js and V8 flags of a worker. */
export const ENGINE_FLAGS = [
  ...COMPILER_FLAGS,
  // The code of a rare fault or setting is needed again some runs later.
  "--no-flush-bytecode",
  // Every core has a worker, so helper threads only add coordination.
  "--single-threaded-gc",
  // Almost half of a run is spent in V8's own code.
  "--use-largepages=silent",
];

/** A worker's default heap limit. Below 2 GiB, V8 calls its built-in functions indirectly, and runs take 5% longer. */
export const WORKER_MEMORY_MIB = 2048;
