/**
 * Validates a protocol at run time, because a user's module may not be type-checked. `checkParts` has two stages:
 *
 * 1. Each field has the right type (protocol-fields.ts), and no field is misspelt (unknown-fields.ts).
 * 2. If all types are right, the fields are checked against each other.
 *
 * "Parts" in the exported names are a protocol's fields. Its field `parts` is something else: the protocols that it
 * embeds.
 */
import type { AnyProtocol } from "../../protocol.ts";
import { closest, didYouMean } from "../reading/diagnostics.ts";
import { wrongClients } from "./client-mistakes.ts";
import { wrongCommands } from "./command-mistakes.ts";
import { wrongDrawn } from "./drawn.ts";
import { nameProblem } from "../values/node-name.ts";
import { wrongInstances } from "./instances.ts";
import { wrongMetrics } from "./metric-mistakes.ts";
import { wrongWork } from "./work-mistakes.ts";
import { operationsOf } from "../workload/operations.ts";
import { wrongContract, removedDeclarations } from "../contract/mistakes.ts";
import { isRecord } from "../../data/is-record.ts";
import { invariantMistake } from "./field-checks.ts";
import { clashesWithBase, prefixedNames, undeclaredEvents } from "./name-clashes.ts";
import { PROTOCOL_FIELDS } from "./protocol-fields.ts";
import { checkUnknownFields } from "./unknown-fields.ts";

export interface PartMistake {
  readonly message: string;
  readonly hint: string;
  /** The name in the source that the error refers to. */
  readonly about?: string | undefined;
}

/** The result of validating a protocol: its errors, and warnings about things that have no effect. */
export interface PartsCheck {
  readonly mistakes: readonly PartMistake[];
  readonly warnings: readonly string[];
}

type Fields = { readonly [name: string]: unknown };

/** The result for each protocol that has been validated. */
const checked = new WeakMap<object, PartsCheck>();

/** Finds everything that makes a value an invalid protocol, or that would be silently ignored. */
export function checkParts(value: unknown): PartsCheck {
  if (!isRecord(value)) return { mistakes: [notAProtocol(value)], warnings: [] };
  const cached = checked.get(value);
  if (cached !== undefined) return cached;

  const typeErrors = [...missingOrInvalidFields(value), ...prefixedNames(value)];
  typeErrors.push(...removedDeclarations(value as unknown as AnyProtocol));
  if (isRecord(value["metrics"])) typeErrors.push(...wrongMetrics(value["metrics"]));
  const unknown = checkUnknownFields(value);
  const inconsistencies = typeErrors.length === 0 ? inconsistenciesOf(value as unknown as AnyProtocol) : [];

  // The error for a missing or renamed field already names its misspelling.
  const alreadyReported = new Set(typeErrors.map(({ about }) => about));
  const misspellings = unknown.mistakes.filter(({ about }) => !alreadyReported.has(about));

  const check = {
    mistakes: [...typeErrors, ...misspellings, ...inconsistencies],
    warnings: unknown.warnings,
  };
  checked.set(value, check);
  return check;
}

function notAProtocol(value: unknown): PartMistake {
  const type = Array.isArray(value) ? "list" : typeof value;
  const description = value === null || value === undefined ? String(value) : `a ${type}`;
  return {
    message: `the module's export is ${description}, not a protocol`,
    hint: "Export one: export default defineProtocol({ name, boot, onMessage, onRequest, … })",
  };
}

/** The second stage. These checks rely on every field's type. */
function inconsistenciesOf(protocol: AnyProtocol): PartMistake[] {
  return [
    ...asyncFunctions(protocol),
    ...clashesWithBase(protocol),
    ...undeclaredEvents(protocol),
    ...wrongCommands(protocol),
    ...wrongHolds(protocol),
    ...wrongEmbeddedParts(protocol),
    ...wrongRoles(protocol),
    ...wrongInstances(protocol),
    ...wrongClients(protocol),
    ...wrongTakes(protocol),
    ...wrongContract(protocol),
    ...wrongWork(protocol),
    ...wrongDrawn(protocol.drawn),
  ];
}

function missingOrInvalidFields(given: Fields): PartMistake[] {
  const unknownNames = Object.keys(given).filter((name) => !Object.hasOwn(PROTOCOL_FIELDS, name));
  const mistakes: PartMistake[] = [];
  for (const [name, { isRequired, check, must, ifUnneeded }] of Object.entries(PROTOCOL_FIELDS)) {
    const value = given[name];
    const hint = `It must be ${must}.`;

    if (value !== undefined && !check(value)) {
      mistakes.push({ message: `the protocol's \`${name}\` is invalid${detailOf(name, value)}`, hint, about: name });
    } else if (value === undefined && isRequired) {
      const misspelling = closest(name, unknownNames);
      const instead = misspelling === undefined ? "" : `; it has \`${misspelling}\``;
      const fix = ifUnneeded === undefined || misspelling !== undefined ? hint : `${hint} ${ifUnneeded}`;
      mistakes.push({ message: `the protocol has no \`${name}\`${instead}`, hint: fix, about: misspelling });
    }
  }
  return mistakes;
}

/** For an invalid list of invariants, what is wrong with the first invalid one. */
function detailOf(field: string, value: unknown): string {
  if (field !== "invariants" || !Array.isArray(value)) return "";
  const problem = value.map(invariantMistake).find(Boolean);
  return problem ? `: ${problem}` : "";
}

/** Rejects async functions and generators, because the runtime does not wait for them. */
function asyncFunctions(protocol: AnyProtocol): PartMistake[] {
  const mistakes: PartMistake[] = [];
  for (const [path, code] of functionsIn(protocol, "")) {
    const problem = PROBLEMS_BY_TAG[Object.prototype.toString.call(code)];
    if (problem === undefined) continue;
    mistakes.push({
      message: `\`${path}\` is ${problem}`,
      hint: "To continue later, use ctx.setTimer with an onTimer handler, or send a message.",
      about: path.split(".").at(-1),
    });
  }
  return mistakes;
}

const PROBLEMS_BY_TAG: { readonly [tag: string]: string } = {
  "[object AsyncFunction]": "async, but handlers must be synchronous",
  "[object AsyncGeneratorFunction]": "async, but handlers must be synchronous",
  "[object GeneratorFunction]": "a generator, but handlers must run to completion when called",
};

/** The functions at any depth, with paths such as `onMessage.Ping`. */
function functionsIn(value: unknown, path: string): [path: string, code: unknown][] {
  if (typeof value === "function") return [[path, value]];
  if (!isRecord(value) && !Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => functionsIn(item, path === "" ? key : `${path}.${key}`));
}

/** `holds` and `isTombstone` have no meaning without `replicated`. */
function wrongHolds({ holds, isTombstone, replicated }: AnyProtocol): PartMistake[] {
  if (replicated || !(holds ?? isTombstone)) return [];
  const about = holds ? "holds" : "isTombstone";
  return [
    {
      message: `the protocol has \`${about}\` but no \`replicated\`, which \`${about}\` requires`,
      hint: "Add replicated: (state) => state.values, returning an object or a SortedMap by key.",
      about,
    },
  ];
}

/** Each embedded part must have a valid name, and be a valid protocol without parts. */
function wrongEmbeddedParts({ parts = {} }: AnyProtocol): PartMistake[] {
  const mistakes: PartMistake[] = [];
  for (const [name, part] of Object.entries(parts)) {
    if (!/^[A-Za-z][A-Za-z0-9_-]*$/.test(name)) {
      mistakes.push({
        message: `\`${name}\` is not a valid part name`,
        hint: "Start with a letter, then use letters, digits, - and _. The name prefixes the part's messages, as in config/Vote.",
        about: name,
      });
    }
    if (part.parts !== undefined) {
      mistakes.push({
        message: `the part \`${name}\` has parts of its own`,
        hint: "Parts cannot be nested. Use a protocol without parts here, such as raft, or run this one in its own scenario.",
        about: name,
      });
    }
    for (const { message, ...rest } of checkParts(part).mistakes) {
      mistakes.push({ ...rest, message: `in the part \`${name}\`: ${message}` });
    }
  }
  return mistakes;
}

/** Each role must have a name that can prefix a node's, and run only parts that exist. */
function wrongRoles({ parts = {}, roles = {} }: AnyProtocol): PartMistake[] {
  const partNames = Object.keys(parts);
  const mistakes: PartMistake[] = [];
  for (const [name, { parts: partsOfRole = [] }] of Object.entries(roles)) {
    if (nameProblem(`${name}-1`, []) !== undefined) {
      mistakes.push({
        message: `\`${name}\` is not a valid role name`,
        hint: "Start with a letter, then use letters, digits, - and _. The name prefixes the role's nodes, as in broker-1.",
        about: name,
      });
    }
    for (const part of partsOfRole.filter((wanted) => !partNames.includes(wanted))) {
      mistakes.push({
        message: `the role \`${name}\` runs \`${part}\`, which is not a part${didYouMean(part, partNames)}`,
        hint: `parts: ${partNames.join(", ") || "none"}`,
        about: part,
      });
    }
  }
  return mistakes;
}

/** Checks that `takes` names only the protocol's operations. */
function wrongTakes(protocol: AnyProtocol): PartMistake[] {
  const served = operationsOf(protocol);
  const named = Object.entries(protocol.takes ?? {}).flat();
  return named
    .filter((f) => !served.includes(f))
    .map((f) => ({
      message: `\`takes\` refers to \`${f}\`, which is not an operation of the protocol${didYouMean(f, served)}`,
      hint: `The protocol supports ${served.join(", ") || "no operations"}.`,
      about: f,
    }));
}
