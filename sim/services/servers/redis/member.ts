/** A Redis primary or replica. Sentinels or the cluster decide its role, and its agent only asks for it. */
import { readValues } from "../../../wire/redis/values.ts";
import { ms } from "../../../protocol.ts";
import type { RedisSpec } from "../../../scenario/services/servers.ts";
import type { Host } from "../../../guests/programs/host.ts";
import type { Instance } from "../../../guests/contract/kind.ts";
import { MemberProcess, type ServerBehaviour } from "../member.ts";
import { perService, ReplicaSet } from "../replica-set.ts";
import { command } from "./commands.ts";
import { PORT, writeTopology } from "./topology.ts";

const POLL_NS = ms(200);
const NOT_READY = /master_link_status:down|cluster_state:fail|state=(?!online)/;

const replicaSetOf = perService((run, service) => new ReplicaSet(run, service));

export class RedisMember extends MemberProcess {
  readonly #spec: RedisSpec;

  constructor(instance: Instance, host: Host, behaviour: ServerBehaviour) {
    super(instance, host, behaviour, replicaSetOf(instance.run, instance.service));
    this.#spec = instance.service.spec as RedisSpec;
  }

  protected override configure(): void {
    writeTopology(this.instance, this.dataFolder, this.#spec.settings ?? {});
  }

  protected override tick(): number {
    const password = this.#spec.settings?.["requirepass"];
    const awaitsCluster = !this.isReady && this.#spec.cluster !== undefined;
    const commands = [
      ...(password === undefined ? [] : [command("AUTH", String(password))]),
      ...(awaitsCluster ? [command("CLUSTER", "INFO")] : []),
      command("INFO", "replication"),
    ];
    this.ask(PORT, Buffer.concat(commands), (bytes) => {
      const text = bytes.toString("latin1");
      if (readValues(text).values.length < commands.length) return false;
      const role = /^role:(\w+)/m.exec(text)?.[1];
      if (role === undefined) return true;
      this.set.setAcceptsWrites(this.self, role === "master");
      if (!NOT_READY.test(text)) this.set.ready.add(this.self);
      return true;
    });
    return POLL_NS;
  }
}
