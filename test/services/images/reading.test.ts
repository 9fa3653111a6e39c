// @module-tag programs
/** The keys of a service with an image, and Docker's rules for words, names and users. */
import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { expect, test } from "vitest";
import { userOf } from "../../../sim/services/images/users.ts";
import { parseImageName, signalNumber } from "../../../sim/scenario/services/image-names.ts";
import { splitWords } from "../../../sim/configuration/formats/words.ts";
import { cases } from "../../cases.ts";
import { programTest } from "../../programs.ts";
import { projects, simulator } from "../servers/support.ts";

const project = projects();

test.each<[object, string]>([
  [{ image: "Postgres" }, "`Postgres` is not the name of an image"],
  [{ image: "--help" }, "`--help` is not the name of an image"],
  [{ image: "./none.tar" }, "there is no file or folder `./none.tar`"],
  [{ image: "./a.tar", build: "." }, "cannot be a path"],
  [{ image: "a", redis: {} }, "`redis` cannot be used with an image"],
  [{ image: "a", command: "echo 'a" }, "`command` has a quote that is not closed"],
  [{ image: "a", stopSignal: "SIGSOON" }, "`SIGSOON` is not a signal"],
  [{ image: "a", volumes: ["./data:/data"] }, "`./data:/data` is not an absolute path"],
  [{ image: "a", mounts: [{ from: ".", to: "/app/../proc" }] }, "nothing can be mounted at"],
  [{ image: "a", mounts: [{ from: "./none", to: "/a" }] }, "there is no file or folder `./none`"],
  [{ image: "a", after: { other: "completed" } }, "other is not a job, so it never completes"],
  [{ command: "a", user: 1 }, "`user` requires `image` or `build`"],
  [{ command: [] }, "`command` is empty"],
  [{ command: "a", healthcheck: { interval: "1s" } }, "`healthcheck` needs a `test`"],
  [{ redis: {}, healthcheck: { test: "true" } }, "`healthcheck` requires `image` or `command`"],
])("%j is refused", (one, message) => {
  expect(() => simulator(project())({ services: { one, other: { command: "true" } } })).toThrow(message);
});

programTest(["sh"], "words are split as the shell splits them", () => {
  const piece = fc.constantFrom("a", "b", " ", "\t", "'", '"', "\\\\", '\\"', "' '", '""');
  const property = fc.property(fc.array(piece, { maxLength: 8 }), (pieces) => {
    const line = `first ${pieces.join("")}`;
    let words: string[] | undefined;
    try {
      const printed = execFileSync("sh", ["-c", `printf '%s\\n' ${line}`], { stdio: "pipe" });
      words = String(printed).split("\n").slice(0, -1);
    } catch {
      words = undefined;
    }
    expect(splitWords(line)).toEqual(words);
  });
  fc.assert(property, { numRuns: cases(40) });
});

test("a name has Docker's defaults, and a first part with a dot or a port is a registry", () => {
  const parts = (name: string) => Object.values(parseImageName(name) ?? {}).filter(Boolean);
  expect(parts("redis")).toEqual(["docker.io", "library/redis"]);
  expect(parts("bitnami/kafka:3.7")).toEqual(["docker.io", "bitnami/kafka", "3.7"]);
  expect(parts("localhost:5000/a/b_c:v1")).toEqual(["localhost:5000", "a/b_c", "v1"]);
  expect(parts(`ghcr.io/a@sha256:${"0".repeat(64)}`)).toEqual(["ghcr.io", "a", `sha256:${"0".repeat(64)}`]);
  expect(["", "a:", "a//b", "a b", "a@sha256:0"].map(parseImageName)).toEqual(Array(5).fill(undefined));
  expect(["SIGQUIT", "winch", "9", "SIGRTMIN+3", "0", "65"].map(signalNumber)).toEqual([
    3,
    28,
    9,
    37,
    undefined,
    undefined,
  ]);
});

test.each<[string, number, number, number[], string]>([
  ["", 0, 0, [0], "/root"],
  ["web", 101, 102, [102, 50], "/srv"],
  ["101", 101, 102, [102, 50], "/srv"],
  ["web:staff", 101, 50, [50], "/srv"],
  ["4000", 4000, 0, [0], "/"],
  ["4000:4001", 4000, 4001, [4001], "/"],
])("the user %j gets the ids that Docker documents", (spec, uid, gid, groups, home) => {
  const passwd = "root:x:0:0::/root:/bin/sh\r\n# note\nweb:x:101:102::/srv:/bin/sh\n";
  expect(userOf(spec, passwd, "root:x:0:\nstaff:x:50:other,web\n")).toEqual({ uid, gid, groups, home });
});

test("a name must be in the image's files", () => {
  expect(() => userOf("web", "", "")).toThrow('/etc/passwd has no user "web"');
  expect(() => userOf("0:web", "", "")).toThrow('/etc/group has no group "web"');
});
