/** What every panel works on. */
import type { TraceHeader } from "../sim/trace/event.ts";
import type { Finder } from "./find/finder.ts";
import type { Link } from "./model/link.ts";
import type { Palette } from "./model/layout/palette.ts";
import type { Run } from "./model/run.ts";
import type { Session } from "./model/navigation/session.ts";
import type { Details, Shown, Top } from "./model/wire.ts";

export interface View {
  readonly run: Run;
  readonly session: Session;
  readonly palette: Palette;
  readonly link: Link;
  readonly find: Finder;
  /** What the nodes show at the current event, or a moment ago: the worker answers a little later. */
  readonly shown: Shown | undefined;
  readonly details: Details | undefined;
  /** The first effects of the current event, as far as they are known yet. */
  effects(): readonly number[];
  /** Aborted when the run is closed: whatever listens outside of the panels stops listening then. */
  readonly closed: AbortSignal;
  /** The rows of the state panel that are in view. */
  rows: { top: Top; count: number };
  /** The key whose copies the cluster's picture has; undefined: whichever the worker takes. */
  key?: string | undefined;
  /** The key that the reader chose. Without one, `key` follows the current event. */
  chosenKey?: string | undefined;
  /** Neither Events nor all messages are chosen, so the timeline shows messages only if they are few. */
  readonly isCalm?: boolean;
  showsAllMessages?: boolean;
  /** The types of message that the timeline leaves out. */
  hiddenTypes?: readonly string[];
}

export type StateHeader = Pick<TraceHeader, "protocol" | "nodes" | "clients" | "roles" | "drawn" | "architecture">;

type OfRun = "nodes" | "endpoints" | "overviewTabs" | "nodeOrder" | "hasNewcomers";

export interface StateRun extends Pick<Run, OfRun | "spanAt" | "roleAt" | "leaderAt" | "evidenceAt"> {
  readonly story: { readonly header: StateHeader } & Pick<Run["story"], "fields" | "summary"> &
    Partial<Pick<Run["story"], "result">>;
}

/** The part of a view that the state panel and the node inspector need. A live cluster provides it too. */
export interface StateView extends Pick<View, "shown" | "rows" | "key"> {
  readonly run: StateRun;
  /** The nodes' names above the columns are not buttons. */
  readonly hasPlainHeads?: boolean;
  readonly session: Pick<Session, "event" | "tab" | "setTab" | "selectedNode" | "select" | "onChange">;
}

export interface Panel {
  readonly element: HTMLElement;
  /** Called once a frame in which anything may have changed; compares for itself. */
  update(): void;
  /** The theme has changed, or the panel's size. */
  resize?(): void;
}
