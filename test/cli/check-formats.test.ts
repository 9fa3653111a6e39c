import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { formats } from "../../sim/check/index.ts";
import { readHistoryFile } from "../../sim/cli/check/read.ts";
import { cobraRead, cobraTransaction, cobraWrite, dbcopEvent, dbcopHistory, dbcopTransaction, INITIAL } from "../check/binary.ts";
import { emptyFolder, program, root, splitbrain } from "./cli.ts";

const limo = "# @object atomic-queue\n[1] call enq 1\n[1] return\n[2] call deq\n[2] return empty\n";
const edn = "{:type :invoke, :f :write, :value 1, :process 0}\n{:type :ok, :f :write, :value 1, :process 0}\n{:type :invoke, :f :read, :value nil, :process 1}\n{:type :ok, :f :read, :value 1, :process 1}\n";

function folderWith(files: { readonly [name: string]: string }): string {
  const folder = emptyFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return folder;
}

describe("splitbrain check, in the formats of others", () => {
  it("judges a folder of them, each recognised by its content, with the model that it stands for", async () => {
    const cwd = emptyFolder();
    mkdirSync(join(cwd, "runs"));
    writeFileSync(join(cwd, "runs/a.edn"), edn);
    writeFileSync(join(cwd, "runs/b.log"), limo);
    const { code, stdout } = await splitbrain(["check", "runs", "--quiet"], { cwd });
    expect({ code, stdout }).toEqual({ code: 1, stdout: "✓ pass  runs/a.edn  linearizable, kv, 2 operations\n✗ fail  runs/b.log  linearizable, queue, 2 operations\n" });
  });

  it("judges each history of a folder once, and nothing that a campaign or Jepsen left beside them", async () => {
    const cwd = emptyFolder();
    const put = (name: string, text: string): void => writeFileSync(join(cwd, name), text);
    for (const folder of ["hunted", "store", "store/old"]) mkdirSync(join(cwd, folder));
    for (const name of ["hunted/raft-seed4.failure.history.jsonl", "hunted/raft-seed1.hunt.jsonl", "hunted/raft-seed1.sweep.jsonl"]) put(name, name.includes("history") ? '{"process":0,"type":"invoke","f":"read"}\n' : '{"sum":"cb4e","entry":{"journal":1}}\n');
    for (const name of ["history.edn", "another.edn"]) put(`store/${name}`, edn);
    for (const run of ["store", "store/old"]) {
      put(`${run}/history.txt`, "0\t:invoke\t:write\t1\n");
      put(`${run}/jepsen.log`, "INFO  jepsen.core - Running\n");
      put(`${run}/results.edn`, "{:valid? true}\n");
    }
    const { code, stdout, stderr } = await splitbrain(["check", "hunted", "store", "--quiet"], { cwd });
    // Two of them have no answers.
    expect({ code, stderr }).toEqual({ code: 3, stderr: "" });
    expect(stdout.match(/\S+\.\w+(?= )/g)).toEqual(["hunted/raft-seed4.failure.history.jsonl", "store/another.edn", "store/history.edn", "store/old/history.txt"]);
  });

  it("judges what is in the folders of a folder too, as Jepsen's store has them, and follows no link", async () => {
    const cwd = emptyFolder();
    for (const run of ["store/bank/t1", "store/bank/t2"]) mkdirSync(join(cwd, run), { recursive: true });
    for (const run of ["t1", "t2"]) writeFileSync(join(cwd, "store/bank", run, "history.edn"), edn);
    symlinkSync("t2", join(cwd, "store/bank/latest"));
    const { code, stdout } = await splitbrain(["check", "store", "--quiet"], { cwd });
    expect([code, stdout.match(/\S+\.\w+(?= )/g)]).toEqual([0, ["store/bank/t1/history.edn", "store/bank/t2/history.edn"]]);
  });

  it("does not write the picture over a history, nor over anything but a page", async () => {
    const cwd = folderWith({ "a.edn": edn, "b.edn": edn, "old.html": "<!doctype html>\n<p>old" });
    const over = await splitbrain(["check", "--html", "a.edn", "b.edn"], { cwd });
    expect([over.code, over.stdout, over.stderr]).toEqual([2, "", expect.stringContaining("--html names a.edn, which is not an HTML file")]);
    expect(readFileSync(join(cwd, "a.edn"), "utf8")).toBe(edn);
    expect((await splitbrain(["check", "--html", "old.html", "b.edn"], { cwd })).code).toBe(0);
    expect(readFileSync(join(cwd, "old.html"), "utf8")).toContain("<p>old");
    expect(readFileSync(join(cwd, "old-2.html"), "utf8")).toContain("b.edn");
  });

  it("tells the verdict also where its picture cannot be written, and leaves an older one", async () => {
    const cwd = folderWith({ "a.edn": edn, "older.edn": edn });
    await splitbrain(["check", "older.edn", "--html", "old.html"], { cwd });
    symlinkSync("/dev/full", join(cwd, "old.html.part"));
    const full = await splitbrain(["check", "a.edn", "--quiet", "--html", "old.html"], { cwd });
    expect(full).toEqual({ code: 2, stdout: "✓ pass  linearizable, kv, 2 operations\n", stderr: "error: cannot write the history page old.html: no space left on device\n  The verdict is not affected.\n" });
    expect(readFileSync(join(cwd, "old.html"), "utf8")).toContain("older.edn");
    const nowhere = await splitbrain(["check", "a.edn", "--json", "--html", "none/a.html"], { cwd });
    expect([nowhere.code, JSON.parse(nowhere.stdout)]).toEqual([2, expect.objectContaining({ verdict: "pass" })]);
  });

  it("says so where its words find no room, and does not take that for a mistake of its own", () => {
    const cwd = folderWith({ "a.edn": edn });
    const { status, stderr } = spawnSync("sh", ["-c", '"$0" "$@" > /dev/full', process.execPath, program, "check", "a.edn", "--json"], { cwd, encoding: "utf8" });
    expect([status, stderr]).toEqual([2, "error: cannot write to standard output: ENOSPC: no space left on device, write\n"]);
  });

  it("reads a text in UTF-16, as Windows saves it, and shows the lines of its mistakes", async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "good.edn"), `\uFEFF${edn}`, "utf16le");
    writeFileSync(join(cwd, "bad.edn"), Buffer.from(`\uFEFF${edn}{:type :ü}`, "utf16le").swap16());
    expect((await splitbrain(["check", "good.edn", "--quiet"], { cwd })).stdout).toBe("✓ pass  linearizable, kv, 2 operations\n");
    expect((await splitbrain(["check", "bad.edn"], { cwd })).stderr).toContain("bad.edn:5:8: :type: expected invoke, ok, fail or info\n 5 | {:type :ü}");
  });

  it("unpacks what gzip packed, from a file, a folder and standard input", async () => {
    const cwd = emptyFolder();
    writeFileSync(join(cwd, "a.edn.gz"), gzipSync(edn));
    const piped = `"${process.execPath}" "${join(root, ".dist/cli.js")}" check - --quiet < "${join(cwd, "a.edn.gz")}"`;
    expect(execFileSync("bash", ["-c", piped], { encoding: "utf8", timeout: 30_000 })).toBe("✓ pass  linearizable, kv, 2 operations\n");
    expect((await splitbrain(["check", ".", "--quiet"], { cwd })).stdout).toBe("✓ pass  a.edn.gz  linearizable, kv, 2 operations\n");
  });

  it("says once that no model is known for operations, where none was named", async () => {
    const cwd = folderWith({ "ids.edn": edn.replaceAll(":read", ":generate").replaceAll(":write", ":shuffle") });
    const { code, stderr } = await splitbrain(["check", "ids.edn"], { cwd });
    expect([code, stderr.split("\n")[0], stderr.match(/ids\.edn/g)?.length]).toEqual([2, "ids.edn:1:1: no built-in model supports shuffle, generate; use --model to name a model or your own module", 1]);
  });

  it("has no verdict where nobody was answered, and says so: alone, among others, in a line and as JSON", async () => {
    const cwd = folderWith({ "silent.edn": "{:type :invoke, :f :add, :value 1, :process 0}\n{:type :info, :f :add, :value 1, :process 0}\n", "aborted.txt": "w(1,5,0,-1)\n" });
    for (const file of ["silent.edn", "aborted.txt"]) {
      const { code, stdout } = await splitbrain(["check", file], { cwd });
      expect([code, stdout]).toEqual([3, expect.stringMatching(/^\? unknown .*\n {2}.*(operation|transaction).*, so there is nothing to check/)]);
    }
    const whole = await splitbrain(["check", ".", "--quiet"], { cwd });
    expect([whole.code, whole.stdout]).toEqual([3, "? unknown  aborted.txt  strongSessionSerializable, rw-register, 1 transaction\n? unknown  silent.edn  linearizable, counter, 1 operation\n"]);
    const json = JSON.parse((await splitbrain(["check", "silent.edn", "--json"], { cwd })).stdout) as object;
    expect(json).toMatchObject({ verdict: "unknown", explanation: { detail: expect.stringContaining("no operation completed") as string } });
  });

  it("does not pass a history without an operation", async () => {
    const { code, stderr } = await splitbrain(["check", "none.edn"], { cwd: folderWith({ "none.edn": "[]\n" }) });
    expect([code, stderr]).toEqual([2, "none.edn:1:1: the history is empty: it contains no operations\n"]);
  });

  it("shows the lines of mistakes, of a file and of standard input alike", async () => {
    const bad = `${edn}{:type :okay, :f :read, :process 0}\n`;
    const cwd = folderWith({ "bad.edn": bad });
    for (const [args, input, name] of [[["check", "bad.edn"], "", "bad.edn"], [["check", "-"], bad, "-"]] as const) {
      const { code, stderr } = await splitbrain(args, { cwd, input });
      expect(code).toBe(2);
      expect(stderr).toContain(`${name}:5:8: :type: expected invoke, ok, fail or info\n 5 | {:type :okay, :f :read, :process 0}\n   |        ^`);
    }
  });

  it("shows the lines of operations that do not pair, or that the model does not have", async () => {
    const cwd = folderWith({ "unpaired.log": `${limo}[3] call deq\n[3] call deq\n`, "queue.log": limo });
    const unpaired = await splitbrain(["check", "unpaired.log"], { cwd });
    expect([unpaired.code, unpaired.stderr]).toEqual([2, expect.stringContaining("unpaired.log:7:1: process 3 invokes dequeue while its dequeue is still in progress\n 7 | [3] call deq")]);
    const other = await splitbrain(["check", "queue.log", "--model", "stack"], { cwd });
    expect([other.code, other.stderr]).toEqual([2, expect.stringContaining("queue.log:2:1: the stack model does not support enqueue; its operations are push, pop, peek\n 2 | [1] call enq 1")]);
  });

  it("reads a pipe, which it cannot read twice, and shows the lines of its mistakes", () => {
    const command = `"${process.execPath}" "${join(root, ".dist/cli.js")}" check <(printf 'r(1,2,3,4)\\nr(1)\\n') 2>&1 || true`;
    expect(execFileSync("bash", ["-c", command], { encoding: "utf8", timeout: 30_000 })).toContain(":2:2: expected a key (an integer)\n 2 | r(1)");
  });

  it("takes a format by its name or by a tool's that shares it, and refuses others", async () => {
    const cwd = folderWith({ "h.txt": "r(1,0)" });
    expect((await splitbrain(["check", "h.txt", "--format", "polysi"], { cwd })).stderr).toContain("h.txt:1:4: expected a value (an integer)");
    expect((await splitbrain(["check", "h.txt", "--format", "isovsta"], { cwd })).stderr).toContain("did you mean `isovista`?");
  });

  it("does not hold transactions without real time against a level that needs it", async () => {
    const cwd = folderWith({ "h.txt": "w(1,5,0,1)\nr(1,5,1,2)\n" });
    const { code, stderr } = await splitbrain(["check", "h.txt", "--model", "multi-register", "--consistency", "linearizable"], { cwd });
    expect([code, stderr]).toEqual([2, expect.stringContaining("linearizable needs real-time order, but this history only records the order within each session")]);
  });

  it("reads binary histories from a file, a pipe and a folder of logs, and shows no line of theirs", async () => {
    const written = dbcopHistory([[dbcopTransaction([dbcopEvent(true, 200, 5)])], [dbcopTransaction([dbcopEvent(false, 200, 5)])]]);
    const cwd = emptyFolder();
    const put = (name: string, bytes: string): void => writeFileSync(join(cwd, name), bytes, "latin1");
    put("history.bincode", written);
    put("cut.bincode", written.slice(0, -1));
    mkdirSync(join(cwd, "logs"));
    put("logs/T2.log", cobraTransaction(0x90a0, cobraWrite(11, 2n ** 64n - 1n)));
    put("logs/T10.log", cobraTransaction(2, cobraRead(0x90a0, 11, 2n ** 64n - 1n)) + cobraTransaction(3, cobraRead(INITIAL, INITIAL, 2n ** 64n - 1n)));
    put("logs/T11.log", "");
    const { code, stdout } = await splitbrain(["check", "history.bincode", "logs", "--quiet"], { cwd });
    expect({ code, stdout }).toEqual({ code: 1, stdout: "✓ pass  history.bincode  strongSessionSerializable, rw-register, 2 transactions\n✗ fail  logs  strongSessionSerializable, rw-register, 3 transactions\n" });
    const cut = await splitbrain(["check", "cut.bincode"], { cwd });
    expect([cut.code, cut.stderr]).toEqual([2, expect.stringMatching(/cut\.bincode:\d+:\d+: unexpected end of file: expected the transaction's success flag \(0 or 1\) \(at byte \d+\)\n?$/)]);
    const piped = `"${process.execPath}" "${join(root, ".dist/cli.js")}" check - --quiet < "${join(cwd, "history.bincode")}"`;
    expect(execFileSync("bash", ["-c", piped], { encoding: "utf8", timeout: 30_000 })).toBe("✓ pass  strongSessionSerializable, rw-register, 2 transactions\n");
  });

  it("judges a bank, of which operations are kept and not events", async () => {
    const line = (type: string, f: string, value: string): string => `{:type :${type}, :f :${f}, :process 0, :value ${value}}\n`;
    const read = (balances: string): string => line("invoke", "read", "nil") + line("ok", "read", balances);
    const move = "{:from 0, :to 1, :amount 3}";
    const whole = read("{0 10, 1 0}") + line("invoke", "transfer", move) + line("ok", "transfer", move) + read("{0 7, 1 3}");
    const cwd = folderWith({ "a.edn": whole, "b.edn": whole + read("{0 7, 1 0}"), "c.edn": read("{0 7, 1 3}") });
    const { code, stdout } = await splitbrain(["check", "a.edn", "b.edn", "c.edn", "--quiet"], { cwd });
    const told = (sign: string, file: string, count: string): string => `${sign}  ${file}  constantTotal, bank, ${count}\n`;
    expect({ code, stdout }).toEqual({ code: 1, stdout: told("✓ pass", "a.edn", "3 operations") + told("✗ fail", "b.edn", "4 operations") + told("? unknown", "c.edn", "1 operation") });
  });

  it("lists the formats", async () => {
    const { stdout } = await splitbrain(["list", "formats", "--json"], { cwd: emptyFolder() });
    expect((JSON.parse(stdout) as readonly { name: string }[]).map(({ name }) => name)).toEqual(Object.keys(formats));
  });
});

describe("reading a history from disk", () => {
  it("takes it in chunks that may cut a character or a line in two, and keeps operations, not events", async () => {
    const cwd = emptyFolder();
    const file = join(cwd, "long.jsonl");
    const line = (index: number): string => JSON.stringify({ process: 0, client: "ä", type: index % 2 === 0 ? "invoke" : "ok", f: "write", key: "schlüssel", value: "ö".repeat(index % 300), time: index });
    // Three megabytes, so that there are several chunks.
    writeFileSync(file, Array.from({ length: 8000 }, (_, index) => line(index)).join("\n"));
    const { recording, linesAt } = await readHistoryFile(file, {}, () => undefined);
    expect([recording.history.length, recording.operations?.length, recording.lines.length]).toEqual([0, 4000, 8000]);
    expect(new Set(recording.operations!.map(({ client, key }) => `${client} ${key}`))).toEqual(new Set(["ä schlüssel"]));
    expect(recording.operations!.every(({ input, invoked }) => input === "ö".repeat(invoked % 300))).toBe(true);
    expect([...linesAt([7999, 3])]).toEqual([[3, line(2)], [7999, line(7998)]]);
  });
});
