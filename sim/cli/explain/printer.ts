/** Prints a post-mortem as its parts become known: the rows at once, each change as it is tried, and then the rest. */
import type { Explained } from "../../app/explain/explain.ts";
import type { Answer } from "../../app/explain/postmortem.ts";
import type { TriedChange } from "../../diagnose/remedies/trial.ts";
import { programName } from "../../platform/program.ts";
import type { Args } from "../command.ts";
import { debugCommands, rerunWordsOf } from "../debug/offer.ts";
import type { Terminal } from "../output/terminal.ts";
import { formatAnswer, formatPostMortem, type Format } from "./format.ts";
import { triedText } from "./remedies.ts";
import { heightOf, type Style } from "./text.ts";

/** The default output fits in this many lines, on both streams together. */
const MOST_LINES = 150;
/** However many changes were tried, the sections keep this many. */
const LEAST_LINES_LEFT = 60;

export class PostMortemPrinter {
  readonly #args: Args;
  readonly #terminal: Terminal;
  readonly #format: Format;
  readonly #style: Style;
  #printedAnswer: Answer | undefined;
  #linesLeft = MOST_LINES;

  constructor(args: Args, terminal: Terminal) {
    this.#args = args;
    this.#terminal = terminal;
    this.#format = (args.text("format") ?? "text") as Format;
    this.#style = { paint: terminal.paint, columns: terminal.columns, program: programName() };
  }

  readonly onFound = (finding: string): void => this.#say(`found: ${finding}`);

  readonly onTried = (tried: TriedChange): void => this.#say(triedText(tried));

  /** The other formats are documents, which are printed whole. */
  readonly onAnswer = (answer: Answer): void => {
    const isText = this.#format === "text" && !this.#args.flag("json") && !this.#args.flag("quiet");
    if (!isText || this.#printedAnswer !== undefined) return;

    const text = formatAnswer(answer, this.#style, this.#args.texts("set"));
    this.#terminal.print(`${text}\n`);
    this.#printedAnswer = answer;
    this.#linesLeft -= heightOf(text);
  };

  printRest({ postMortem, debug }: Explained): void {
    const args = this.#args;
    if (args.flag("json")) return this.#terminal.print(JSON.stringify(postMortem, null, 2));
    if (args.flag("quiet")) return this.#terminal.print(postMortem.summary.join(" "));

    const words = rerunWordsOf(args.text("what") as string, args, postMortem.trace);
    const commands = debugCommands(this.#style.program, words, debug).map(([, command]) => command);
    const rest = {
      printedAnswer: this.#printedAnswer,
      mostLines: args.flag("verbose") ? Infinity : Math.max(LEAST_LINES_LEFT, this.#linesLeft),
    };
    this.#terminal.print(formatPostMortem(postMortem, this.#format, this.#style, commands, args.texts("set"), rest));
  }

  #say(line: string): void {
    if (this.#args.flag("quiet")) return;
    this.#terminal.say(line);
    this.#linesLeft -= 1;
  }
}
