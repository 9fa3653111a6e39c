/** Input errors in the commands that a protocol declares. */
import { faultRecord } from "../../faults/kinds.ts";
import type { AnyProtocol } from "../../protocol.ts";
import { faultItem, faultKinds } from "../format/faults.ts";
import { didYouMean } from "../reading/diagnostics.ts";
import type { ShapeOf } from "../reading/shape.ts";
import type { PartMistake } from "./protocol-parts.ts";

/** A command has a handler, and a name that means nothing else among the faults of a scenario. */
export function wrongCommands({ commands = {}, onCommand = {} }: AnyProtocol): PartMistake[] {
  const { common } = faultItem(undefined) as ShapeOf<"fault">;
  const taken = [
    ...Object.keys(faultKinds).filter((kind) => faultRecord(kind)?.yieldsToCommand !== true),
    ...Object.keys(common),
    "to",
  ];
  const [declared, handled] = [Object.keys(commands), Object.keys(onCommand)];
  return [
    ...declared
      .filter((name) => taken.includes(name))
      .map((name) => ({
        message: `the command name \`${name}\` is reserved: it is already a key in a scenario's \`faults\``,
        hint: "Rename the command. Scenarios list commands together with faults.",
        about: name,
      })),
    ...declared
      .filter((name) => !handled.includes(name))
      .map((name) => ({
        message: `the command \`${name}\` has no handler${didYouMean(name, handled)}`,
        hint: `onCommand: { ${name}(state, request, ctx) { … } }`,
        about: name,
      })),
    ...handled
      .filter((name) => !declared.includes(name))
      .map((name) => ({
        message: `\`onCommand.${name}\` handles a command that is not declared${didYouMean(name, declared)}`,
        hint: `Declare its parameters: commands: { ${name}: { … } }`,
        about: name,
      })),
  ];
}
