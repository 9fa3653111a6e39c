/** The first test of an imported project: every service responds. */
import type { Endpoint } from "./endpoints.ts";

/** Less than the scenario's duration, which is the longest that a run waits for `setup`. */
const START_SECONDS = 15;

const listText = (items: readonly unknown[]): string => JSON.stringify(items).replaceAll(",", ", ");

const CALLS = `const firstStatus = new Map<string, number>();

async function problemWithUrl(url: string): Promise<string[]> {
  let response: Response;
  try {
    response = await fetch(url, { redirect: "manual", signal: AbortSignal.timeout(5000) });
    await response.arrayBuffer();
  } catch (error) {
    return [\`\${url} did not respond: \${(error as Error).cause ?? error}\`];
  }
  const { status } = response;
  if (status >= 500) return [\`\${url} returned \${status}\`];
  // An API may have no page here. A 404 counts as a response if the URL has returned it from the start.
  const first = firstStatus.get(url) ?? status;
  firstStatus.set(url, first);
  if (status >= 400 && status !== 429) assert.equal(status, first, \`\${url} returned \${first}, and now \${status}\`);
  return [];
}

async function problemWithPort([host, port]: [string, number]): Promise<string[]> {
  const socket = connect(port, host);
  socket.setTimeout(5000, () => socket.destroy(new Error("timed out")));
  try {
    await once(socket, "connect");
    return [];
  } catch (error) {
    return [\`\${host}:\${port} accepted no connection: \${error}\`];
  } finally {
    socket.destroy();
  }
}

async function problems(): Promise<string> {
  const found = await Promise.all([...urls.map(problemWithUrl), ...ports.map(problemWithPort)]);
  return found.flat().join("; ");
}

/** The workload and the faults wait for this. A proxy returns 502 or 503 while its upstream starts. */
export async function setup() {
  const deadline = Date.now() + ${START_SECONDS}_000;
  const isStarting = (found: string) => /did not respond|no connection|returned 50[23]/.test(found);
  while (Date.now() < deadline && isStarting(await problems())) await sleep(500);
}

/** One operation. An error other than a failed assertion only counts as a failed operation. */
export async function client() {
  const found = await problems();
  if (found !== "") throw new Error(found);
}

/** Runs after the workload and the faults, and is retried until it passes. */
export async function check() {
  const found = await problems();
  if (urls.length + ports.length > 0) assert.ok(found === "", found);
}
`;

export function firstTest(endpoints: ReadonlyMap<string, Endpoint>): string {
  const entries = [...endpoints];
  const urls = entries.flatMap(([host, { port, path }]) => (path === undefined ? [] : `http://${host}:${port}${path}`));
  const ports = entries.flatMap(([host, { port, path }]) => (path === undefined ? [[host, Number(port)]] : []));
  return `// A first test: every service responds, and does so again after the faults.
// Replace it with your own requests, and with assertions on what they must leave behind.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const urls: string[] = ${listText(urls)};
const ports: [string, number][] = ${listText(ports)};

${CALLS}`;
}
