/**
 * Chooses the moves of a walk that goes on from a schedule. It plays *rounds*: a timer, an operation or a crash, and then
 * the messages that follow. Some nodes are *absent* for several rounds, so that their messages wait.
 */
import { isReadOnly } from "../../../metrics/operations.ts";
import type { Value } from "../../../protocol.ts";
import { programOf } from "../../../runtime/program.ts";
import type { Dice } from "../../../scenario/random/dice.ts";
import { candidatesOf } from "../../../walk/operations.ts";
import { askTimers } from "../../../world/schedule/step.ts";
import { NO_PICKS, type OnwardWalk } from "./onward-walk.ts";

/** Written values count from here, so that they differ from those of the schedule. */
const FIRST_VALUE = 1_001;

export class OnwardPolicy {
  readonly #walk: OnwardWalk;
  readonly #dice: Dice;
  readonly #keys: readonly string[];
  #absent: readonly string[] = [];
  readonly #crashed = new Set<string>();

  constructor(walk: OnwardWalk, dice: Dice) {
    this.#walk = walk;
    this.#dice = dice;
    const written = walk.steps.flatMap((step) => (step.type === "invoke" ? step.key : []));
    this.#keys = [dice.pick(written.length > 0 ? written : ["k1"])];
  }

  play(): void {
    const dice = this.#dice;
    const kinds = [
      { item: () => this.#passTime(), weight: dice.pick([1, 3, 6]) },
      { item: () => this.#invoke(), weight: dice.pick([0.3, 1, 2]) },
      { item: () => this.#crash(), weight: dice.pick([0, 0.5, 1.5]) },
      { item: () => this.#actOnMessage(), weight: dice.pick([0, 1, 4]) },
      { item: () => this.#changeAbsent(), weight: dice.pick([0.1, 0.5, 1.5]) },
    ];

    const deliveryShare = dice.pick([0.5, 0.9, 1, 1]);
    this.#changeAbsent();
    for (let roundsLeft = dice.pick([4, 8, 16, 32]); roundsLeft > 0; roundsLeft -= 1) {
      dice.weigh(kinds)();
      if (dice.chance(deliveryShare)) this.#deliver();
    }
    this.#readEverywhere();
  }

  #changeAbsent(): void {
    const { nodes } = this.#walk.world.config;
    this.#absent = this.#dice.some(nodes, this.#dice.pick([0, 1, 1, 1, nodes.length >> 1]));
  }

  /** Default: among the nodes that are not absent. */
  #deliver(group?: readonly string[]): void {
    const { nodes } = this.#walk.world.config;
    const among = group ?? nodes.filter((node) => !this.#absent.includes(node));
    if (among.length === 0) return;

    const isAll = among.length === nodes.length;
    this.#walk.play({ type: "stabilize", among: isAll ? undefined : among, only: undefined, ...NO_PICKS });
  }

  /** Fires the next few timers, or repeats a request of `ctx.ask`. */
  #passTime(): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const repeats = walk.world.stepper!.askTimers.filter(
      ({ name }) => name === askTimers.retry || walk.setup.allows("retries"),
    );
    if (repeats.length > 0 && dice.chance(0.2)) {
      walk.play({ type: "timer", ...dice.pick(repeats), ...NO_PICKS });
      return;
    }

    for (let timersLeft = dice.pick([1, 1, 2, 4, 8, 24]); timersLeft > 0 && walk.timers.length > 0; timersLeft -= 1) {
      const { node, name, key } = dice.pick(walk.timers.filter(({ dueInNs }) => dueInNs === walk.timers[0]!.dueInNs));
      if (!walk.play({ type: "timer", node, name, key, ...this.#picks() })) return;
      if (timersLeft > 1) this.#deliver();
    }
  }

  /** Mostly crashes a node that has an unsaved change. An absent node may then return, and act on what it still knows. */
  #crash(): void {
    const walk = this.#walk;
    const dice = this.#dice;
    const { world, setup } = walk;
    const up = world.nodes.filter(({ isUp }) => isUp);
    if (up.length === 0 || !setup.mayCrash) return;

    const exposed = up.filter(({ index }) => world.simulated(index).unsavedFields.length > 0);
    const { id: node } = dice.pick(exposed.length > 0 && dice.chance(0.7) ? exposed : up);
    const isMajority = 2 * new Set([...this.#crashed, node]).size >= world.nodes.length;
    if (isMajority && !setup.allows("powerLoss")) return;

    this.#crashed.add(node);
    walk.play({ type: "crash", node, keeps: 0, ...NO_PICKS });
    if (this.#absent.length === 0 || dice.chance(0.4)) return;

    const returning = dice.pick(this.#absent);
    const others = world.config.nodes.filter((other) => other !== node && other !== returning);
    this.#absent = others.filter(() => dice.chance(0.7));
    this.#invoke((f) => !isReadOnly(f), returning);
  }

  /** Delivers, drops or duplicates one message. An ordered link only delivers its oldest. */
  #actOnMessage(): void {
    const { world, setup } = this.#walk;
    const dice = this.#dice;
    const { flights } = world.stepper!;
    if (flights.length === 0) return;

    const chosen = dice.pick(flights);
    const onLink = flights.filter(({ from, to }) => from === chosen.from && to === chosen.to);
    const isInOrder = setup.isOrdered || chosen.from === chosen.to;
    const flight = isInOrder ? onLink[0]! : chosen;
    const nth = onLink.filter(({ name }) => name === flight.name).indexOf(flight) + 1;

    const mayFail = !isInOrder && !world.isClient(flight.from) && !world.isClient(flight.to);
    const type = dice.weigh([
      { item: "deliver", weight: 6 },
      { item: "drop", weight: mayFail && setup.allows("flaky") ? 2 : 0 },
      { item: "duplicate", weight: mayFail && setup.allows("duplicate") ? 1 : 0 },
    ] as const);
    const route = { from: world.nameOf(flight.from), to: world.nameOf(flight.to) };
    this.#walk.play({ type, name: flight.name, ...route, nth, ...this.#picks() });
  }

  /** An idle client invokes an operation of the workload. */
  #invoke(isWanted = (_f: string): boolean => true, wantedNode?: string): void {
    const { world, history, steps } = this.#walk;
    const { topology, protocol } = world;
    const dice = this.#dice;
    const { workload } = world.config;
    const clients = world.clients.slice(0, workload.clients);
    const idle = clients.filter(({ index, requester }) => world.isUp(index) && requester.pending.length === 0);
    // Only the simulator's workload can generate the arguments of these.
    const hasOwnArguments = protocol.model === "bank" || programOf(protocol)?.generator !== undefined;
    if (idle.length === 0 || hasOwnArguments) return;

    const client = dice.pick(idle);
    const earlier = history.events
      .filter((event) => event.type === "ok" && event.client === client.id)
      .map(({ f, key = "", value }) => ({ f, key: String(key), value: value as Value, result: value as Value }));
    const setup = { topology, workload, keys: this.#keys, hasUniqueValues: true };
    const candidates = candidatesOf(setup, clients.indexOf(client), earlier, FIRST_VALUE + steps.length);
    const wanted = candidates.filter(({ f }) => isWanted(f));
    if (wanted.length === 0) return;

    const serving = world.serving.map((node) => world.nameOf(node));
    const node = serving.find((name) => name === wantedNode) ?? dice.pick(serving);
    const to = topology.hasPrograms ? undefined : node;
    this.#walk.play({ type: "invoke", client: client.id, ...dice.pick(wanted), to, ...NO_PICKS });
  }

  /** A stale replica shows in a read, sometimes only before the waiting messages reach it. */
  #readEverywhere(): void {
    const { world, setup } = this.#walk;
    const healsFirst = this.#dice.chance(0.5);
    if (healsFirst) this.#absent = [];

    for (const node of setup.levels.length === 0 ? [] : this.#dice.shuffle(world.serving)) {
      const name = world.nameOf(node);
      this.#invoke(isReadOnly, name);
      this.#deliver(this.#absent.includes(name) ? [name] : undefined);
    }

    this.#absent = [];
    this.#deliver();
  }

  /** Without picks, a handler's random choices are all the first alternative. */
  #picks(): { readonly picks: readonly number[]; readonly syncs: 0 } {
    const pick = this.#dice.chance(0.3) ? this.#dice.whole(0, this.#walk.world.nodes.length - 1) : 0;
    return pick === 0 ? NO_PICKS : { picks: [pick], syncs: 0 };
  }
}
