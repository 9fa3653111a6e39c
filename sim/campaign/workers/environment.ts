/** The environment of a worker process. */

/** A flag that loads one of Yarn's files, such as `--require /app/.pnp.cjs`. A path with spaces is quoted. */
const YARN_LOADER = /--(?:require|import|experimental-loader)[ =](?:"[^"]*\.pnp\.[\w.]+"|\S*\.pnp\.[\w.]+)/g;

/**
 * What npm and others put in `NODE_OPTIONS` must not change how a worker runs. Yarn's Plug'n'Play is the exception: its
 * packages stay in zip files, which only its loader can read.
 */
export function workerEnvironment(parent: NodeJS.ProcessEnv): Record<string, string> {
  const { NODE_OPTIONS: nodeOptions = "", ...others } = parent;
  const loaders = nodeOptions.match(YARN_LOADER) ?? [];
  const defined = Object.entries(others).filter((entry): entry is [string, string] => entry[1] !== undefined);
  return { ...Object.fromEntries(defined), ...(loaders.length > 0 && { NODE_OPTIONS: loaders.join(" ") }) };
}
