/** The only module that interprets sentences: those that users wrote, and those that earlier versions stored. */

/** Where an error was thrown, `(my-protocol.ts:12)`. A shrunk scenario's module has another name. */
const PLACE = / \([^()\s]+:\d+\)$/;

/** An invariant's or an exception's message without names and numbers, and without how many of them there are. */
export function templateOf(message: string): string {
  return message
    .replace(PLACE, "")
    .replace(/\b[A-Za-z-]*\d[\w.-]*\b/g, "#")
    .replace(/#(,? (and )?#)+/g, "#");
}

/** The template's first clause. Later ones give details, which change while a scenario shrinks. */
export function gistOf(message: string): string {
  const [clause = ""] = templateOf(message).split(/[,;:(]|\.(?: |$)/);
  return clause.trim().toLowerCase();
}
