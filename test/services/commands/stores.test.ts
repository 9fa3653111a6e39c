// @module-tag programs
/** Request templates with real programs: commands as requests, a stuck cluster's stacks, and the bundled example. */
import { execFileSync } from "node:child_process";
import { expect } from "vitest";
import { accountLines } from "../../../sim/explain/cluster/words.ts";
import { splitbrain } from "../../cli/cli.ts";
import { programTest, PYTHON, runCommand } from "../../guests/programs/support.ts";
import { projects, simulator } from "../servers/support.ts";

const project = projects();

/** One server, which never syncs its file. After a restart, HANGS makes each write wait for a lock that is held. */
const STORE = `import os, socketserver, threading
lock = threading.Lock()
if os.path.exists("/data/probe") and os.environ.get("HANGS"): lock.acquire()
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        key, *value = self.rfile.readline().decode().split()
        if value: write(key, *value)
        self.wfile.write(b"OK\\n" if value else (open("/data/" + key, "rb").read() if os.path.exists("/data/" + key) else b"") + b"\\n")
def write(key, value):
    with lock:
        open("/data/" + key, "w").write(value)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("0.0.0.0", 7000), Handler).serve_forever()
`;
const kv = { command: `exec ${PYTHON} -S store.py` };

programTest(
  "commands are requests, and the story names the file that a crash lost",
  () => {
    const send = (line: string): string => `bash -c 'exec 3<>/dev/tcp/{node}/7000; echo ${line} >&3; head -1 <&3'`;
    const script = [
      { at: "100ms", client: "c1", write: "x", value: 1 },
      { at: "300ms", client: "c1", read: "x" },
      { at: "1500ms", client: "c1", read: "x" },
    ];
    const { verdict, services } = simulator(project({ "store.py": STORE }))({
      services: { kv },
      test: { operations: { write: send("{key} {value}"), read: send("{key}") } },
      duration: "3s",
      workload: { script },
      faults: [{ at: "500ms", for: "100ms", crash: "kv", lose: "unsynced" }],
      expect: { linearizable: true },
    });
    expect(verdict).toBe("fail");
    expect(accountLines(services!.account!).join("\n")).toMatch(
      /x = 1 ⇒ ok[^]*returns 1[^]*kv loses .*\/data\/x[^]*null/,
    );
  },
  ["python3", "bash"],
);

programTest(
  "a warning on standard error does not hide a lost write, and a command's input is empty",
  () => {
    const send = (line: string): string =>
      `bash -c 'cat; exec 3<>/dev/tcp/{node}/7000; echo ${line} >&3; head -1 <&3; echo no TLS >&2'`;
    const script = [
      { at: "100ms", client: "c1", write: "x", value: 1 },
      { at: "1500ms", client: "c1", read: "x" },
    ];
    const { verdict, metrics } = simulator(project({ "store.py": STORE }))({
      services: { kv },
      test: { operations: { write: send("{key} {value}"), read: send("{key}") } },
      duration: "3s",
      workload: { script },
      faults: [{ at: "500ms", for: "100ms", crash: "kv", lose: "unsynced" }],
      expect: { linearizable: true },
    });
    expect([verdict, metrics["operations.info"]]).toEqual(["fail", 0]);
  },
  ["python3", "bash"],
);

programTest(
  "the report of a stuck cluster shows the line at which its threads wait",
  async () => {
    const scenario = {
      version: 2,
      services: { kv: { ...kv, env: { HANGS: 1 } } },
      test: { operations: { write: "tcp://{node}:7000 {key} {value}", read: "tcp://{node}:7000 {key}" } },
      duration: "2s",
      workload: { rate: "5/s" },
      faults: [{ at: "500ms", for: "100ms", kill: "kv" }],
      expect: { recovers: { within: "1s" } },
    };
    const cwd = project({ "store.py": STORE, "s.yaml": JSON.stringify(scenario) });
    const { code, stdout } = await splitbrain(["run", "s.yaml"], { cwd });
    expect(code).toBe(1);
    expect(stdout).toMatch(/Where the cluster is stuck\n.*kv at .* threads.*\n +at write \(store.py:10\)/);
  },
  ["python3"],
  ["slow"],
);

programTest(
  "a hunt finds the example's stale read, and nothing with its fix",
  async () => {
    const cwd = project();
    await splitbrain(["new", "example", "replicated-store"], { cwd });
    const hunt = ["hunt", "replicated-store/scenario.yaml", "--json", "--workers", "1", "--runs", "6"];
    const [failure] = JSON.parse((await splitbrain(hunt, { cwd })).stdout).failures;
    expect(failure).toMatchObject({ name: "linearizable", reproduced: true });
    expect((await splitbrain([...hunt, "--set", "services.kv.env.FIXED=1"], { cwd })).code).toBe(0);
  },
  ["python3"],
  ["slow"],
);

programTest(
  "a JVM's loop on a volatile field is interrupted, in the same way in every run",
  () => {
    const cwd = project({
      "Spin.java": `public class Spin {
      static volatile boolean isDone;
      public static void main(String[] arguments) {
        new Thread(() -> { java.util.concurrent.locks.LockSupport.parkNanos(20_000_000); isDone = true; }).start();
        while (!isDone) Thread.onSpinWait();
        System.out.println("done at " + System.nanoTime());
      }
    }`,
    });
    execFileSync("javac", ["Spin.java"], { cwd });
    for (const seed of [1, 2, 3]) {
      const [first, second] = [1, 2].map(() => runCommand(cwd, "java -cp . Spin", { seed }));
      expect(first?.output).toEqual([expect.stringContaining("done at")]);
      expect([second?.output, second?.digest]).toEqual([first?.output, first?.digest]);
    }
  },
  ["javac"],
  ["slow"],
);
