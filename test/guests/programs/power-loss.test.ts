// @module-tag programs
// @module-tag extended
/** A crash loses what ext4 may lose with its default options, and nothing else. */
import { expect } from "vitest";
import { sampled } from "../../cases.ts";
import { splitbrain } from "../../cli/cli.ts";
import { projects, simulator } from "../../services/servers/support.ts";
import { crashAfter, NAMES, type Options } from "./power-loss.ts";
import { programTest, PYTHON, stubEnv } from "./support.ts";

const project = projects();

const afterCrash = (script: string, options: Options & { files?: { [name: string]: string } } = {}): string[] =>
  crashAfter(project(options.files), script, options);

const diskTest = (name: string, body: () => void): void => programTest(name, body, ["python3"]);

const BEFORE = ["dir/", "dir/in = 4", "gone = 2", "new = 5", "old = 1", "x = 3"];
const AFTER = ["a/", "a/b/", "link -> x", "old = 5", "x = 3"];

diskTest("changes to names are lost until the journal is committed, by any sync or after five seconds", () => {
  expect(afterCrash(NAMES, { crashAt: 4.9 })).toEqual(BEFORE);
  expect(afterCrash(NAMES, { crashAt: 5.2 })).toEqual(AFTER);
  expect(afterCrash(`${NAMES}; sync(".")`)).toEqual(AFTER);
  expect(afterCrash(`${NAMES}; put("x", b"3", at=1, sync=os.fdatasync)`).at(-1)).toBe("x = 33");
  // An overwrite changes no metadata that `fdatasync` needs.
  expect(afterCrash(`${NAMES}; put("x", b"3", sync=os.fdatasync)`)).toEqual(BEFORE);
});

diskTest("the project's own files come back too, with and without namespaces", () => {
  const script = `os.remove("a"); os.rename("b", "c"); os.remove("d/e"); os.rmdir("d"); os.mkdir("d"); put("d/f", b"")`;
  const options = { within: "/app", files: { a: "1", b: "2", c: "3", "d/e": "4" } };
  const expected = ["a = 1", "b = 2", "c = 3", "d/", "d/e = 4"];
  expect(afterCrash(script, options)).toEqual(expected);
  stubEnv({ SPLITBRAIN_NAMESPACES: "0" });
  expect(afterCrash(script, options)).toEqual(expected);
});

diskTest("a commit writes the data of a file that replaced another, but not that of a new file", () => {
  const script = `put("renamed", b"old"); put("emptied", b"old"); put("open", b"old"); os.sync()
    put("emptied", b"new", flags=os.O_TRUNC); os.write(os.open("open", os.O_WRONLY | os.O_TRUNC), b"new")
    put("tmp", b"new"); os.rename("tmp", "renamed"); put("fresh", b"new")`;
  expect(afterCrash(script, { crashAt: 6 })).toEqual(["emptied = new", "fresh = ", "open = ", "renamed = new"]);
});

diskTest("a torn crash keeps the first changes to names, and all that precede a surviving append", () => {
  const script = `put("log", b"-", sync=os.fsync)
    for name in "abc": put(name, b""); put("log", name.encode(), flags=os.O_APPEND)`;
  const outcomes = [1, 2, 3, 4, 5, 6].map((seed) => {
    const lines = afterCrash(script, { lose: "torn", seed });
    return { logged: lines.pop()!.slice("log = -".length), names: lines.map((line) => line[0]).join("") };
  });
  expect(outcomes.filter(({ logged, names }) => !"abc".startsWith(names) || !names.startsWith(logged))).toEqual([]);
  expect(new Set(outcomes.map(({ names }) => names)).size).toBeGreaterThan(1);
});

diskTest("`lose: reordered` keeps whole blocks in any order", () => {
  const script = `put("file", b"o" * 65536, sync=os.fsync); put("file", b"n" * 131072)`;
  const runs = afterCrash(script, { lose: "reordered" })[0]!.split(" ").slice(2);
  const blocks = runs.map((run) => run[0]!.repeat(Number(run.slice(2)) / 4096)).join("");
  expect(runs.filter((run) => Number(run.slice(2)) % 4096 !== 0)).toEqual([]);
  expect(blocks).toMatch(/^[on]{16}[0n]*n$/);
  expect([blocks.includes("on"), blocks.includes("0n")]).toEqual([true, true]);
});

diskTest("stores to a large mapping are lost, except in the pages that `msync` covered or that are old", () => {
  const script = `fd = os.open("file", os.O_CREAT | os.O_RDWR); os.ftruncate(fd, 8 << 20); os.fsync(fd)
    memory = mmap.mmap(fd, 0); memory[0] = 97; time.sleep(40)
    memory[4096] = memory[8192] = memory[-1] = 98; memory.flush(8192, 4096); memory[8193] = 99`;
  expect(afterCrash(script, { crashAt: 42 })).toEqual([`file = a*1 0*8191 b*1 0*${(8 << 20) - 8193}`]);
});

diskTest("an O_DSYNC write syncs only its own pages", () => {
  const script = `put("file", b"o" * 8192, sync=os.fsync); put("file", b"n"); put("file", b"n", 8191, flags=os.O_DSYNC)`;
  expect(afterCrash(script)).toEqual(["file = o*8191 n"]);
});

diskTest("a direct write is in the disk's cache, which the sync of any file flushes", () => {
  const script = `import fcntl
    for name in ("early", "late", "plain", "set"): put(name, b"o" * 4096, sync=os.fsync)
    page = mmap.mmap(-1, 4096); page.write(b"n" * 4096)
    early, late = (os.open(name, os.O_WRONLY | os.O_DIRECT) for name in ("early", "late"))
    plain, changed = os.open("plain", os.O_WRONLY | os.O_DIRECT), os.open("set", os.O_WRONLY)
    fcntl.fcntl(plain, fcntl.F_SETFL, 0); fcntl.fcntl(changed, fcntl.F_SETFL, os.O_DIRECT)
    print(*[fcntl.fcntl(fd, fcntl.F_GETFL) & (os.O_DIRECT | os.O_NOATIME) == os.O_DIRECT for fd in (early, plain)])
    for fd in (early, plain, changed): os.write(fd, page)
    os.fdatasync(late); os.write(late, page)`;
  expect(afterCrash(script)).toEqual([
    "True False",
    "early = n*4096",
    "late = o*4096",
    "plain = o*4096",
    "set = n*4096",
  ]);
});

diskTest("a failed sync drops its pages until they are written again, and each open file reports it once", () => {
  const script = `put("file", b"o" * 8192, sync=os.fsync); time.sleep(1)
    one, other = os.open("file", os.O_RDWR), os.open("file", os.O_RDWR)
    os.pwrite(one, b"a", 0); os.pwrite(one, b"b", 8190); print(error(lambda: os.fsync(one))); time.sleep(1)
    later = os.open("file", os.O_RDWR)
    print(*[error(lambda: os.fsync(fd)) for fd in (one, other, other, later)])
    put("file", b"c", 8191, os.fsync)`;
  const faults = (pages: string) => [{ at: "500ms", for: "1s", diskError: "one", pages }];
  expect(afterCrash(script, { faults: faults("clean") })).toEqual(["EIO", "None EIO None None", "file = o*8190 bc"]);
  expect(afterCrash(script, { faults: faults("dirty") }).at(-1)).toBe("file = a*1 o*8189 bc");
});

diskTest("a full disk refuses new names and writes into holes, but not into allocated space", () => {
  const script = `sparse, allocated = (os.open(name, os.O_CREAT | os.O_RDWR) for name in "sa")
    os.ftruncate(sparse, 8192); os.write(sparse, b"x"); os.posix_fallocate(allocated, 0, 8192); time.sleep(1)
    print(*[error(lambda: os.pwrite(fd, b"x", at)) for fd, at in ((sparse, 1), (sparse, 4096), (allocated, 4096))])
    print(*[error(lambda: os.mkdir(name)) for name in ("new", "s", "/dev/shm/new")], error(lambda: os.remove("s")))`;
  const lines = afterCrash(script, { faults: [{ at: "500ms", for: "1s", diskFull: "one" }] });
  expect(lines.slice(0, 2)).toEqual(["None ENOSPC None", "ENOSPC EEXIST None None"]);
});

diskTest("Python's bytecode cache counts as synced", () => {
  const script = `os.mkdir("__pycache__"); put("__pycache__/a.pyc.1", b"code"); put("a.py", b"source")
    os.rename("__pycache__/a.pyc.1", "__pycache__/a.pyc")`;
  expect(afterCrash(script)).toEqual(["__pycache__/", "__pycache__/a.pyc = code"]);
});

diskTest("`bitrot` flips one bit of synced data", () => {
  const script = `put("synced", b"@" * 9, sync=os.fsync); put("dirty", b"@" * 99999); time.sleep(2)
    print(*[sum(bin(byte ^ 64).count("1") for byte in open(name, "rb").read()) for name in ("synced", "dirty")])
    os.remove("synced"); os.sync()`;
  expect(afterCrash(script, { faults: [{ at: "1s", bitrot: "one" }] })[0]).toBe("1 0");
});

const COUNTER = `
import os, socket
number = int(open("/data/n").read()) if os.path.exists("/data/n") else 0
server = socket.create_server(("0.0.0.0", 80))
while True:
    with server.accept()[0] as client, open("/data/n.tmp", "wb", 0) as file:
        client.recv(999)
        number += 1
        file.write(b"%d" % number); os.fsync(file.fileno()); os.rename("/data/n.tmp", "/data/n")
        client.sendall(b"HTTP/1.1 200 OK\\r\\nConnection: close\\r\\nContent-Length: 1\\r\\n\\r\\n%d" % number)`;

programTest(
  "the cause of a failure is a rename that lacks the sync of its folder",
  async () => {
    const scenario = {
      version: 1,
      services: { one: { command: [PYTHON, "-S", "-c", COUNTER] } },
      test: "./test.mjs",
      duration: "4s",
      workload: { clients: 1, script: ["0s", "500ms", "2s"].map((at) => ({ at, client: "c1" })) },
      faults: [{ at: "1s", for: "10ms", crash: "one" }],
    };
    const test = `import assert from "node:assert";
      const seen = new Set();
      export async function client() {
        const number = await (await fetch("http://one/numbers", { method: "POST" })).text();
        assert.ok(!seen.has(number), \`number \${number} was issued twice\`);
        seen.add(number);
      }`;
    const cwd = project({ "s.yaml": JSON.stringify(scenario), "test.mjs": test });
    const report = (await splitbrain(["run", "s.yaml", "--no-trace"], { cwd })).stdout.replace(/\s+/g, " ");
    expect(report).toMatch(/number 2 was issued twice.*Rename lost in a crash.*the replacement of \/data\/n /);
  },
  ["python3"],
);

const SERVER = `
import os, socket
if not os.path.exists("/data/booted"): os.fsync(os.open("/data/booted", os.O_CREAT)); open("/data/id", "w").write("1")
server = socket.create_server(("0.0.0.0", 80))
while True:
    with server.accept()[0] as client:
        client.sendall(open("/data/id", "rb").read() if os.path.exists("/data/id") else b"")`;
const TEST = `import assert from "node:assert";
import net from "node:net";
export async function client() {
  let id = "";
  for await (const chunk of net.connect(80, "one")) id += chunk;
  assert.equal(id, "1");
}`;

programTest(
  "a run names the file that a first boot loses, and a hunt takes it as synced unless `bootFiles` says otherwise",
  async () => {
    const scenario = {
      version: 1,
      services: { one: { command: [PYTHON, "-S", "-c", SERVER] } },
      test: "./test.mjs",
      duration: "4s",
      workload: { clients: 1, rate: "5/s", until: "3s" },
      faults: [{ at: "1s", for: "10ms", crash: "one" }, { random: { kinds: ["diskSlow"] } }],
    };
    const cwd = project({ "s.yaml": JSON.stringify(scenario), "test.mjs": TEST });
    const run = await splitbrain(["run", "s.yaml", "--no-trace"], { cwd });
    expect([run.code, run.stdout.replace(/\s+/g, " ")]).toEqual([1, expect.stringContaining("creation of /data/id")]);
    const hunt = ["hunt", "s.yaml", "--runs", "1", "--workers", "1"];
    expect((await splitbrain(hunt, { cwd })).code).toBe(0);
    expect((await splitbrain([...hunt, "--set", "bootFiles=unsynced"], { cwd })).code).toBe(1);
  },
  ["python3"],
  ["slow"],
);

/** Each boot prints its files, changes them at random, syncs, prints them again, and changes them further. */
const RANDOM_CHANGES = `
import ctypes, mmap, os, random, stat, time
os.chdir("/data")
def state(folder="."):
    for name in sorted(os.listdir(folder)):
        path = folder + "/" + name
        status = os.lstat(path)
        if stat.S_ISDIR(status.st_mode): yield path, status.st_ino, list(state(path))
        elif stat.S_ISREG(status.st_mode): yield path, status.st_ino, status.st_nlink, hash(open(path, "rb").read())
        else: yield path, status.st_ino, stat.S_ISLNK(status.st_mode) and os.readlink(path)
def name(): return "/".join(random.choices("abcd", k=random.choice([1, 1, 2, 2, 3])))
def size(): return random.choice([1, 100, 4096, 9000])
def file(): return os.open(name(), os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW)
def write(): os.pwrite(file(), random.randbytes(size()), size() - 1)
def grow(fd): os.ftruncate(fd, os.fstat(fd).st_size + size())
def store(memory): memory[random.randrange(len(memory))] = random.randrange(256)
changes = [write, write, lambda: grow(file()), lambda: store(mmap.mmap(file(), 0)), lambda: os.mkdir(name()),
    lambda: os.mkdir(name()), lambda: os.rmdir(name()), lambda: os.remove(name()), lambda: os.remove(name()),
    lambda: os.rename(name(), name()), lambda: os.link(name(), name()), lambda: os.symlink(name(), name()),
    lambda: ctypes.CDLL(None).renameat2(-100, name().encode(), -100, name().encode(), 2)]
def change():
    for _ in range(80):
        try: random.choice(changes)()
        except (OSError, ValueError): pass
print(list(state())); change(); os.sync(); print(list(state())); change(); time.sleep(9)`;

diskTest("after any changes, a crash leaves exactly the files of the last sync", () => {
  const crashes = sampled(8, 300);
  const { lines } = simulator(project())({
    services: { one: { command: [PYTHON, "-S", "-c", RANDOM_CHANGES], env: { PYTHONHASHSEED: "1" } } },
    faults: Array.from({ length: crashes }, (_, at) => ({ at: `${at + 1}s`, for: "10ms", crash: "one" })),
    duration: `${crashes + 1}s`,
  });
  const [synced, found] = [1, 0].map((parity) => lines.slice(1, -1).filter((_, at) => at % 2 !== parity));
  expect(new Set(synced).size).toBe(crashes);
  expect(found).toEqual(synced);
});
