/**
 * Properties draw the same cases in every `npm test`, so that a red one means that a change broke something.
 * `npm run nightly` gives each night's number, and so other cases; `SPLITBRAIN_TEST_SEED=5 npm test` any other.
 */
import { register } from "node:module";
import fc from "fast-check";
import { afterAll, beforeAll } from "vitest";
import { closeWorkersOfPrograms } from "./cli/shared-workers.ts";
import { recordCpuTime } from "./cpu-time.ts";

recordCpuTime();
beforeAll(closeWorkersOfPrograms);
afterAll(closeWorkersOfPrograms);

fc.configureGlobal({ seed: Number(process.env["SPLITBRAIN_TEST_SEED"] ?? 1) });

// No test may depend on a failure that an earlier one saved. Child processes inherit this.
process.env["SPLITBRAIN_LAST_FAILURE"] = "0";

// This file runs before every test file, and the hooks are needed once in a process.
const registered = Symbol.for("splitbrain.test.hooks");
if (!(registered in globalThis)) register("./typescript-hooks.mjs", import.meta.url);
Object.assign(globalThis, { [registered]: true });
