/** The JSON Schema of all bundled protocols. It takes seconds to compile, so the test files of a process share it. */
import Ajv from "ajv";
import { protocols } from "../../../protocols/index.ts";
import { scenarioJsonSchema } from "../../../sim/scenario/reading/json-schema.ts";

export const schema = scenarioJsonSchema(Object.values(protocols));

export const isValid = new Ajv({
  allErrors: true,
  strict: true,
  strictRequired: false,
  allowUnionTypes: true,
  allowMatchingProperties: true,
  code: { optimize: false },
}).compile(schema);
