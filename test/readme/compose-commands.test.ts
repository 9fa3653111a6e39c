// @module-tag programs
/** The manual's commands for a Compose project, as written. A script stands in for Podman, and has one tiny image. */
import { execFileSync } from "node:child_process";
import { chmodSync, readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "vitest";
import { buildFolder } from "../../sim/guests/programs/build.ts";
import { findIn } from "../../sim/guests/programs/search-path.ts";
import { slow } from "../cases.ts";
import { splitbrain } from "../cli/cli.ts";
import { folderWith } from "../services/compose/support.ts";
import { configurationOf, dockerArchive, folder, sha256, tarOf } from "../services/images/assemble.ts";
import { programTest } from "../guests/programs/support.ts";
import { textsOf } from "./pages.ts";

const PAGE = "scenarios/manual/programs/compose.md";
const PROGRAMS = ["sh", "redis-server", "redis-cli"];
/** Its Redis saves nothing, so any restart loses the order. */
const PROJECT = {
  Dockerfile: "FROM redis\n",
  "compose.yaml": `
services:
  db: { image: redis, command: "redis-server --save '' --protected-mode no" }
  e2e: { build: ., command: sh /e2e.sh, volumes: [./e2e.sh:/e2e.sh] }`,
  "e2e.sh": `set -e
[ -e "$SPLITBRAIN_TEST_DIR/ordered" ] || redis-cli -h db set order paid
: > "$SPLITBRAIN_TEST_DIR/ordered"
order=$(redis-cli -h db get order)
[ "$order" = paid ] || { echo "AssertionError: the order is lost"; exit 1; }`,
};

/** Returns its folder. It has an image only once it has pulled or built that. */
async function installPodman(): Promise<string> {
  const paths = PROGRAMS.map((name) => findIn([name]) as string);
  const libraries = new Set(String(execFileSync("ldd", paths)).match(/\/\S+(?= \()/g));
  const copy = (path: string, name: string) => ({ name, content: readFileSync(path), mode: 0o755 });
  const layer = await tarOf([
    ...paths.map((path, at) => copy(path, `bin/${PROGRAMS[at]}`)),
    ...[...libraries].map((path) => copy(path, path.slice(1))),
    folder("tmp"),
  ]);
  const id = sha256(configurationOf({ layers: [layer] }));
  const podman = `#!/bin/sh
    cd "\${0%/*}"
    case "$*" in
      pull*|build*) : > "$1";;
      image*redis*) [ -e pull ] && echo ${id};;
      image*) [ -e build ] && echo ${id};;
      save*) while [ "$1" != --output ]; do shift; done; cp image.tar "$2";;
    esac`;
  const bin = folderWith({ podman, "image.tar": await dockerArchive({ layers: [layer] }) });
  chmodSync(join(bin, "podman"), 0o755);
  return bin;
}

async function followPage(): Promise<void> {
  const [cwd, bin] = [folderWith(PROJECT), await installPodman()];
  const env = {
    PATH: `${bin}${delimiter}${process.env["PATH"]}`,
    SPLITBRAIN_IMAGE_TOOL: "podman",
    SPLITBRAIN_NATIVE_BUILD: buildFolder(),
    XDG_CACHE_HOME: folderWith({}),
  };
  const block = textsOf(PAGE, "console").find((text) => text.includes("debug FAILURE.yaml")) ?? "";
  const outputs = new Map<string | undefined, string>();
  for (const line of block.trim().split("\n")) {
    const failure = /\S+\.failure\.yaml/.exec(outputs.get("hunt") ?? "")?.[0] ?? "";
    const args = line
      .replace(/^(npx )?splitbrain | +#.*/g, "")
      .replace("FAILURE.yaml", failure)
      .split(" ");
    const typed = args[0] === "debug" && { input: "echo keys=$(redis-cli dbsize)\n" };
    const { code, stdout, stderr } = await splitbrain(args, { cwd, env, ...typed });
    expect(code, `${line}\n${stdout}${stderr}`).toBe(args[0] === "hunt" ? 1 : 0);
    outputs.set(args[0], stdout.replace(/\s+/g, " "));
  }
  expect(readdirSync(bin)).toEqual(expect.arrayContaining(["pull", "build"]));
  expect(outputs.get("hunt")).toContain("the order is lost");
  expect(outputs.get("debug")).toContain("keys=0");
  expect(readdirSync(join(cwd, "regressions")).sort()).toEqual([
    expect.stringMatching(/\.original\.yaml$/),
    expect.stringMatching(/^[^.]+\.yaml$/),
  ]);
  expect(readFileSync(join(cwd, ".github/workflows/hunt.yaml"), "utf8")).toContain("regressions --pull --build");
}

programTest(
  "the manual's commands take a Compose project to a kept failure and a workflow",
  followPage,
  PROGRAMS,
  slow.tags,
);
