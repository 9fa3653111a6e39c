/** Which node a client asks. */
import type { Choices } from "../host.ts";

export type TargetPolicy = "any" | "leader" | "nearest" | "sticky";

/** A client's policy, and the node that it remembers. */
export class Targets {
  readonly #policy: TargetPolicy;
  /** The nodes that are there now, by number. */
  readonly #present: () => readonly number[];
  /** Of the policy `nearest`: how far each node is. */
  readonly #distances: readonly number[] | undefined;
  /** The node that the policies `leader` and `sticky` ask first; -1 for none. */
  #favourite = -1;
  /** With `retry.rotate`: the nodes that have timed out since the last response, the earliest first. */
  #silent: readonly number[] | undefined;

  constructor(policy: TargetPolicy, present: () => readonly number[], distances?: readonly number[], rotates = false) {
    this.#silent = rotates ? [] : undefined;
    this.#policy = policy;
    this.#present = present;
    this.#distances = distances;
  }

  /** How many nodes there are to be asked. */
  get count(): number {
    return this.#present().length;
  }

  get favourite(): number {
    return this.#favourite;
  }

  /** Whom an operation asks first. One draw, whatever the policy. */
  first(stream: Choices): number {
    const draw = stream.double();
    const present = this.#responsive(this.#present());
    if (this.#distances !== undefined) return oneOf(this.#nearest(present), draw);
    const any = oneOf(present, draw);
    if (this.#policy === "any") return any;
    if (this.#favourite < 0) this.#favourite = any;
    return this.#favourite;
  }

  /** Some node but the last one and, as long as there is one, those without which to do; the last where there is no other. One draw. */
  another(last: number, without: readonly number[], stream: Choices, present = this.#present()): number {
    const at = present.indexOf(last);
    const others = [...present.slice(at + 1), ...present.slice(0, Math.max(0, at))];
    const left = others.filter((node) => !without.includes(node));
    const draw = stream.double();
    if (others.length === 0) return last;
    return oneOf(this.#nearest(this.#responsive(left.length > 0 ? left : others)), draw);
  }

  /** Leaves out the nodes that have timed out. If all have, it keeps the one that did so first. */
  #responsive(nodes: readonly number[]): readonly number[] {
    const silent = this.#silent;
    if (silent === undefined || silent.length === 0) return nodes;
    const left = nodes.filter((node) => !silent.includes(node));
    return left.length > 0 ? left : silent.filter((node) => nodes.includes(node)).slice(0, 1);
  }

  /** Those at the least distance; without the policy `nearest`, all. */
  #nearest(nodes: readonly number[]): readonly number[] {
    const distances = this.#distances;
    if (distances === undefined) return nodes;
    const least = Math.min(...nodes.map((node) => distances[node] as number));
    return nodes.filter((node) => distances[node] === least);
  }

  /** The node has answered, or a redirection names it; -1: it names nobody. */
  remember(node: number): void {
    this.#favourite = node;
  }

  /** The node does not answer. */
  forget(node: number): void {
    if (this.#favourite === node) this.#favourite = -1;
    this.#silent &&= [...this.#silent.filter((other) => other !== node), node];
  }

  /** The node has sent a result, so the cluster works and the others may be back too. */
  onResponse(node: number): void {
    this.remember(node);
    this.#silent &&= [];
  }

  copy(present: () => readonly number[]): Targets {
    const copy = new Targets(this.#policy, present, this.#distances);
    copy.#favourite = this.#favourite;
    copy.#silent = this.#silent;
    return copy;
  }
}

/** The first where there is none: whoever asks it learns that nobody is there. */
function oneOf(nodes: readonly number[], draw: number): number {
  return nodes[Math.floor(draw * nodes.length)] ?? 0;
}
