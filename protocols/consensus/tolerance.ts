/** How many nodes a quorum can do without. A variant's own quorum counts if it is larger than the algorithm's. */
export const nodesBeyond = (nodes: number, quorum: number, ofVariant: number | undefined): number =>
  Math.max(0, nodes - Math.max(quorum, Math.ceil(ofVariant || 0)));
