/** The CPU time of a run with a `command`, against that of the same program and requests without the simulator. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { setTimeout } from "node:timers/promises";
import { cpuMs } from "../../sim/platform/cpu-time.node.ts";
import { Loader } from "../../sim/services/host/loader.ts";
import { servicesProtocol } from "../../sim/services/host/protocol.ts";
import { run } from "../runs.ts";
import { parseScenario } from "../../sim/scenario/parse.ts";

const [REQUESTS, WARM_UP, PAIRS] = [100, 2, 5];

const files = {
  "api.mjs": `import express from "express";
    express().get("/", (_, response) => response.json({ at: Date.now() })).listen(process.env.PORT, process.env.ADDRESS);`,
  "api.py": `import os, http.server as h
class Handler(h.BaseHTTPRequestHandler):
    def do_GET(self): self.send_response(200); self.end_headers(); self.wfile.write(b"{}")
h.ThreadingHTTPServer((os.environ["ADDRESS"], int(os.environ["PORT"])), Handler).serve_forever()`,
  "test.mjs": `export async function check() {
    for (let n = 0; n < ${REQUESTS}; n += 1) await (await fetch("http://api:80/")).json();
    return true;
  }`,
};
const programs = { Express: [process.execPath, "api.mjs"], "Python's http.server": ["/usr/bin/python3", "api.py"] };

async function runNatively([program, ...words]: string[], folder: string): Promise<void> {
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const { port } = probe.address() as AddressInfo;
  await once(probe.close(), "close");
  const env = { PORT: String(port), ADDRESS: "127.0.0.1" };
  const server = spawn(program as string, words, { cwd: folder, env, stdio: "ignore" });
  const request = async (): Promise<unknown> => (await fetch(`http://127.0.0.1:${port}/`)).json();
  try {
    for (let attempt = 0; attempt < 100 && (await request().catch(() => undefined)) === undefined; attempt += 1)
      await setTimeout(300);
    for (let count = 1; count < REQUESTS; count += 1) await request();
  } finally {
    server.kill("SIGKILL");
    await once(server, "exit");
  }
}

async function measured(act: () => unknown): Promise<number> {
  const before = cpuMs();
  await act();
  return cpuMs().reduce((sum, ms, at) => sum + ms - (before[at] as number), 0);
}

export async function printPrograms(root: string): Promise<void> {
  copyFileSync(`${root}.dist/node-environment.js`, `${root}.dist/bench/node-environment.js`);
  const folder = mkdtempSync(`${tmpdir()}/splitbrain-bench-`);
  for (const [name, text] of Object.entries(files)) writeFileSync(`${folder}/${name}`, text);
  symlinkSync(`${root}node_modules`, `${folder}/node_modules`);
  const protocol = servicesProtocol(new Loader(folder));
  for (const [name, command] of Object.entries(programs)) {
    const services = { api: { command, env: { PORT: "80", ADDRESS: "0.0.0.0" } } };
    const text = JSON.stringify({ version: 1, name, services, test: "./test.mjs", duration: "6s" });
    const simulate = (): void => {
      const { verdict } = run(parseScenario(text, { file: "-", protocols: () => protocol, protocolNames: [] })).result;
      if (verdict !== "pass") throw new Error(`the run of ${name} did not pass`);
    };
    const totals = { native: 0, simulated: 0 };
    for (let pair = -WARM_UP; pair < PAIRS; pair += 1) {
      const [native, simulated] = [await measured(() => runNatively(command, folder)), await measured(simulate)];
      if (pair >= 0) [totals.native, totals.simulated] = [totals.native + native, totals.simulated + simulated];
    }
    const [native, simulated] = [totals.native, totals.simulated].map((ms) => (ms / PAIRS).toFixed(0));
    const ratio = (totals.simulated / totals.native).toFixed(2);
    console.log(
      `${name}, a boot and ${REQUESTS} requests: ${ratio} times the native CPU time (${simulated} ms, ${native} ms)`,
    );
  }
  rmSync(folder, { recursive: true });
}
