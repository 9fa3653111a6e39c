import { join } from "node:path";
import { expect, test } from "vitest";
import { folders, load, moduleOf, simulate } from "./support.ts";

const folderWith = folders();

/** The first boot runs `body`. Later boots print the files. */
const nodeOf = (body: string) => {
  const source = moduleOf(`const fs = await import("node:fs");
    if (Date.now() % 100000 === 0) { ${body} }
    else console.log(fs.readdirSync(".").map((name) => name + "=" + fs.readFileSync(name)).join(" "));`);
  return load(join(folderWith({ "node.ts": source }), "node.ts"));
};
const crashes = (...losses: string[]) =>
  losses.map((lose, at) => ({ at: `${at + 1}s`, for: "100ms", crash: "n1", lose }));

test("a power loss keeps what was synced, file by file", () => {
  const node = nodeOf(`
    fs.writeFileSync("tmp", "never synced"); fs.renameSync("tmp", "renamed");
    const log = await fs.promises.open("log", "a");
    await log.write("synced"); await log.sync(); await log.write(", later");
    fs.writeFileSync("new", "x");`);
  const after = (...losses: string[]) => simulate(node, { faults: crashes(...losses) }).lines;
  expect(after("unsynced", "nothing")).toEqual(["log=synced renamed=", "log=synced renamed="]);
  expect(after("nothing")).toEqual(["log=synced, later new=x renamed=never synced"]);
  expect(after("disk")).toEqual([""]);
});

test("a torn write keeps whole pages", () => {
  const node = nodeOf(`fs.writeFileSync("f", "", { flush: true });
    setTimeout(() => fs.appendFileSync("f", "x".repeat(9000)), 500);`);
  const sizes = Array.from(
    { length: 16 },
    (_, seed) => simulate(node, { seed, faults: crashes("torn") }).lines[0]!.length - 2,
  );
  expect([...new Set(sizes)].sort((a, b) => a - b)).toEqual([0, 4096, 8192, 9000]);
});

test("fsync takes the disk's time, and messages after fsyncSync wait for it", () => {
  const source = moduleOf(`const fs = await import("node:fs");
    node.onMessage((text) => console.log(text, Math.floor(performance.now())));
    if (node.id === "n2") return;
    const fd = fs.openSync("f", "w");
    node.send("n2", "before"); fs.fsyncSync(fd); node.send("n2", "after");
    setTimeout(() => fs.fsync(fd, () => console.log("callback", Math.floor(performance.now()))), 100);`);
  const node = load(join(folderWith({ "node.ts": source }), "node.ts"));
  const { lines } = simulate(node, { nodes: 2, network: { latency: "1ms" }, disk: { sync: "30ms" } });
  expect(lines).toEqual(["before 1", "after 31", "callback 130"]);
});

test("on request, a full disk is ENOSPC, and an fsync that failed with EIO loses its pages although the next succeeds", () => {
  const source = moduleOf(
    `const fs = await import("node:fs");
    if (fs.existsSync("log")) return console.log(fs.readdirSync("."), JSON.stringify(fs.readFileSync("log", "utf8")));
    const at = (ms, act) => setTimeout(() => Promise.resolve().then(act).catch((error) => console.log(error.code)), ms);
    fs.writeFileSync("old", "x");
    const log = await fs.promises.open("log", "a");
    at(0, () => log.writeFile("a", { flush: true }));
    at(150, () => (fs.unlinkSync("old"), log.write("x")));
    at(350, () => log.writeFile("b", { flush: true }));
    at(360, () => fs.fsyncSync(log.fd));
    at(550, () => log.writeFile("c", { flush: true }));`,
    "{ operations: [], diskErrors: true }",
  );
  const faults = [
    { at: "100ms", for: "100ms", diskFull: "n1" },
    { at: "300ms", for: "100ms", diskError: "n1" },
    ...crashes("unsynced"),
  ];
  const { lines } = simulate(load(join(folderWith({ "node.ts": source }), "node.ts")), { faults });
  expect(lines).toEqual(["ENOSPC", "EIO", "EIO", `[ 'log' ] "a\\u0000c"`]);
});
