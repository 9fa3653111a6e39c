// @module-tag programs
// @module-tag extended
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { Conversation } from "../../../sim/services/debug/conversation.ts";
import { MessageReader } from "../../../sim/services/debug/framing.ts";
import { compileC, PYTHON, programTest } from "../../guests/programs/support.ts";
import { emptyFolder, outcomeOf, printed, splitbrain, start } from "../../cli/cli.ts";
import { AdapterClient, InspectorClient } from "./clients.ts";

function project(services: object, files: { [name: string]: string[] } = {}): string {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "s.yaml"), JSON.stringify({ version: 1, services, duration: "6s" }));
  for (const [name, lines] of Object.entries(files)) writeFileSync(join(cwd, name), lines.join("\n"));
  return cwd;
}

/** It calls `app` once a second. A call that takes over half a second fails the run. */
const caller = {
  command: `while sleep 1; do curl -fsm 0.5 app && ok=true || ok=false
    echo '{"always": "it responds", "holds": '$ok'}' >> $SPLITBRAIN_ASSERTIONS; done`,
};

async function attach(cwd: string, option: string, moment = ["--at", "2.5s"]) {
  const child = start(["debug", "s.yaml", ...moment, "--on", "app", option, "--port", "0"], { cwd });
  const outcome = outcomeOf(child);
  const text = await printed(child, "stderr", /127\.0\.0\.1:\d+\./);
  return { port: Number(/127\.0\.0\.1:(\d+)/.exec(text)?.[1]), outcome };
}

programTest(
  "gdb unwinds a waiting thread and stops at a breakpoint, and the run keeps its digest",
  async () => {
    const cwd = project({ app: { command: ["./counter"] } });
    compileC(join(import.meta.dirname, "counter.c"), cwd, "counter", "-g");
    const { digest } = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout);
    const commands = ["bt", "break record", "continue", "print round", "delete", "continue"];
    const words = ["--at", "2.5s", "--gdb", "--", "-nx", "-batch", ...commands.flatMap((one) => ["-ex", one])];
    const { stdout, stderr } = await splitbrain(["debug", "s.yaml", ...words], { cwd, isApart: true });
    expect(stdout).toMatch(/<signal handler called>[^]* in main \(\) at .*counter\.c:12\n/);
    expect(stdout).toMatch(/Breakpoint \d+, record \(round=3\)[^]*\$1 = 3\n/);
    expect(stderr).toContain(`digest ${digest}.`);
  },
  ["gdb"],
);

programTest(
  "the inspector of Node.js stops at a breakpoint, and no client times out meanwhile",
  async () => {
    const source = [
      "let count = 0;",
      "require('http').createServer((request, response) => {",
      "  count += 1;",
      "  response.end();",
      "}).listen(80);",
    ];
    const cwd = project({ app: { command: "node app.js" }, caller }, { "app.js": source });
    const { port, outcome } = await attach(cwd, "--inspect");
    const client = await InspectorClient.open(port);
    await client.ask("Debugger.enable");
    const place = { url: "file:///app/app.js", lineNumber: 3 };
    const { breakpointId } = await client.ask("Debugger.setBreakpointByUrl", place);
    for (const count of [3, 4]) {
      const { callFrameId } = (await client.next(({ method }) => method === "Debugger.paused")).params.callFrames[0];
      const { result } = await client.ask("Debugger.evaluateOnCallFrame", { callFrameId, expression: "count" });
      expect(result.value).toBe(count);
      if (count === 4) await client.ask("Debugger.removeBreakpoint", { breakpointId });
      await client.ask("Debugger.resume");
    }
    expect((await outcome).stderr).toContain("The run has ended at 6s: pass");
  },
  ["curl"],
);

programTest(
  "without --at and without a test, the inspector starts once the instance listens, and sees the first request",
  async () => {
    const source = [
      "let count = 0;",
      "require('http').createServer((_, response) =>",
      "response.end(`${++count}`)).listen(80);",
    ];
    const cwd = project({ app: { command: "node app.js" }, caller }, { "app.js": source });
    const { port, outcome } = await attach(cwd, "--inspect", []);
    const client = await InspectorClient.open(port);
    await client.ask("Debugger.enable");
    await client.ask("Debugger.setBreakpointByUrl", { url: "file:///app/app.js", lineNumber: 2 });
    const { callFrameId } = (await client.next(({ method }) => method === "Debugger.paused")).params.callFrames[0];
    const { result } = await client.ask("Debugger.evaluateOnCallFrame", { callFrameId, expression: "count" });
    expect(result.value).toBe(0);
    await client.ask("Debugger.disable");
    expect((await outcome).stderr).toContain("Stopped after its startup");
  },
  ["curl"],
  ["slow"],
);

const PYTHON_SERVER = [
  "from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer",
  "count = 0",
  "class Handler(BaseHTTPRequestHandler):",
  "    def do_GET(self):",
  "        global count",
  "        count += 1",
  "        self.send_response(200)",
  "        self.end_headers()",
  "ThreadingHTTPServer(('', 80), Handler).serve_forever()",
];

programTest(
  "debugpy loads into a running Python, stops at a breakpoint and steps, and no client times out meanwhile",
  async () => {
    const cwd = project({ app: { command: `${PYTHON} app.py` }, caller }, { "app.py": PYTHON_SERVER });
    const { port, outcome } = await attach(cwd, "--debugpy");
    const client = new AdapterClient(port);
    await client.ask("initialize", { adapterID: "debugpy", pathFormat: "path", linesStartAt1: true });
    void client.ask("attach", { pathMappings: [{ localRoot: cwd, remoteRoot: "/app" }] });
    await client.event("initialized");
    const source = { path: join(cwd, "app.py") };
    await client.ask("setBreakpoints", { source, breakpoints: [{ line: 6 }] });
    await client.ask("configurationDone");
    for (const expected of [
      [6, "2"],
      [7, "3"],
    ] as const) {
      const { threadId } = await client.event("stopped");
      const [{ id: frameId, line }] = (await client.ask("stackTrace", { threadId })).stackFrames;
      expect([line, (await client.ask("evaluate", { frameId, expression: "count" })).result]).toEqual(expected);
      await client.ask("setBreakpoints", { source, breakpoints: [] });
      await client.ask(line === 6 ? "next" : "continue", { threadId });
    }
    expect((await outcome).stderr).toContain("The run has ended at 6s: pass");
  },
  ["python3", "curl"],
  ["slow"],
);

programTest(
  "a Python without debugpy is reported, and several of them need --process",
  async () => {
    const python = `${PYTHON} -S -c 'import time; time.sleep(99)'`;
    const cwd = project({ app: { command: `${python} & ${python}` } });
    const debug = (...words: string[]) =>
      splitbrain(["debug", "s.yaml", "--at", "1s", "--debugpy", "--port", "0", ...words], { cwd });
    expect((await debug()).stderr).toMatch(/more than one Python process\n.*--process.*\n +8 .*python3.*\n +9 /);
    expect((await debug("--process", "8")).stderr).toMatch(/No module named 'debugpy'.*\n.*pip install debugpy/);
  },
  ["python3"],
);

test("a port that is in use is reported before the run", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const cwd = project({ app: { command: "true" } });
  const { code, stderr } = await splitbrain(["debug", "s.yaml", "--inspect", "--port", String(port)], { cwd });
  expect([code, stderr]).toEqual([2, expect.stringContaining(`port ${port} of 127.0.0.1 is in use`)]);
});

const UPGRADE = Buffer.from("GET / HTTP/1.1\r\nUpgrade: websocket\r\n\r\n");

test("a masked message in two fragments, with a ping between them, is read however its bytes arrive", () => {
  const mask = [1, 2, 3, 4];
  const frame = (first: number, text: string) =>
    Buffer.from([first, 0x80 + text.length, ...mask, ...Buffer.from(text).map((byte, at) => byte ^ mask[at % 4]!)]);
  const bytes = Buffer.concat([UPGRADE, frame(0x01, '{"id":'), frame(0x89, "ping"), frame(0x80, "17}")]);
  for (let cut = 0; cut <= bytes.length; cut += 1) {
    const reader = new MessageReader();
    expect([...reader.add(bytes.subarray(0, cut)), ...reader.add(bytes.subarray(cut))]).toEqual([{}, { id: 17 }]);
  }
});

test("no bytes make a conversation throw", () => {
  const headed = fc.json().map((text) => Buffer.from(`Content-Length: ${Buffer.byteLength(text)}\r\n\r\n${text}`));
  const chunk = fc.oneof(
    fc.constant(UPGRADE),
    headed,
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  );
  fc.assert(
    fc.property(fc.array(chunk), (chunks) => {
      const conversation = new Conversation();
      for (const bytes of chunks) conversation.onRequestBytes(bytes);
      for (const bytes of chunks) conversation.onReplyBytes(bytes);
      expect(conversation.isPaused).toBe(false);
    }),
  );
});
