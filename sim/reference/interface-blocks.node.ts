/** The authoring guide's tables, from the types in `sim/protocol.ts`. Each row is the first sentence of a comment. */
import { readFileSync } from "node:fs";
import { protocolTestTemplate } from "../scaffold/protocol.ts";
import { packagePath } from "../platform/package.node.ts";
import { code, table } from "./markdown.ts";

interface Member {
  readonly name: string;
  /** As an author writes it, without types: `send(to, message)`. */
  readonly usage: string;
  readonly isRequired: boolean;
  readonly summary: string;
}

const MEMBER = /^(?: {2}\/\*\*((?:(?!\*\/)[^])*)\*\/\n)? {2}(?:readonly )?(\w+)(\??)(?:<\w+>)?([(:].*)/gm;

/** `(to: NodeId, after?: { a: b })` becomes `to, after?`. */
function parametersIn(signature: string): string {
  const list = /\((.*?)\)(?::| =>)/.exec(signature.replace(/\{.*?\}/g, ""))?.[1] ?? "";
  return Array.from(list.matchAll(/(\w+\??):/g), ([, name]) => name).join(", ");
}

/** A table of handlers, such as `onMessage`, has the type `…Handlers`. */
function usageOf(name: string, rest: string, source: string): string {
  if (rest.startsWith("(")) return `${name}(${parametersIn(rest)})`;
  const handlers = /^: (\w+Handlers)</.exec(rest)?.[1];
  if (handlers === undefined) return name;
  const [signature = ""] = /\(state: .*?\) =>/.exec(source.slice(source.indexOf(`type ${handlers}<`))) ?? [];
  return `${name}.NAME(${parametersIn(signature)})`;
}

export function membersOf(type: "Ctx" | "Protocol"): Member[] {
  const source = readFileSync(packagePath("sim/protocol.ts"), "utf8").replaceAll("\r\n", "\n");
  const body = new RegExp(`^export interface ${type}<[^]*?> \\{\\n([^]*?)^\\}`, "m").exec(source)?.[1] ?? "";
  return Array.from(body.matchAll(MEMBER), ([, comment = "", name = "", optional, rest = ""]) => ({
    name,
    usage: usageOf(name, rest, source),
    isRequired: optional === "",
    summary: comment
      .replace(/\s*\n\s*\*?\s*/g, " ")
      .trim()
      .replace(/\. [^]*/, "."),
  })).filter(({ summary }) => !summary.startsWith("@deprecated"));
}

function summaryOf({ name, summary }: Member): string {
  if (summary === "") throw new RangeError(`\`${name}\` in sim/protocol.ts needs a comment`);
  return summary;
}

export function contextBlock(): string {
  return table(
    ["Member", "Meaning"],
    membersOf("Ctx").map((member) => [code(`ctx.${member.usage}`), summaryOf(member)]),
  );
}

/** Required fields, handlers and the named fields get a row. The page's sections explain the others. */
export function definitionBlock(named: readonly string[]): string {
  const rows = membersOf("Protocol")
    .filter(({ name, isRequired }) => isRequired || /^on[A-Z]/.test(name) || named.includes(name))
    .map((member) => [code(member.usage), `${member.isRequired ? "Required. " : ""}${summaryOf(member)}`]);
  return table(["Field", "Meaning"], rows);
}

export const propertyTestBlock = (name: string): string =>
  ["```ts", protocolTestTemplate.replaceAll("NAME", name).trimEnd(), "```"].join("\n");
