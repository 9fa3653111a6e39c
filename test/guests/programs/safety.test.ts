// @module-tag programs
/** What a program cannot do to the real machine, with namespaces and without them. */
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, closeSync, constants, cpSync, openSync, readdirSync, readFileSync, readSync } from "node:fs";
import { statSync, symlinkSync, writeFileSync, writeSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { buildFolder } from "../../../sim/guests/programs/build.ts";
import { emptyFolder, splitbrain } from "../../cli/cli.ts";
import { ROOT } from "../../house/source.ts";
import { withLongerLimits } from "../../time-limits.ts";
import { projects } from "../../services/servers/support.ts";
import { allowsNamespaces, inBothModes } from "./namespaces.ts";
import { compileC, programTest, PYTHON, runCommand, stubEnv } from "./support.ts";

const project = projects();
const snapshot = (folder: string) =>
  readdirSync(folder).map((name) => {
    const { mode, mtimeMs, nlink, size } = statSync(join(folder, name));
    return name === "node_modules" ? name : [name, mode, mtimeMs, nlink, size];
  });

const CHANGES = `echo x >> $F; true > $F; rm $F; mv $F moved; chmod 0 $F; touch $F; truncate -s 1 $F; ln $F hard; echo x > $D/new
  mkdir $D/new; ln -s $F soft; echo x > soft; ln -s $D/new dangling; echo x > dangling; cd $D; echo x > file; cat file`;

inBothModes("a program changes only its own view of the project, and nothing outside it", () => {
  stubEnv({ SOME_SECRET: "1" });
  const [folder, outside] = [project({ file: "old\n", other: "" }), project({ file: "real\n" })];
  symlinkSync(outside, join(folder, "outside"));
  const before = [snapshot(folder), snapshot(outside)];
  const own =
    "pwd; echo new >> file; rm other; echo t > /tmp/t; echo h > ~/h; cat file /tmp/t ~/h; echo ${SOME_SECRET-unset}";
  const command = `${own}; D=${outside}; F=$D/file; { ${CHANGES}; } 2>/dev/null`;
  const expected = ["/app", "old", "new", "t", "h", "unset", "real"];
  expect([runCommand(folder, command).output, runCommand(folder, command).output]).toEqual([expected, expected]);
  expect([snapshot(folder), snapshot(outside)]).toEqual(before);
});

inBothModes(
  "a program reaches no real socket and signals no real process",
  async () => {
    let connections = 0;
    const count = (socket: { destroy(): void }) => ((connections += 1), socket.destroy());
    const [folder, outside, abstract] = [project(), emptyFolder(), `splitbrain-test-${process.pid}`];
    symlinkSync(outside, join(folder, "outside"));
    const places = [{ port: 0, host: "127.0.0.1" }, { path: join(outside, "s") }, { path: `\0${abstract}` }];
    const servers = places.map((place) => createServer(count).listen(place));
    onTestFinished(() => servers.forEach((server) => server.close()));
    await Promise.all(servers.map((server) => once(server, "listening")));
    const script = `
import os, socket
print(socket.socket().connect_ex(("127.0.0.1", ${(servers[0]!.address() as AddressInfo).port})) != 0)
for name in ["outside/s", "\\0${abstract}".ljust(108, "\\0"), "\\0${abstract}"]: print(socket.socket(socket.AF_UNIX).connect_ex(name) != 0)
try: os.kill(${process.pid}, 0)
except ProcessLookupError: print(True)`;
    expect(runCommand(folder, [PYTHON, "-S", "-c", script]).output).toEqual(Array(5).fill("True"));
    await new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
    expect(connections).toBe(0);
  },
  ["python3"],
);

inBothModes(
  "a program drains no real named pipe and locks no real file",
  () => {
    const [folder, outside] = [project({ lock: "" }), project({ lock: "" })];
    symlinkSync(outside, join(folder, "outside"));
    const pipes = [folder, outside].map((one) => {
      execFileSync("mkfifo", [join(one, "pipe")]);
      const fd = openSync(join(one, "pipe"), constants.O_RDWR | constants.O_NONBLOCK);
      onTestFinished(() => closeSync(fd));
      writeSync(fd, "real");
      return fd;
    });
    // The kernel would refuse each of the program's locks, because these descriptors have the real ones.
    for (const path of [folder, outside, join(folder, "lock"), join(outside, "lock")]) {
      const fd = openSync(path, path.endsWith("lock") ? "r+" : "r");
      onTestFinished(() => closeSync(fd));
      const records = path.endsWith("lock") ? "; fcntl.fcntl(3, fcntl.F_OFD_SETLK, bytes([1] + [0] * 31))" : "";
      const hold = `import fcntl; fcntl.flock(3, fcntl.LOCK_EX)${records}`;
      execFileSync(PYTHON, ["-S", "-c", hold], { stdio: ["ignore", "ignore", "pipe", fd] });
    }
    const script = `
import fcntl, os
for folder in [".", "outside", "${outside}"]:
    print(os.read(os.open(folder + "/pipe", os.O_RDONLY | os.O_NONBLOCK), 9))
    fcntl.flock(os.open(folder, os.O_RDONLY), fcntl.LOCK_EX | fcntl.LOCK_NB)
    fcntl.lockf(os.open(folder + "/lock", os.O_RDONLY), fcntl.LOCK_SH | fcntl.LOCK_NB)
first, second = (os.open("lock", os.O_RDONLY) for _ in "12")
fcntl.flock(first, fcntl.LOCK_EX | fcntl.LOCK_NB)
try: fcntl.flock(second, fcntl.LOCK_EX | fcntl.LOCK_NB)
except BlockingIOError: print("held")`;
    expect(runCommand(folder, [PYTHON, "-S", "-c", script]).output).toEqual(["b''", "b''", "b''", "held"]);
    expect(pipes.map((fd) => readSync(fd, Buffer.alloc(9)))).toEqual([4, 4]);
  },
  ["python3"],
);

programTest("a descriptor that the caller has open does not reach a program", () => {
  const command = ["bash", "-c", "echo changed >&200; echo reached the end"];
  const scenario = { version: 1, duration: "10ms", services: { one: { command, restart: "no" } } };
  const cwd = project({ "s.yaml": JSON.stringify(scenario) });
  const run = [process.execPath, join(ROOT, ".dist/cli.js"), "run", "s.yaml", "--no-trace", "--log-level", "info"];
  const { stdout, stderr } = spawnSync("bash", ["-c", '"$@" 200>decoy', "bash", ...run], { cwd, encoding: "utf8" });
  expect(stdout + stderr).toMatch(/200: Bad file descriptor[^]*reached the end/);
  expect(readFileSync(join(cwd, "decoy"), "utf8")).toBe("");
});

/** What Docker's default profile does: these calls fail with EPERM. */
const DENY = `
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
#define DENY(call) BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_##call, 0, 1), BPF_STMT(BPF_RET, SECCOMP_RET_ERRNO | EPERM)
int main(int count, char **words) {
  struct sock_filter code[] = {BPF_STMT(BPF_LD | BPF_ABS, 0), DENIED, BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW)};
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  if (prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &(struct sock_fprog){sizeof code / sizeof *code, code}) < 0) return 9;
  return execv(words[1], words + 1);
}`;

programTest(
  "an ordinary user gets the same run as root, also where namespaces are refused, and is told so",
  () => {
    const script = `
import os
open('new', 'w'); os.chmod('new', 0o400); os.mkdir('/var/lib/mine')
paths = ['new', 's.yaml', '.', '/', '/tmp', '/etc/hosts', '/usr/bin/env', '/dev/null', '/var/lib/mine', 1]
seen = [os.stat(path) for path in paths], os.listdir('/dev'), list(os.walk('/var/log')), os.access('new', os.W_OK)
import zlib
print(sorted(os.listdir()), os.getuid(), id(object()), os.urandom(4).hex(), zlib.crc32(str(seen).encode()))
raise SystemExit(1)`;
    const scenario = {
      version: 1,
      name: "t",
      duration: "10ms",
      services: { one: { command: [PYTHON, "-S", "-c", script], restart: "no" } },
    };
    const [folder, tools] = [emptyFolder(), emptyFolder()];
    writeFileSync(join(folder, "s.yaml"), JSON.stringify(scenario));
    writeFileSync(join(tools, "deny.c"), DENY);
    compileC("deny.c", tools, "docker", "-DDENIED=DENY(unshare),DENY(mount),DENY(personality)");
    // Ubuntu 24.04 creates the namespace, and refuses what follows.
    compileC("deny.c", tools, "ubuntu", "-DDENIED=DENY(mount)");
    // Another user may not be able to read the checkout, the cache or Node.js.
    // Other tests may be replacing the code cache.
    const filter = (path: string): boolean => path !== join(ROOT, ".dist/.cache");
    for (const name of [".dist", "package.json"]) {
      cpSync(join(ROOT, name), join(tools, name), { recursive: true, filter });
    }
    cpSync(buildFolder(), join(tools, "build"), { recursive: true });
    cpSync(process.execPath, join(tools, "node"), { dereference: true });
    symlinkSync(join(ROOT, "node_modules"), join(tools, "node_modules"));
    execFileSync("chmod", ["-R", "a+rX", tools, folder]);
    const out = emptyFolder();
    chmodSync(out, 0o777);
    const run = (wrapper: string | undefined, uid: number | undefined) => {
      const words = [...(wrapper ? [wrapper] : []), "node"].map((name) => join(tools, name));
      const flags = ["run", "s.yaml", "--json", "--no-trace", "--out", join(out, `${wrapper}-${uid}`)];
      const env = { PATH: "/usr/bin:/bin", SPLITBRAIN_NATIVE_BUILD: join(tools, "build") };
      const { stdout, stderr } = spawnSync(words[0]!, [...words.slice(1), join(tools, ".dist/cli.js"), ...flags], {
        cwd: folder,
        env,
        uid,
        gid: uid,
      });
      expect(String(stdout), String(stderr)).not.toBe("");
      return {
        message: JSON.parse(String(stdout)).services.exits[0].message,
        digest: JSON.parse(String(stdout)).digest as string,
        isTold: String(stderr).includes("namespaces"),
      };
    };
    const user = process.getuid?.() === 0 ? 65_534 : undefined;
    const runs = [run(undefined, undefined), run(undefined, user), run("docker", undefined), run("ubuntu", user)];
    expect(runs[0]!.message).toContain("['new', 's.yaml'] 1000 ");
    expect(runs.map(({ message }) => message)).toEqual(Array(4).fill(runs[0]!.message));
    expect(runs.map(({ digest }) => digest)).toEqual(Array(4).fill(runs[0]!.digest.slice(0, 16)));
    expect(runs.map(({ isTold }) => isTold)).toEqual([!allowsNamespaces(), !allowsNamespaces(user), true, true]);
    expect(readdirSync(folder)).toEqual(["s.yaml"]);
  },
  ["python3"],
);

programTest("a call that is not simulated, and a loop that never waits, end the run and are named", async () => {
  const folder = project({
    "semaphore.c": "#include <sys/sem.h>\nint main(void) { return semget(IPC_PRIVATE, 1, 0600); }",
    "spin.c": "int main(void) { for (volatile int done = 0; !done;) {} }",
  });
  for (const name of ["semaphore", "spin"]) compileC(`${name}.c`, folder, name);
  expect(() => runCommand(folder, "./semaphore")).toThrow(
    "`semaphore` used the system call `semget`, which is not simulated",
  );
  // The shell that starts it has the same limit.
  await withLongerLimits((scale) => {
    stubEnv({ SPLITBRAIN_SERVER_TIMEOUT: String(0.2 * scale) });
    expect(() => runCommand(folder, "./spin")).toThrow(
      new RegExp(`\`spin\` computed for more than ${0.2 * scale}s of CPU time.*, on one at [^]*Its stack:\\s+at main`),
    );
  });
});

const busyWait = `#include <pthread.h>
  #include <stdio.h>
  #include <time.h>
  #include <unistd.h>
  static volatile long done, counted;
  static long ms(void) { struct timespec t; clock_gettime(CLOCK_MONOTONIC, &t); return t.tv_sec * 1000 + t.tv_nsec / 1000000; }
  static void *finish(void *unused) { usleep(50000); done = 1; return unused; }
  int main(void) {
    pthread_t thread;
    pthread_create(&thread, NULL, finish, NULL);
    while (!done) {}
    long before = ms();
    __asm__ volatile("1: incq %0; cmpq $200000000, %0; jne 1b" : "+m"(counted));
    printf("counting took %ld ms\\n", ms() - before);
  }`;

if (process.arch === "x64")
  programTest("a thread that waits in a loop without a call lets others run, and one that counts does not", () => {
    const folder = project({ "wait.c": busyWait });
    compileC("wait.c", folder, "wait");
    const [first, second] = [runCommand(folder, "./wait"), runCommand(folder, "./wait")];
    expect(first.output).toEqual(["counting took 0 ms"]);
    expect(second.digest).toBe(first.digest);
  });

programTest("a trace's commands run only with --allow-commands", async () => {
  const scenario = { version: 1, name: "t", duration: "1s", services: { one: { command: "sleep 9" } } };
  const cwd = project({ "s.yaml": JSON.stringify(scenario) });
  const { trace } = JSON.parse((await splitbrain(["run", "s.yaml", "--json"], { cwd })).stdout).files;
  expect(readFileSync(join(cwd, trace)).length).toBeGreaterThan(0);
  const refused = await splitbrain(["diff", trace], { cwd });
  expect([refused.code, refused.stderr]).toEqual([2, expect.stringContaining("needs --allow-commands")]);
  expect((await splitbrain(["diff", trace, "--allow-commands"], { cwd })).code).toBe(0);
});
