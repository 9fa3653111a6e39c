/** `new services --from`, against the rules of the Compose specification and the Dockerfile reference. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { importCompose } from "../../sim/cli/new/compose/index.ts";
import { interpolated, wordsOf } from "../../sim/cli/new/compose/values.ts";
import { programTest } from "../programs.ts";
import { emptyFolder, splitbrain } from "./cli.ts";

type Files = { readonly [path: string]: string };

function folderWith(files: Files): string {
  const folder = emptyFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

function imported(files: Files, path = "compose.yaml") {
  const file = join(folderWith(files), path);
  const [test, scenario] = importCompose(file, "services", dirname(file)).files.map(({ text }) => text);
  return { test, text: scenario, scenario: parse(scenario ?? "") as { services: { [name: string]: object } } };
}

test.each([
  ["${SET:-a} ${EMPTY:-b} ${EMPTY-c} ${UNSET-d}", "x b  d"],
  ["${SET:+a} ${EMPTY:+b} ${EMPTY+c}", "a  c"],
  ["$$SET $SET ${UNSET:-${SET}}", "$SET x x"],
])("%s expands to %j", (text, result) => expect(interpolated(text, { SET: "x", EMPTY: "" })).toBe(result));

test("a command is split as by a shell", () => {
  expect(wordsOf(`sh -c "echo \\"a b\\"" 'c  d' e\\ f ""`)).toEqual(["sh", "-c", 'echo "a b"', "c  d", "e f", ""]);
});

test("programs, servers, jobs and their order are mapped, and the rest is a comment", () => {
  const { scenario, text, test } = imported({
    ".env": "DB=shop",
    "api/settings.env": "MODE=file",
    "api/start.sh": "",
    "api/Dockerfile": `FROM node:22 AS base\nWORKDIR /srv\nCOPY . .\nENV MODE=image \\\n  # a comment\n  ROOT=/srv PATH=/x
FROM base AS serve\nEXPOSE 9229 8080\nCMD ["node", "main.js"]\nFROM base\nCMD npm test`,
    "db/1.sql": "",
    "db/2.sh": "",
    "compose.yaml": `
x-app: &app { build: { context: api, target: serve }, env_file: api/settings.env }
services:
  api:
    <<: *app
    environment: ["URL=postgres://db/\${DB}?a=b", ABSENT]
    deploy: { replicas: 2 }
    depends_on: { migrate: { condition: service_completed_successfully }, mail: {} }
    cap_add: [NET_ADMIN]
  migrate: { <<: *app, entrypoint: /srv/start.sh, depends_on: [db] }
  db:
    image: docker.io/library/postgres:16-alpine
    container_name: pg
    command: postgres -c max_connections=20 -c port=5433
    environment: { POSTGRES_USER: app, POSTGRES_DB: $DB }
    volumes: [./db:/docker-entrypoint-initdb.d:ro, data:/var/lib/postgresql/data]
  leader: { image: redis, command: redis-server --save 60 1 --appendonly yes }
  mail: { image: mailhog/mailhog }
  debug: { <<: *app, profiles: [debug] }`,
  });
  const envFile = ["./api/settings.env"];
  expect(scenario.services).toEqual({
    api: {
      command: "cd ./api && exec node main.js",
      env: { ROOT: "/app/api", URL: "postgres://db/shop?a=b" },
      envFile,
      count: 2,
      after: ["migrate"],
    },
    migrate: {
      command: "cd ./api && exec /app/api/start.sh",
      env: { ROOT: "/app/api" },
      envFile,
      once: true,
      after: ["db"],
    },
    db: {
      postgres: { user: "app", database: "shop", init: ["./db/1.sql"], settings: { max_connections: "20" } },
      hosts: ["pg"],
    },
    "leader-service": { redis: { settings: { save: "60 1", appendonly: "yes" } }, hosts: ["leader"] },
  });
  for (const words of ["mail is left out", "debug is left out", "cap_add", "2\\.sh", "port 5433", "secrets"])
    expect(text).toMatch(new RegExp(`^ *# .*${words}`, "m"));
  expect(test).toContain('["http://api:8080/"]');
});

test("package.json gives the command, and a context above the file becomes the folder", () => {
  const files = {
    "package.json": '{ "scripts": { "start": "node ." } }',
    "ops/compose.yaml": "services: { web: { build: .. }, copy: { extends: web, scale: 3 } }",
  };
  expect(imported(files, "ops/compose.yaml").scenario).toMatchObject({
    folder: "..",
    services: { web: { command: "npm start" }, copy: { command: "npm start", count: 3 } },
    test: "./ops/services.sim.ts",
  });
});

test.each([
  ["services: [", "cannot read"],
  ["services: &a { b: *a }", "cannot read"],
  ["web: { image: nginx }", "has no `services`"],
  ["services: { web: { image: nginx }, other: 7 }", "no service of"],
  ["services: { a: { extends: b }, b: { extends: a } }", "a → b → a"],
])("%s is an input error", (text, message) => expect(() => imported({ "compose.yaml": text })).toThrow(message));

programTest(["gcc"], "the scenario runs as it is written, and does not pass if the service is broken", async () => {
  const server = (status: number): string =>
    `require("http").createServer((_, r) => r.writeHead(${status}).end()).listen(process.env.PORT);`;
  const cwd = folderWith({
    "web/main.js": server(200),
    "web/Dockerfile": "FROM node\nCOPY . .\nCMD node main.js",
    "compose.yaml": "services: { web: { build: web, ports: ['80:3000'], environment: { PORT: 3000 } } }",
  });
  expect((await splitbrain(["new", "services", "--from", "compose.yaml"], { cwd })).code).toBe(0);
  expect(readFileSync(join(cwd, "services.sim.ts"), "utf8")).toContain("http://web:3000/");
  const run = () => splitbrain(["run", "services.yaml", "--set", "duration=3s", "--no-trace"], { cwd });
  expect(await run()).toMatchObject({ code: 0 });
  writeFileSync(join(cwd, "web/main.js"), server(500));
  expect(await run()).toMatchObject({ code: 1, stdout: expect.stringContaining("returned 500") });
});
