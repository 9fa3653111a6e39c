/** What a module exports, read from its syntax, so that none of its code runs. */
import { parse, type AnyNode, type Program } from "acorn";
import { restarting } from "../../platform/restart-esbuild.ts";

export interface ModuleOutline {
  /** It has a default export, and that may be a protocol. */
  readonly hasDefault: boolean;
  readonly hasNamed: boolean;
  /** The `name` of each object literal that has a `boot`. */
  readonly protocolNames: readonly unknown[];
}

/** The types of syntax node whose value cannot be a protocol. */
const NO_PROTOCOL = /Function|Class|ArrayExpression|Literal/;

function nameOf(node: AnyNode): unknown {
  if (node.type === "Identifier") return node.name;
  return node.type === "Literal" ? node.value : undefined;
}

function exportsDefault(node: AnyNode): boolean {
  if (node.type === "ExportDefaultDeclaration") return !NO_PROTOCOL.test(node.declaration.type);
  if (node.type === "ExportSpecifier") return nameOf(node.exported) === "default";
  if (node.type !== "AssignmentExpression" || node.left.type !== "MemberExpression") return false;
  const target = `${nameOf(node.left.object)}.${nameOf(node.left.property)}`;
  return ["module.exports", "exports.default"].includes(target) && !NO_PROTOCOL.test(node.right.type);
}

function protocolName(node: AnyNode): unknown[] {
  if (node.type !== "ObjectExpression") return [];
  const fields = new Map(
    node.properties.flatMap((property) => ("key" in property ? [[nameOf(property.key), property.value] as const] : [])),
  );
  const name = fields.get("name");
  return name?.type === "Literal" && fields.has("boot") ? [name.value] : [];
}

function* nodesIn(value: unknown): Generator<AnyNode> {
  if (typeof value !== "object" || value === null) return;
  if ("type" in value) yield value as AnyNode;
  for (const child of Object.values(value)) yield* nodesIn(child);
}

/** Undefined after a syntax error, with which the module could not be loaded either. */
async function parsed(text: string): Promise<Program | undefined> {
  const esbuild = await import("esbuild");
  try {
    const { code } = await restarting(esbuild, () => esbuild.transform(text, { loader: "ts", target: "es2022" }));
    return parse(code, { ecmaVersion: "latest", sourceType: "module" });
  } catch (error) {
    if (error instanceof SyntaxError || "errors" in Object(error)) return undefined;
    throw error;
  }
}

export async function outlineOf(text: string): Promise<ModuleOutline> {
  const nodes = [...nodesIn(await parsed(text))];
  return {
    hasDefault: nodes.some(exportsDefault),
    hasNamed: nodes.some(({ type }) => type === "ExportNamedDeclaration"),
    protocolNames: nodes.flatMap(protocolName),
  };
}
