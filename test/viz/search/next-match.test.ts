import { expect, test, vi } from "vitest";
import { Finder } from "../../../viz/find/finder.ts";

/** A replay that stands at event 8 of 10, and whose search finds event 3 once `finishSearch` is called. */
function searchingReplay() {
  let finishSearch = (): void => {};
  const found = new Promise((resolve) => (finishSearch = () => resolve({ matches: [3], neighbours: [], share: 1 })));
  const link = { find: ({ ask }: { ask: string }) => (ask === "matches" ? found : new Promise(() => {})) };
  const run = { count: 10, endpoints: [], story: { spans: [], messageTypes: [] } };
  const session = { event: 8, onChange() {} };

  const finder = new Finder(run as any, session as any, link as any);
  const goTo = vi.spyOn(finder, "goTo").mockImplementation(() => {});
  finder.filter.write("kind:drop");
  return { finder, session, goTo, finishSearch };
}

test.each([
  ["waits for the search", 8, [[3]]],
  ["is dropped if the user has moved meanwhile", 9, []],
])("a jump to the next match %s", async (_, event, jumps) => {
  const { finder, session, goTo, finishSearch } = searchingReplay();
  finder.goToMatch(1);
  session.event = event;
  finishSearch();
  await finder.filter.searching;
  expect(goTo.mock.calls).toEqual(jumps);
});
