// @module-tag programs
// @module-tag extended
/** The cause of a failure in real programs, whose bugs are known. */
import { expect, test } from "vitest";
import { storyCode, storyLines } from "../../../sim/explain/data/report.ts";
import { outcomeOf } from "../../../sim/services/host/commands/outcome.ts";
import { run } from "../../runs.ts";
import { project as parser } from "../../services/host/support.ts";
import { projects } from "../../services/servers/support.ts";
import { programTest, PYTHON } from "./support.ts";

const project = projects();

/** One thread for each connection. A request is a method and a path. */
const server = (...body: string[]): string => `
import _thread, os, socket, sys, time
def call(line):
    with socket.create_connection(("store", 80)) as peer:
        peer.sendall(line.encode() + b" HTTP/1.1\\r\\n\\r\\n")
        return peer.recv(999).decode().split("\\n")[-1]
items = open("items").read().split() if os.path.exists("items") else []
def handle(method, path):
${body.map((line) => `    ${line}`).join("\n")}
def serve(peer):
    text = handle(*peer.recv(999).decode().split()[:2]) or ""
    peer.sendall(f"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n{text}".encode())
    peer.close()
listener = socket.create_server(("", 80))
while True: _thread.start_new_thread(serve, (listener.accept()[0],))`;

const files = {
  "store.py": server(`if method == "POST": items.append(path)`, `return " ".join(items)`),
  // The first request sleeps longest, and its steps have no value that is its own.
  "api.py": server(
    `if method == "GET": return call("GET /")`,
    `time.sleep(0.3 if path == "/item-0" else 0.05)`,
    `call("POST /slow" if path == "/item-0" else "POST /fast")`,
  ),
  "torn.py": server(
    `if method == "GET": return " ".join(items)`,
    "items.append(path)",
    `with open("items", "w") as file:`,
    "    time.sleep(0.05)",
    `    file.write(" ".join(items))`,
  ),
  "racy.py": server(
    `if method == "GET": return " ".join(items)`,
    "before = list(items)",
    "time.sleep(0.2)",
    "items[:] = before + [path]",
  ),
  // Its start writes the file again.
  "rewriting.py": server(
    `if method == "GET": return " ".join(items)`,
    `with open("items", "a") as file: file.write(path + " "); file.flush(); os.fsync(file.fileno())`,
  ).replace(
    "listener =",
    `if items:
    file = open("items", "w"); os.fsync(os.open(".", 0))
    file.write(" ".join(items)); file.flush(); time.sleep(0.1); os.fsync(file.fileno())
listener =`,
  ),
  // Each start seals the log, and so replaces the one that the last start sealed.
  "sealing.py": server(
    `if method == "GET": return " ".join(items)`,
    `with open("log", "a") as file: file.write(path + " "); file.flush(); os.fsync(file.fileno())`,
  ).replace(
    "listener =",
    `open("log", "a").close()
items = [one for name in ("sealed", "log") if os.path.exists(name) for one in open(name).read().split()]
os.rename("log", "sealed")
listener =`,
  ),
  "early.py": server(
    `if method == "GET": return " ".join(items)`,
    `with open("items", "a") as file:`,
    "    os.fsync(file.fileno())",
    `    file.write(path + " ")`,
  ),
  // Each request takes the other's second lock first.
  "deadlock.py": server(
    `first, second = locks if path == "/item-0" else locks[::-1]`,
    "with first:",
    "    time.sleep(0.15)",
    "    with second: pass",
  ).replace("listener =", "locks = [_thread.allocate_lock(), _thread.allocate_lock()]\nlistener ="),
  "unreachable.py": server(
    `if method == "GET": return " ".join(items)`,
    `try: call("POST /saved")`,
    "except OSError: pass",
    "gate = _thread.allocate_lock(); gate.acquire()",
    "gate.acquire(timeout=0.05)",
  ),
  "locked.py": server("pass").replace(
    "listener =",
    `while os.path.exists("lock"): time.sleep(0.2)
open("lock", "x").close()
listener =`,
  ),
  "test.mjs": `import assert from "node:assert";
    let count = 0;
    export const client = async () => (await fetch("http://api/item-" + count++, { method: "POST" })).text();
    export const check = async () => assert.ok((await (await fetch("http://api/")).text()).includes("item-0"), "lost");`,
};

function resultOf(programs: { readonly [name: string]: string }, faults: readonly object[], clients = ["c1", "c1"]) {
  const services = Object.entries(programs).map(([name, file], at, all) => [
    name,
    { command: [PYTHON, "-S", file], ...(name === "late" && { after: all[at - 1]![0] }) },
  ]);
  const scenario = parser(project(files)).parse({
    services: Object.fromEntries(services),
    test: "./test.mjs",
    duration: "1s",
    workload: { script: clients.map((client, at) => ({ at: `${at + 1}00ms`, client })), until: "600ms" },
    faults,
  });
  return run(scenario, { explains: true }).result.services!;
}

const explained = (...given: Parameters<typeof resultOf>) => resultOf(...given).failures[0]!.story!;

programTest(
  "a step belongs to the request whose thread took it",
  () => {
    const { lanes, steps } = explained({ api: "api.py", store: "store.py" }, []);
    const owners = steps.flatMap((step) =>
      step.type === "exchange" && step.text.startsWith("POST") ? `${lanes[step.lane!]!.request}: ${step.text}` : [],
    );
    expect(owners).toEqual(["POST /item-1: POST /fast", "POST /item-0: POST /slow"]);
  },
  ["python3"],
);

programTest(
  "a file that another request had truncated when its process was killed is shown, with no name",
  () => {
    const story = explained({ api: "torn.py" }, [{ at: "230ms", for: "100ms", kill: "api" }]);
    expect(story.pattern).toBeUndefined();
    expect(storyLines(story).join("\n")).toMatch(/A ·.* write items \/item-0[^]*· B.* truncate items[^]*api is killed/);
  },
  ["python3"],
);

const lineOf = (file: keyof typeof files, text: string): string =>
  `${file}:${1 + files[file].split("\n").findIndex((line) => line.includes(text))}`;

programTest(
  "a race in memory shows the line at which both threads slept",
  () => {
    const story = explained({ api: "racy.py" }, [], ["c1", "c2"]);
    expect(storyLines(story).join(" ")).toContain(`A and B were both waiting at ${lineOf("racy.py", "sleep")} `);
  },
  ["python3"],
);

programTest(
  "a crash while a file is rewritten in place is not called duplicate work",
  () => {
    const faults = ["300ms", "400ms"].map((at) => ({ at, for: "10ms", crash: "api" }));
    const story = explained({ api: "rewriting.py" }, faults);
    expect(story.pattern).toBe("overwrite");
    expect(storyLines(story)[0]).toContain(`truncated items at ${lineOf("rewriting.py", `"w"`)},`);
  },
  ["python3"],
);

programTest(
  "a sync that came before the write is shown, and is not called missing",
  () => {
    const story = explained({ api: "early.py" }, [{ at: "300ms", for: "10ms", crash: "api" }], ["c1"]);
    expect(storyLines(story).join(" ")).toContain(`after an fsync had begun at ${lineOf("early.py", "fsync")},`);
  },
  ["python3"],
);

programTest(
  "a stack that has to wait for a service still gets its experiment",
  () => {
    const faults = ["300ms", "400ms"].map((at) => ({ at, for: "10ms", crash: "api" }));
    expect(explained({ api: "rewriting.py", late: "store.py" }, faults).pattern).toBe("overwrite");
  },
  ["python3"],
);

programTest(
  "the steps follow a file through restarts and renames, and the report prints their code",
  () => {
    const faults = ["300ms", "400ms", "500ms"].map((at) => ({ at, for: "10ms", kill: "api" }));
    const story = explained({ api: "sealing.py" }, faults);
    const line = lineOf("sealing.py", "os.rename");
    expect(storyLines(story).filter((text) => text.endsWith(`rename log sealed  [${line}]`)).length).toBeGreaterThan(1);
    expect(storyCode(story)).toContain(`  > ${line.split(":")[1]}  os.rename("log", "sealed")`);
  },
  ["python3"],
);

programTest(
  "a deadlock shows the lock for which each thread waits, although no assertion fails",
  () => {
    const { story } = resultOf({ api: "deadlock.py" }, [], ["c1", "c2", "c3"]).stall!;
    const stuck = story.steps.flatMap((step) => (step.type === "stuck" ? [[step.lane, step.frames[0]]] : []));
    const [outer, inner] = [lineOf("deadlock.py", "with first"), lineOf("deadlock.py", "with second")];
    expect(stuck).toEqual([
      [0, inner],
      [1, inner],
      [undefined, outer],
    ]);
  },
  ["python3"],
);

programTest(
  "a stale lock file shows where it was created, and where the next process waits",
  () => {
    const { steps } = explained({ api: "locked.py" }, [{ at: "150ms", for: "10ms", kill: "api" }]);
    expect(steps.map(({ type, frames }) => [type, frames[0]])).toEqual([
      ["exchange", lineOf("locked.py", `"x"`)],
      ["fault", undefined],
      ["stuck", lineOf("locked.py", "time.sleep")],
    ]);
  },
  ["python3"],
);

programTest(
  "a connection that a paused server's kernel accepts is not shown as failed",
  () => {
    const faults = [{ at: "50ms", for: "100ms", pause: "store" }];
    const types = explained({ api: "unreachable.py", store: "store.py" }, faults).steps.map(({ type }) => type);
    expect(types).toContain("exchange");
    expect(types).not.toContain("refused");
  },
  ["python3"],
);

programTest(
  "a connection that fails and a wait for a mutex are steps, and a connection that succeeds is none",
  () => {
    const faults = [{ at: "50ms", for: "100ms", kill: "store" }];
    const { steps, lanes } = explained({ api: "unreachable.py", store: "store.py" }, faults);
    const linesOf = (request: string) =>
      steps.flatMap(({ lane, type, frames }) => (lanes[lane ?? -1]?.request === request ? [[type, frames[0]]] : []));
    expect(linesOf("POST /item-0").slice(0, 2)).toEqual([
      ["refused", lineOf("unreachable.py", "create_connection")],
      ["wait", lineOf("unreachable.py", "timeout=")],
    ]);
    expect(steps.filter(({ type }) => type === "refused")).toHaveLength(1);
  },
  ["python3"],
);

test.each([
  [
    "pytest",
    [
      ">       assert n == 1, f'{order} was charged {n} times'",
      "E       AssertionError: order-7 was charged 2 times",
      "E       assert 2 == 1",
      "",
      "tests/test_shop.py:4: AssertionError",
      "FAILED tests/test_shop.py::test_each_order_is_charged_once - AssertionError: o...",
    ],
  ],
  [
    "unittest",
    [
      "FAIL: test_once (test_shop.Shop.test_once)",
      "Traceback (most recent call last):",
      '  File "/app/tests/test_shop.py", line 4, in test_once',
      "AssertionError: order-7 was charged 2 times",
    ],
  ],
])("the message of %s selects the requests, and the exit code does not", (_, output) => {
  const exit = { ending: { type: "exit", code: 1 }, reason: "exited with code 1", message: "", stack: "" } as const;
  const { error } = outcomeOf("./check", { exit, output, xmlFiles: [], systemCalls: 0, operations: 0 });
  expect([error!.quoted, error!.stack]).toEqual([
    "AssertionError: order-7 was charged 2 times",
    "    at tests/test_shop.py:4:1",
  ]);
  expect(error!.message).toContain("order-7 was charged 2 times");
});
