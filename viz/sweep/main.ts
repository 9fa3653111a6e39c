/** The page of a sweep: plots and tables from the data that stand in the page itself. It needs no network and no server. */
import "../style/tokens.css";
import "../style/document.css";
import "./sweep.css";
import type { SweepPage } from "../../sim/campaign/sweep/page-data.ts";
import { h } from "../dom.ts";
import { addressOf, inFragment } from "../model/navigation/origin.ts";
import { themeButton } from "../themeButton.ts";
import { onPointChosen } from "./points.ts";
import { footer, introduction, sections } from "./report.ts";

const page = JSON.parse(document.getElementById("data")!.textContent!) as SweepPage;
const main = h("main", {}, ...sections(page));
const title = h("div", { class: "title" }, h("h1", {}, page.title), themeButton());
onPointChosen(main, page, (run) => {
  location.href = `./${encodeURIComponent(page.replay!.file!)}${inFragment(addressOf(run))}`;
});
document.title = `${page.title} · Splitbrain`;
document.body.replaceChildren(h("header", {}, title, introduction(page)), main, footer(page));
