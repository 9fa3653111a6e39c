// Runs one property, and prints its verdict and CPU time as JSON. It ends at the first violation, without shrinking.
import { writeSync } from "node:fs";
import { pathToFileURL } from "node:url";

const { library, module, options } = JSON.parse(process.argv[2] ?? "{}");

function finish(verdict, message) {
  const { user, system } = process.cpuUsage();
  writeSync(1, JSON.stringify({ verdict, cpuSeconds: (user + system) / 1e6, message }));
  process.exit(0);
}

// A property prints a violation before it starts to shrink it.
console.warn = (text) => {
  if (text.includes(" was violated with seed ")) finish("violation", text);
};

const { assertProperty } = await import(library);
const { default: protocol } = await import(pathToFileURL(module).href);
await assertProperty(protocol, options).then(
  () => finish("pass"),
  (error) => finish("error", error.message),
);
