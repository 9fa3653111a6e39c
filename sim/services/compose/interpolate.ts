/** Compose's variables: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:?message}` and `${NAME:+other}`. */
import type { Variables } from "./values.ts";

export type VariableProblem =
  | { readonly kind: "unset"; readonly name: string }
  | { readonly kind: "required"; readonly name: string; readonly reason: string }
  | { readonly kind: "malformed"; readonly text: string };

type Report = (problem: VariableProblem) => void;

const REFERENCE = /\$(?:(\$)|([A-Za-z_]\w*)|\{)/g;
const BRACED = /^([A-Za-z_]\w*)(?:(:?)([-+?])(.*))?$/s;
const MAX_NESTING = 32;

/** A reference that has a problem becomes empty, or stays as it is if it is malformed. */
export function interpolated(text: string, variables: Variables, report: Report = () => {}): string {
  let [result, from] = ["", 0];
  for (const { 0: whole, 1: dollar, 2: bare, index } of text.matchAll(REFERENCE)) {
    if (index < from) continue;
    result += text.slice(from, index);
    from = index + whole.length;
    if (dollar !== undefined || bare !== undefined) {
      result += dollar ?? expand(bare as string, variables, report);
      continue;
    }
    const end = closingBrace(text, from);
    if (end === undefined) {
      report({ kind: "malformed", text: text.slice(index) });
      return result + text.slice(index);
    }
    result += expand(text.slice(from, end), variables, report);
    from = end + 1;
  }
  return result + text.slice(from);
}

function closingBrace(text: string, from: number): number | undefined {
  let depth = 1;
  for (let at = from; at < text.length; at += 1) {
    if (text[at] === "{") depth += 1;
    if (text[at] === "}") depth -= 1;
    if (depth === 0) return at;
    if (depth > MAX_NESTING) return undefined;
  }
  // A default may contain a brace that it does not close.
  const last = text.lastIndexOf("}");
  return last < from ? undefined : last;
}

function expand(reference: string, variables: Variables, report: Report): string {
  const [, name, colon, operator, word = ""] = BRACED.exec(reference) ?? [];
  if (name === undefined) {
    report({ kind: "malformed", text: `\${${reference}}` });
    return `\${${reference}}`;
  }
  const value = Object.hasOwn(variables, name) ? variables[name] : undefined;
  const isSet = value !== undefined && !(colon === ":" && value === "");
  if (operator === "+") return isSet ? interpolated(word, variables, report) : "";
  if (isSet) return value;
  if (operator === "-") return interpolated(word, variables, report);
  report(operator === "?" ? { kind: "required", name, reason: word } : { kind: "unset", name });
  return "";
}
