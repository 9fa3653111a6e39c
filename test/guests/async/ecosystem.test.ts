/** The manual's table of packages. The nightly installs them, unless SPLITBRAIN_TEST_PACKAGES names an installation. */
import { execFileSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { isNightly } from "../../cases.ts";
import { folders, simulateProject } from "./support.ts";

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), "utf8");
const groups = (await import(new URL("ecosystem/operations.mjs", import.meta.url).href)) as { [group: string]: object };
const operations = Object.entries(groups).flatMap(([group, table]) =>
  Object.keys(table).map((key) => ({ group, key })),
);
const packageOf = (specifier: string): string => /^(@[^/]+\/)?[^/]+/.exec(specifier)![0];
const folderWith = folders();

test("the page on libraries lists the packages that have an operation", () => {
  const table = /## Packages\n[^]*?\n(\|[^]*?)\n(?:\n|$)/.exec(read("../../libraries/README.md"))![1]!;
  const listed = [...table.matchAll(/`(.+?)`/g)].map(([, name]) => name);
  expect(listed.toSorted()).toEqual(operations.map(({ key }) => packageOf(key.split(" ")[0]!)).toSorted());
});

let installation = process.env["SPLITBRAIN_TEST_PACKAGES"];

describe.runIf(isNightly || installation !== undefined)("installed packages", () => {
  beforeAll(() => {
    if (installation !== undefined) return;
    installation = folderWith({ "package.json": read("ecosystem/versions.json") });
    execFileSync("npm", ["install", "--ignore-scripts", "--legacy-peer-deps", "--no-audit"], { cwd: installation });
  }, 900_000);

  test.each(operations)("$key gives the same result as in real Node.js", { timeout: 180_000 }, ({ group, key }) => {
    const specifiers = key.split(" ");
    const files = {
      "main.mjs": `${specifiers.map((name, at) => `import * as p${at} from "${name}";`).join("\n")}
        import { ${group} } from "./operations.mjs";
        console.log(JSON.stringify(await ${group}["${key}"](${specifiers.map((_, at) => `p${at}`).join(", ")})));
        if (process.env.REAL) process.exit();`,
      "operations.mjs": read("ecosystem/operations.mjs"),
      ".env": "MODE=test",
      "config/default.json": '{ "db": { "host": "db" } }',
    };
    const [real, simulated] = [folderWith(files), folderWith(files)];
    for (const folder of [real, simulated])
      symlinkSync(join(installation!, "node_modules"), join(folder, "node_modules"));
    const options = { cwd: real, env: { REAL: "1" }, encoding: "utf8", timeout: 90_000, stdio: "pipe" } as const;
    const expected = execFileSync(process.execPath, ["main.mjs"], options).trim().split("\n").at(-1);
    expect(expected).not.toMatch(/^(undefined|null|false)?$/);
    expect(simulateProject(simulated, "main.mjs", [".env", "config"]).join("\n")).toContain(expected);
  });

  test("the project's TypeScript compiler emits decorator metadata", { timeout: 180_000 }, () => {
    const root = folderWith({
      "tsconfig.json": '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
      "repository.ts": "export class Repository {}",
      "main.ts": `import "reflect-metadata";
        import { Repository } from "./repository";
        const Injectable: ClassDecorator = () => {};
        @Injectable class Service { constructor(repository: Repository, size: number) {} }
        console.log(Reflect.getMetadata("design:paramtypes", Service).map(({ name }) => name).join());`,
    });
    symlinkSync(join(installation!, "node_modules"), join(root, "node_modules"));
    expect(simulateProject(root, "main.ts")).toEqual(["Repository,Number"]);
  });
});
