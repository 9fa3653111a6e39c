// @module-tag programs
// @module-tag extended
/** `new services --from`, against the rules of the Compose specification and the Dockerfile reference. */
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { installation } from "../../../sim/scaffold/ci/installation.node.ts";
import { importCompose } from "../../../sim/services/compose/import/import.node.ts";
import { interpolated } from "../../../sim/services/compose/interpolate.ts";
import { portsOf } from "../../../sim/services/compose/ports.ts";
import { wordsOf } from "../../../sim/services/compose/values.ts";
import { folderWith, type Files } from "./support.ts";
import { programTest } from "../../guests/programs/support.ts";
import { splitbrain } from "../../cli/cli.ts";

function imported(files: Files, path = "compose.yaml", hasImages = false) {
  const file = join(folderWith(files), path);
  const [test, scenario] = importCompose(file, "services", dirname(file), hasImages).files.map(({ text }) => text);
  return { test, text: scenario, scenario: parse(scenario ?? "") as { services: { [name: string]: object } } };
}

test.each([
  ["${SET:-a} ${EMPTY:-b} ${EMPTY-c} ${UNSET-d}", "x b  d"],
  ["${SET:+a} ${EMPTY:+b} ${EMPTY+c}", "a  c"],
  ["$$SET $SET ${UNSET:-${SET}}", "$SET x x"],
])("%s expands to %j", (text, result) => expect(interpolated(text, { SET: "x", EMPTY: "" })).toBe(result));

test.each([
  ["", "appendonly: no"],
  ["--appendonly yes", "appendfsync: everysec"],
  ["--appendonly no", undefined],
  ["--appendonly yes --appendfsync everysec", undefined],
])("for redis-server %s, the importer suggests the stock setting %s", (flags, setting) => {
  const { text = "" } = imported({
    "compose.yaml": `services: { bus: { image: redis, command: redis-server ${flags} } }`,
  });
  expect(/more durable.*?`(.*?)`/.exec(text.replace(/\s*\n\s*#\s*/g, " "))?.[1]).toBe(setting);
});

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
  for (const words of ["mail is left out", "debug is left out", "cap_add", "2\\.sh", "port 5433"])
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

test("MariaDB is mapped, volumes are writable, and everything that is missing is listed", () => {
  const folder = folderWith({
    "web/Dockerfile": "FROM python",
    "web.env": "PASSWORD=a#b\nPLAIN=x",
    "compose.yaml": `
services:
  web:
    build: web
    command: sh -c "no-such-waiter db:3306 && A=1 exec no-such-server 'a; b' 2>&1 | cat"
    env_file: web.env
    volumes: [uploads:/var/lib/uploads]
  db: { image: "mariadb:11", environment: { MYSQL_DATABASE: shop }, command: --max-connections=20 }`,
  });
  const { files, missing } = importCompose(join(folder, "compose.yaml"), "services", folder);
  expect(parse(files[1]?.text ?? "").services).toMatchObject({
    web: { volumes: ["/var/lib/uploads"], env: { PASSWORD: "a#b" } },
    db: { mariadb: { database: "shop", settings: { max_connections: "20" } } },
  });
  expect(missing.filter((note) => note.startsWith("web"))).toEqual([
    "web: `no-such-waiter` is not on the PATH.",
    "web: `no-such-server` is not on the PATH.",
  ]);
});

test("with --images the scenario refers to the project's files, and the test calls only what listens", () => {
  const files = {
    Dockerfile: "FROM python\nEXPOSE 8000\nCMD serve",
    "tests/e2e/test_orders.py": "",
    "tests/unit/test_sums.py": "",
    "mailer/Dockerfile": "FROM python\nCMD python send.py",
    "compose.override.yaml": "services: { db: { image: postgres } }",
    "compose.yaml": `
services:
  web: { build: ., volumes: [media:/media] }
  worker: { build: ., command: "wait-for web:8000 -- work", volumes: [media:/media] }
  mailer: { build: mailer, ports: ["7000:7000"] }
  proxy: { image: traefik, ports: ["80:80"], volumes: [/var/run/docker.sock:/var/run/docker.sock] }
volumes: { media: }`,
  };
  const { scenario, text, test } = imported(files, "compose.yaml", true);
  expect(scenario).toMatchObject({
    compose: { files: ["./compose.yaml", "./compose.override.yaml"], without: ["proxy"], unshared: ["media"] },
  });
  const waits = { after: { db: "healthy" } };
  expect(scenario.services).toEqual({ web: waits, worker: waits, mailer: waits });
  for (const words of ["proxy mounts the Docker socket", "volume `media`", "not call mailer:7000"])
    expect(text).toMatch(new RegExp(`^# .*${words}`, "m"));
  expect(text).toContain("client: pytest tests/e2e");
  expect(text).not.toContain("tests/unit");
  expect(test).toContain('= ["http://web:8000/"];');
  expect(test).toContain('= [["db", 5432]];');
});

test.each([
  ["services: [", "cannot read"],
  ["services: &a { b: *a }", "cannot read"],
  ["web: { image: nginx }", "has no `services`"],
  ["services: { web: { image: nginx }, other: 7 }", "no service of"],
  ["services: { a: { extends: b }, b: { extends: a } }", "a → b → a"],
])("%s is an input error", (text, message) => expect(() => imported({ "compose.yaml": text })).toThrow(message));

programTest("the scenario runs as it is written, and does not pass if the service is broken", async () => {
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

const API = "services: { worker: { build: . }, api: { build: ., ports: ['5005:80'] } }";

test.each<[Files, object]>([
  [{ Dockerfile: "FROM python\nCOPY . /src\nWORKDIR /src", "tests/e2e/test_a.py": "" }, { client: "pytest tests/e2e" }],
  [
    { Dockerfile: 'FROM python\nWORKDIR /src\nENTRYPOINT ["flask"]', "tests/e2e/test_a.py": "" },
    { entrypoint: [], mounts: [{ from: "./tests", to: "/src/tests" }], client: "pytest tests/e2e" },
  ],
  [
    { Dockerfile: "FROM node\nWORKDIR /a\nCOPY . .", "package.json": '{ "scripts": { "test:e2e": "jest" } }' },
    { client: "npm run test:e2e" },
  ],
  [
    { Dockerfile: "FROM scratch", "api/api_integration_test.go": "" },
    { entrypoint: [], mounts: [{ from: "./api", to: "/suite" }], workdir: "/suite", client: ["./suite.test"] },
  ],
])("the project's suite runs in the service that is built from it: %#", (files, keys) => {
  const { scenario } = imported({ "compose.yaml": API, ...files }, "compose.yaml", true);
  expect(scenario).toHaveProperty("test", { service: "api", ...keys });
  expect(scenario).not.toHaveProperty("duration");
});

test("profiles are chosen for the services, and for what the test's own service depends on", () => {
  const compose = `
services:
  api: { image: shop, pid: host, profiles: [local] }
  mail: { image: mail, profiles: [ci] }
  e2e: { image: shop, command: pytest -x, depends_on: [api, mail], profiles: [ci] }`;
  expect(imported({ "compose.yaml": compose }, "compose.yaml", true).scenario).toMatchObject({
    compose: { profiles: ["local", "ci"], without: ["e2e"] },
    test: { service: "e2e", client: ["pytest", "-x"] },
  });
});

test("ports are read in each of Compose's forms", () => {
  const ports = [3000, "[::1]:81:80", "127.0.0.1::82", "90-91:70-71/tcp", "53:53/udp", { target: 1, published: "2" }];
  expect(portsOf({ ports, expose: ["9"] })).toEqual(["3000", "81:80", "82", "90:70", "91:71", "2:1", "9"]);
});

test.each<[Files, string]>([
  [{ "package.json": '{ "packageManager": "pnpm@10.0.0+sha1.a" }' }, "pnpm@10.0.0 && pnpm install && pnpm add"],
  [{ "yarn.lock": "", ".yarnrc.yml": "" }, "corepack yarn install"],
  [{ "bun.lock": "" }, "bun install"],
])("CI uses the project's package manager: %#", (files, command) => {
  expect(installation(folderWith(files)).command).toContain(command);
});

programTest("secrets of .env stay out of the scenario and of git, and still reach the program", async () => {
  const cwd = folderWith({
    ".env": `TOKEN="made-up'token#1"\nPASSWORD=made-up-password\nPORT=3000`,
    "web/main.js": `const isRight = process.env.URL === "db://app:made-up-password@db" && process.argv[2] === "made-up'token#1";
      require("http").createServer((_, r) => r.writeHead(isRight ? 200 : 500).end()).listen(process.env.PORT);`,
    "compose.yaml": `services:
  web:
    build: web
    command: [node, main.js, "\${TOKEN}"]
    ports: ["80:3000"]
    environment: { URL: "db://app:\${PASSWORD}@db", PORT: $PORT }`,
    "cache.yaml": "services: { cache: { image: redis, command: redis-server --requirepass $PASSWORD --save 60 1 } }",
  });
  const read = (name: string) => readFileSync(join(cwd, name), "utf8");

  const web = await splitbrain(["new", "services", "--from", "compose.yaml"], { cwd });
  const cache = await splitbrain(["new", "services", "cache-only", "--from", "cache.yaml"], { cwd });

  expect(web.stdout + cache.stdout + read("services.yaml") + read("cache-only.yaml")).not.toContain("made-up");
  expect(parse(read("services.yaml")).services.web.env).toEqual({ PORT: "3000" });
  expect(parse(read("cache-only.yaml")).services.cache).toEqual({ redis: { settings: { save: "60 1" } } });
  expect(cache.stdout).toContain("`requirepass`");
  expect(read(".gitignore")).toBe("/services.web.env\n");
  const { code, stdout } = await splitbrain(["run", "services.yaml", "--set", "duration=3s"], { cwd });
  expect(code, stdout).toBe(0);
});
