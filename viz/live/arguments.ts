/** The form fields for an operation's argument, and the argument that their contents give. */
import { formatValue } from "../../sim/explain/value.ts";
import type { Argument } from "../../sim/protocol/client-side.ts";
import type { Action, CallAction } from "./wire.ts";

/** The content of a field with `choices` is the position of the chosen one. */
export interface Field {
  readonly name: string;
  readonly initial?: string;
  readonly placeholder?: string;
  /** Set for an integer. */
  readonly min?: number;
  readonly choices?: readonly string[];
}

const AMOUNT: Field = { name: "amount", min: 1, placeholder: "1" };

export function fieldsOf({ type, name = "value", choices }: Argument): Field[] {
  const texts = choices?.map((choice) => (typeof choice === "string" ? choice : formatValue(choice, 40))) ?? [];
  switch (type) {
    case "value":
      return [choices ? { name, choices: texts, initial: "0" } : { name, placeholder: "auto" }];
    case "amount":
      return [AMOUNT];
    case "exchange":
      return [
        { name: "from", placeholder: "last seen" },
        { name: "to", placeholder: "auto" },
      ];
    case "position":
      return [{ name: "position", min: 0, placeholder: "0" }];
    case "insertion":
      return [
        { name: "element", placeholder: "auto" },
        { name: "position", min: 0, placeholder: "next" },
      ];
    case "transfer":
      return [AMOUNT, { name: "from", choices: texts, initial: "0" }, { name: "to", choices: texts, initial: "1" }];
    default:
      return [];
  }
}

/** An integer of up to 15 digits becomes a number. Any other text, even `007`, stays a string. */
const valueOf = (text: string): string | number => (/^(0|-?[1-9]\d{0,14})$/.test(text) ? Number(text) : text);

/**
 * Turns the contents of the fields from `fieldsOf` into the call's argument, or returns an error message as a string.
 * `earlier` are the session's actions. An empty result leaves the choice of the value to the client.
 */
export function argumentFrom(
  { type, choices }: Argument,
  contents: readonly string[],
  earlier: readonly Action[],
): Pick<CallAction, "value" | "index"> | string {
  const [first = "", second = "", third = ""] = contents.map((text) => text.trim());
  const calls = earlier.filter((action) => action.type === "call");
  const typedNumbers = calls.flatMap(({ value }) => value).filter((value) => typeof value === "number");
  // The client's own next number may be one that the user has typed. So once the user has typed a number, an empty
  // field gets an explicit, unused one.
  const unused = Math.max(calls.length, ...typedNumbers) + 1;
  const valueOrDefault = (text: string) => {
    if (text !== "") return { value: valueOf(text) };
    return typedNumbers.length > 0 ? { value: unused } : {};
  };

  switch (type) {
    case "value":
      return choices ? { value: choices[Number(first)] } : valueOrDefault(first);
    case "amount":
      return first === "" ? {} : { value: Number(first) };
    case "exchange":
      return first === ""
        ? valueOrDefault(second)
        : { value: [valueOf(first), valueOrDefault(second).value ?? unused] };
    case "position":
      return { index: Number(first) };
    case "insertion":
      return { ...valueOrDefault(first), ...(second !== "" && { index: Number(second) }) };
    case "transfer":
      if (second === third) return "Choose two different accounts.";
      return { value: { from: choices?.[Number(second)], to: choices?.[Number(third)], amount: Number(first || 1) } };
    default:
      return {};
  }
}
