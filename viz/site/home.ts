/** Turns the README into the home page: its first sentence, a card for each route, and a replay that plays. */
import { slug } from "github-slugger";
import { escapeHtml } from "../../sim/explain/html.ts";
import { addressOf } from "../model/navigation/origin.ts";
import { PLAYGROUND } from "./paths.ts";
import { INDEX } from "./sidebar.ts";

const ROUTES = 3;
const INTRODUCTION = /^# (.*)\n\n((?:[^#\n].*\n)+)/;

/** It replaces the README's picture of the replay, which shows the same run. */
export const LIVE_REPLAY = `<iframe class="live-replay" title="Replay of a stale read in Raft" src="./${PLAYGROUND}${addressOf({ type: "bundled", id: "raft/stale-reads", seed: undefined })}&amp;play"></iframe>`;

/** The first sentence of a Markdown text, as HTML without links. */
function firstSentence(markdown: string): string {
  const text = markdown.trim().replace(/\[([^\]]*)\]\([^)]*\)/g, "$1");
  const sentence = text.split(/(?<=\.)\s/)[0] ?? "";
  return escapeHtml(sentence.replace(/\s+/g, " ").replaceAll("`", ""), /[&<]/g);
}

export function homePage(readme: string): string {
  const [introduction, name, tagline = ""] = INTRODUCTION.exec(readme) ?? [];
  if (introduction === undefined) return readme;
  const features = [...readme.matchAll(/^## (.*)\n([^#]*)/gm)].slice(0, ROUTES).map(([, title = "", text = ""]) => ({
    title,
    details: firstSentence(text),
    link: `#${slug(title)}`,
    linkText: "Try it",
  }));
  const actions = [
    { theme: "brand", text: "Manual", link: `/${INDEX.replace("README.md", "")}` },
    // With a target, the browser loads the page itself instead of VitePress's router.
    { theme: "alt", text: "Playground", link: `/${PLAYGROUND}${addressOf({ type: "list" })}`, target: "_self" },
  ];
  const front = { layout: "home", hero: { name, tagline: firstSentence(tagline), actions }, features };
  return `---\n${JSON.stringify(front)}\n---\n${readme.slice(introduction.length)}`;
}
