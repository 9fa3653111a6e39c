/** A worker's entry. Node's compile cache applies only to the modules that are loaded after it is enabled. */
import { compileCache } from "../platform/compile-cache.node.ts";

compileCache.enableCompileCache?.();
const { workOn } = await import("./campaign-worker.node.ts");
// The pool ends a worker with a signal, and the cache would be written only at a normal exit.
compileCache.flushCompileCache?.();

export default workOn;
