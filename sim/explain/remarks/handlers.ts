/** The wording of likely bugs in an architecture's handlers. */
import type { HandlerDoubt } from "../../trace/architecture.ts";

export function handlerDoubtText(_: string, { type, handler, name, meant, rows, place }: HandlerDoubt): string {
  const where = `\`${handler}\`${place === undefined ? "" : ` (${place})`}`;
  switch (type) {
    case "unknownField": {
      const hint = meant === undefined ? "an input has key, value, version and id" : `it resembles \`${meant}\``;
      return `${where} reads \`${name}\` of its input, which is always undefined; ${hint}`;
    }
    case "idleHelper":
      return `${where} calls \`${name}\` without \`yield*\`, so none of that helper's calls is made`;
    case "idleConsumer":
      return `no handler calls ${where}; to consume the changes of \`${meant}\`, name it \`${meant}\``;
    case "fullScan":
      return `${where} got only the first ${rows} rows from its last \`${name}\`; raise \`limit\`, or continue with \`after\``;
    case "shortSleep":
      return `${where} sleeps for ${name} nanoseconds; for milliseconds, write sleep(ms(${name}))`;
  }
}
