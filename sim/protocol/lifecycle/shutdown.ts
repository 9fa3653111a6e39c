/** A graceful shutdown. The node runs until it is done, or until the fault's `grace` is over. */
export interface Shutdown<State, C> {
  /** Whether this node handles the signal. Default: every node does. */
  appliesTo?(state: State): boolean;
  /** Checked when the signal arrives, and then after every handler. */
  isDone(state: State): boolean;
  /** Called when the signal arrives, unless the node is done already. */
  begin(state: State, ctx: C): void;
}
