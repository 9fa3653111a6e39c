/** A set of nodes, of which a leader must reach `size`, counting itself if it is one. Default: a majority. */
export interface Quorum {
  readonly voters: readonly string[];
  readonly size?: number;
}

export const quorumSize = ({ voters, size }: Quorum): number => size ?? Math.floor(voters.length / 2) + 1;

/**
 * The quorums that a leader needs now, all of them. `leader` is what its `inspect` shows, and `nodes` are the initial
 * nodes. Without this function, it needs a majority of those, or with `copes` of the nodes that are present.
 */
export type Quorums<Shown, Options> = (leader: Shown, nodes: readonly string[], options: Options) => readonly Quorum[];
