/** All bookmarks of a run, in a list that leads to them. */
import { h, s, setText } from "../dom.ts";
import { momentText } from "../../sim/text/times.ts";
import { menu } from "../panels/menu.ts";
import type { View } from "../view.ts";
import type { Bar } from "./bars.ts";

export function bookmarkMenu(view: View): Bar {
  const { find, link, run } = view;
  const count = h("span");
  const list = h("div");
  const flag = s(
    "svg",
    { viewBox: "0 0 16 16", width: 16, height: 16, fill: "currentColor", "aria-hidden": "true", class: "icon" },
    s("path", { d: "M4 2.5h8v11l-4-3-4 3z" }),
  );
  const element = menu(
    { class: "text-button", title: "Bookmarks (b adds one, m goes to the next)" },
    [flag, count],
    [list],
    view.closed,
  );
  element.classList.add("bookmarks");
  const fill = async (): Promise<void> => {
    const { list: bookmarks } = find.bookmarks;
    const set = h(
      "button",
      { type: "button", class: "menu-item", click: () => find.openNote() },
      h("strong", {}, "Bookmark the current event"),
      h("span", {}, "Bookmarks and their notes are saved in this page's URL"),
    );
    const sentences = await link.sentences(bookmarks.map(({ event }) => event));
    list.replaceChildren(
      set,
      ...bookmarks.map(({ event, note }, at) =>
        h(
          "button",
          { type: "button", class: "menu-item", click: () => find.goTo(event) },
          h("strong", {}, note === "" ? sentences[at] : note),
          h("span", {}, `${momentText(run.timeOf(event))}${note === "" ? "" : ` · ${sentences[at]}`}`),
        ),
      ),
    );
  };
  element.addEventListener("toggle", () => void (element.open && fill()));
  return {
    element,
    update() {
      setText(count, find.bookmarks.list.length === 0 ? "" : String(find.bookmarks.list.length));
    },
  };
}
