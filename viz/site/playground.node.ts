/**
 * A Markdown plugin that links the scenarios on a page of the manual to the playground. A bundled scenario's name in
 * inline code becomes a link. A code block with a complete scenario, or with a `splitbrain` command that names one,
 * gets links ("offers") below it.
 */
import { deflateRawSync } from "node:zlib";
import { toLink } from "../../sim/scenario/versions/release.ts";
import type { MarkdownEnv, MarkdownRenderer } from "vitepress";
import { addressOf, type Wanted } from "../model/navigation/origin.ts";
import type { Token } from "./markdown.ts";
import { linkFrom, PLAYGROUND } from "./paths.ts";
import { withNameLine } from "../../sim/text/name-line.ts";

interface Offer {
  /** What the playground opens. `addressOf` turns it into a URL's query or fragment. */
  readonly wanted: Wanted;
  /** As HTML. */
  readonly label: string;
}

/** Flags that change the run, and that a link to the playground cannot express. */
const CHANGING_FLAGS = /--(?:set|mutant|protocol|host|vary)\b/;
/** A scenario's reference to another file, such as `./model` or `protocol.ts`. */
const FILE_NAME = /\.\/|\w\.(?:[cm]?[jt]s|ya?ml|json|csv|sql)\b/;

export function playgroundLinks(md: MarkdownRenderer, scenarios: ReadonlySet<string>): void {
  md.core.ruler.push("playground", (state) => {
    const html = (type: string, content: string): Token => Object.assign(new state.Token(type, "", 0), { content });
    const openingTag = (wanted: Wanted): string => {
      const href = linkFrom((state.env as MarkdownEnv).relativePath, PLAYGROUND + addressOf(wanted));
      return `<a href="${md.utils.escapeHtml(href)}" target="_self" title="Run this scenario in your browser">`;
    };

    const linkNames = (tokens: readonly Token[]): Token[] =>
      tokens.flatMap((token, index) => {
        if (token.type !== "code_inline" || !scenarios.has(token.content)) return [token];
        const isInsideLink = tokens.slice(0, index).findLast(({ tag }) => tag === "a")?.type === "link_open";
        if (isInsideLink) return [token];
        const wanted: Wanted = { type: "bundled", id: token.content, seed: undefined };
        return [html("html_inline", openingTag(wanted)), token, html("html_inline", "</a>")];
      });

    state.tokens = state.tokens.flatMap((token, index, tokens) => {
      // Names in a heading are not linked.
      if (token.children !== null && tokens[index - 1]?.type !== "heading_open") {
        token.children = linkNames(token.children);
      }
      const links = offersOf(token, scenarios).map(({ wanted, label }) => `${openingTag(wanted)}${label}</a>`);
      if (links.length === 0) return [token];
      return [token, html("html_block", `<p class="playground-links">${links.join(" ")}</p>\n`)];
    });
  });
}

/** The distinct offers of a code block. Any other token has none. */
function offersOf({ type, info, content }: Token, scenarios: ReadonlySet<string>): Offer[] {
  if (type !== "fence") return [];
  if (info === "yaml") return scenarioOffer(content);
  if (info !== "sh" && info !== "console") return [];

  const commands = content.replaceAll("\\\n", " ").match(/\bsplitbrain .*/g) ?? [];
  const offers = commands.flatMap((command) => commandOffers(command.replace(/ #.*/, ""), scenarios));
  return offers.filter(({ wanted }, index) => {
    return index === offers.findIndex((other) => addressOf(other.wanted) === addressOf(wanted));
  });
}

/** One for each bundled scenario in the command. If a flag cannot be passed on, the label ends in "without --set". */
function commandOffers(command: string, scenarios: ReadonlySet<string>): Offer[] {
  const seed = /--seed[ =](\d+)(?!\S)/.exec(command)?.[1];
  const isSweep = command.startsWith("splitbrain sweep ");
  const flag = command.startsWith("splitbrain hunt ") ? "the hunt" : CHANGING_FLAGS.exec(command)?.[0];
  const notes = (seed === undefined ? "" : `, seed ${seed}`) + (flag === undefined ? "" : `, without ${flag}`);

  const names = command.split(/\s+/).map((word) => word.replace(/^scenarios\/(.*)\.yaml$/, "$1"));
  return names
    .filter((name) => scenarios.has(name))
    .map((id) => {
      const bundled = { type: "bundled", id, seed: seed === undefined ? undefined : Number(seed) } as const;
      return {
        wanted: isSweep ? { type: "experiment", of: bundled } : bundled,
        label: `${isSweep ? "Sweep" : "Run"} <code>${id}</code> in the playground${notes}`,
      };
    });
}

/** A complete scenario is compressed into the link itself. One that needs other files gets no link. */
export function scenarioOffer(source: string): Offer[] {
  const isComplete = /^protocol: [\w-]+\s*(#|$)/m.test(source);
  if (!isComplete || FILE_NAME.test(source.replace(/(^|\s)#.*/g, ""))) return [];
  const name = /^name: (.*)/m.exec(source)?.[1] ?? "An example from the manual";
  const packed = deflateRawSync(withNameLine(name, toLink(source))).toString("base64url");
  return [{ wanted: { type: "scenario", packed, seed: undefined }, label: "Run this scenario in the playground" }];
}
