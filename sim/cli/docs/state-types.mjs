/**
 * Reads the types that `protocols/types.ts` exports, such as `RaftShown` and `RaftRules`, with the compiler.
 *
 * A type is printed as an invariant needs it: aliases are resolved, `readonly` is dropped, and a named record such as
 * `Entry` is listed once, after the fields. The results are committed, so the build needs no type checker.
 */
import { join } from "node:path";
import { API, SignatureKind, SymbolFlags, TypeFlags } from "typescript/unstable/sync";

/** Our own collections, which the manual explains. */
const COLLECTIONS = ["Log", "SortedMap"];

/** The compiler loses the comment of a renamed field, such as `config/term`, and a pattern has none. */
function fallbackSummary(name) {
  const [part, field] = name.split("/");
  if (field !== undefined) return `The \`${field}\` of the part \`${part}\`, on the nodes that run it.`;
  return name.includes("NAME") ? "One field for each name of this form." : "";
}

const commentOf = (type, checker) =>
  (type.getAliasSymbol() ?? type.getSymbol())?.getDocumentationComment(checker) ?? "";

/** Prints the fields of one state type, and collects the named records that they mention. */
class StatePrinter {
  /** @type {Map<number, { name: string, fields: object[] }>} */
  #recordsById = new Map();
  /** The ids of the unions that are being printed. */
  #openUnions = new Set();
  #checker;

  constructor(checker) {
    this.#checker = checker;
  }

  /** A union has a state for each role. A field that some of them lack is optional. */
  print(type) {
    const variants = type.isUnionType() ? type.getTypes() : [type];
    const declarations = variants.flatMap((variant) => this.#fieldsOf(variant));

    const fields = [...new Set(declarations.map(({ name }) => name))].map((name) => {
      const namesakes = declarations.filter((field) => field.name === name);
      const isOptional = namesakes.length < variants.length || namesakes.some(({ optional }) => optional);
      const text = [...new Set(namesakes.map((field) => field.type))].join(" | ");
      const summary = namesakes.find((field) => field.summary !== "")?.summary ?? fallbackSummary(name);
      return { name, type: text, summary, ...(isOptional && { optional: true }) };
    });
    return { fields, records: [...this.#recordsById.values()] };
  }

  /** Each member of a union of messages, by its `type`, and the records that they mention. */
  printMessages(union) {
    const messages = (union.isUnionType() ? union.getTypes() : [union]).flatMap((message) => {
      const fields = this.#fieldsOf(message);
      const name = fields.find((field) => field.name === "type")?.type.replaceAll('"', "");
      const summary = commentOf(message, this.#checker).replace(/\s+/g, " ");
      return name === undefined ? [] : { name, summary, fields: fields.filter((field) => field.name !== "type") };
    });
    return { messages, records: [...this.#recordsById.values()] };
  }

  #fieldsOf(type) {
    const checker = this.#checker;
    // A property whose key is a symbol only brands a type, and its name has an id that changes between runs.
    const properties = checker.getPropertiesOfType(type).filter(({ name }) => !name.startsWith("__@"));
    const named = properties.map((property) => {
      const isOptional = (property.flags & SymbolFlags.Optional) !== 0;
      return {
        name: property.name,
        type: this.#textOf(checker.getTypeOfSymbol(property), isOptional),
        summary: property.getDocumentationComment(checker).replace(/\s+/g, " "),
        ...(isOptional && { optional: true }),
      };
    });

    const patterned = checker.getIndexInfosOfType(type).map(({ keyType, valueType }) => {
      const pattern = checker.typeToString(keyType).replaceAll("`", "");
      const name = pattern.replaceAll("${number}", "N").replaceAll("${string}", "NAME");
      return { name, type: this.#textOf(valueType, true), summary: "", optional: true };
    });
    return [...named, ...patterned];
  }

  /** The `?` of an optional field stands for its `undefined`. */
  #textOf(type, isOptional = false) {
    if (type.isUnionType()) return this.#unionText(type, isOptional);
    const isObject = type.isObjectType() || type.isIntersectionType();
    return isObject ? this.#objectText(type) : this.#checker.typeToString(type);
  }

  /** `Value`, which is any JSON value, refers to itself, so it keeps its name. */
  #unionText(union, isOptional) {
    if (this.#openUnions.has(union.id)) return "Value";

    const isShown = ({ flags }) => !isOptional || (flags & TypeFlags.Undefined) === 0;
    this.#openUnions.add(union.id);
    const texts = union
      .getTypes()
      .filter(isShown)
      .map((member) => this.#textOf(member));
    this.#openUnions.delete(union.id);

    const isValue = texts.includes("Value[]") && texts.includes("Record<string, Value>");
    if (isValue) return texts.includes("undefined") ? "Value | undefined" : "Value";

    const isAbsence = (text) => text === "null" || text === "undefined";
    const ordered = [...texts.filter((text) => !isAbsence(text)), ...texts.filter(isAbsence)];
    return [...new Set(ordered)].join(" | ").replace("false | true", "boolean");
  }

  #objectText(type) {
    const checker = this.#checker;
    const argumentTexts = () => checker.getTypeArguments(type).map((argument) => this.#textOf(argument));
    const name = type.getAliasSymbol()?.name ?? type.getSymbol()?.name;

    if (checker.isArrayType(type)) {
      const [item] = argumentTexts();
      return item.includes(" | ") ? `(${item})[]` : `${item}[]`;
    }
    if (checker.isArrayLikeType(type)) return `[${argumentTexts().join(", ")}]`;

    const className = type.getSymbol()?.name;
    if (COLLECTIONS.includes(className)) return `${className}<${argumentTexts().join(", ")}>`;

    const [index] = checker.getIndexInfosOfType(type);
    if (index !== undefined && checker.getPropertiesOfType(type).length === 0) {
      return `Record<${this.#textOf(index.keyType)}, ${this.#textOf(index.valueType)}>`;
    }

    const isAnonymous = name === undefined || name === "__type" || type.getAliasTypeArguments().length > 0;
    if (!isAnonymous) return this.#recordName(type, name);
    const members = this.#fieldsOf(type).map((field) => `${field.name}${field.optional ? "?" : ""}: ${field.type}`);
    return `{ ${members.join("; ")} }`;
  }

  /** A protocol and its part may each have an `Entry`. The second becomes `Entry2`. */
  #recordName(type, declaredName) {
    const known = this.#recordsById.get(type.id);
    if (known !== undefined) return known.name;

    const taken = [...this.#recordsById.values()].map(({ name }) => name);
    let name = declaredName;
    for (let number = 2; taken.includes(name); number += 1) name = `${declaredName}${number}`;

    // It is registered before its fields are printed, because they may refer to it.
    const record = { name, fields: /** @type {object[]} */ ([]) };
    this.#recordsById.set(type.id, record);
    const outerUnions = this.#openUnions;
    this.#openUnions = new Set();
    record.fields = this.#fieldsOf(type);
    this.#openUnions = outerUnions;
    return name;
  }
}

/** By rule: its parameters, and the comment that an editor shows for it. */
function rulesOf(checker, type) {
  const rules = checker.getPropertiesOfType(type).map((property) => {
    const ruleType = checker.getNonNullableType(checker.getTypeOfSymbol(property));
    const [signature] = checker.getSignaturesOfType(ruleType, SignatureKind.Call);
    const parameters = (signature?.getParameters() ?? []).map(({ name }) => (/^__\d/.test(name) ? "{…}" : name));

    const documented = [property, ruleType.getSymbol()];
    const comment = documented.map((symbol) => symbol?.getDocumentationComment(checker)).find(Boolean) ?? "";
    return [property.name, `(${parameters.join(", ")}) ${comment.replace(/\s+/g, " ")}`.trim()];
  });
  return Object.fromEntries(rules);
}

/** A union's members have no comments, so the comment of the type `Timer` lists them, as in "- `election`: …". */
function timersOf(checker, union) {
  const lines = commentOf(union, checker).split(/^\s*- /m);
  const names = (union.isUnionType() ? union.getTypes() : [union]).map((timer) => checker.typeToString(timer));
  return names.flatMap((quoted) => {
    if (!quoted.startsWith('"')) return [];
    const name = JSON.parse(quoted);
    const start = `\`${name}\`:`;
    const line = lines.find((text) => text.startsWith(start)) ?? "";
    return { name, summary: line.slice(start.length).replace(/\s+/g, " ").trim() };
  });
}

/** By the name of each protocol in `BundledTypes`: the state, the messages and the timers that its handlers get. */
function handlerTypesOf(checker, bundledTypes) {
  return checker.getPropertiesOfType(bundledTypes).map((protocol) => {
    const members = checker.getPropertiesOfType(checker.getTypeOfSymbol(protocol));
    const typeOf = (member) => checker.getTypeOfSymbol(members.find(({ name }) => name === member));
    return {
      name: protocol.name,
      state: new StatePrinter(checker).print(typeOf("state")),
      ...new StatePrinter(checker).printMessages(typeOf("message")),
      timers: timersOf(checker, typeOf("timer")),
    };
  });
}

function readTypes(root) {
  const api = new API({ cwd: root });
  try {
    const config = join(root, ".tsconfig.types.json");
    const { checker, program } = /** @type {any} */ (api.updateSnapshot({ openProjects: [config] }).getProject(config));
    const module = checker.getSymbolAtLocation(program.getSourceFile(join(root, "protocols/types.ts")));
    const exported = checker.getExportsOfModule(module).map((symbol) => {
      const declared = (symbol.flags & SymbolFlags.Alias) === 0 ? symbol : checker.getAliasedSymbol(symbol);
      return { name: symbol.name, type: checker.getDeclaredTypeOfSymbol(declared) };
    });

    const endingIn = (suffix) => exported.filter(({ name }) => name.endsWith(suffix));
    return {
      states: endingIn("Shown").map(({ name, type }) => ({ name, ...new StatePrinter(checker).print(type) })),
      handlerTypes: handlerTypesOf(checker, endingIn("BundledTypes")[0].type),
      ruleTypes: endingIn("Rules").map(({ name, type }) => ({ name, rules: rulesOf(checker, type) })),
    };
  } finally {
    api.close();
  }
}

/** The fields of a state's named records, and of those that are written inline, as in `{ id: number }[]`. */
function nestedFieldNames({ fields, records }) {
  const ofRecords = records.flatMap((record) => record.fields ?? []);
  const inline = [...fields, ...records, ...ofRecords].flatMap(({ type }) => type?.match(/\w+(?=\??:)/g) ?? []);
  return [...new Set([...ofRecords.map(({ name }) => name), ...inline])].sort();
}

/** JSON with one line for each type. */
function fileText(types, valueOf) {
  const lines = types.map((type) => `  "${type.name}": ${JSON.stringify(valueOf(type))}`);
  return `{\n${lines.sort().join(",\n")}\n}\n`;
}

/**
 * The generated files, by their paths in the package. A run needs only the names, so the library is bundled without
 * the rest.
 *
 * @param {string} root
 * @returns {Record<string, string>}
 */
export function stateTypeFiles(root) {
  const { states, handlerTypes, ruleTypes } = readTypes(root);
  return {
    "sim/reference/state-types.json": fileText(states, ({ fields, records }) => ({ fields, records })),
    "sim/scenario/protocol/state-fields.json": fileText(states, ({ fields }) => fields.map(({ name }) => name)),
    "sim/scenario/protocol/nested-fields.json": fileText(states, nestedFieldNames),
    "sim/reference/handler-types.json": fileText(handlerTypes, ({ name: _, ...types }) => types),
    "sim/reference/rule-summaries.json": fileText(ruleTypes, ({ rules }) => rules),
  };
}
