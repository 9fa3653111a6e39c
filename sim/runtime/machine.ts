import type { Place } from "./actor.ts";
import type { DiskFaults, Host, Machine } from "./host.ts";
import type { Topology } from "./topology.ts";

/** A guest's view of its host, for one boot. */
export class HostMachine implements Machine {
  readonly lostUnsynced: boolean;
  readonly diskWipes: number;
  readonly orchestrator: Machine["orchestrator"];
  readonly #host: Host;
  readonly #topology: Topology;
  readonly #place: Place;

  constructor(host: Host, topology: Topology, place: Place) {
    this.lostUnsynced = host.lostUnsynced === true;
    this.diskWipes = host.diskWipes ?? 0;
    this.orchestrator = host.orchestrator;
    this.#host = host;
    this.#topology = topology;
    this.#place = place;
  }

  get steadyNow(): number {
    return this.#host.steadyNow ?? this.#host.clockNow;
  }

  takeDiskFaults(): DiskFaults | undefined {
    return this.#host.takeDiskFaults?.();
  }

  random(): number {
    return this.#place.choices.double();
  }

  readonly hasNode = (name: string): boolean => {
    const index = this.#topology.find(name);
    return index !== undefined && !this.#topology.isClient(index);
  };
}
