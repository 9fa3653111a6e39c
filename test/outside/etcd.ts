/** A real etcd cluster on loopback, used through its JSON gateway. It ends with the test. */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { freePort } from "../campaign/redis.ts";
import { emptyFolder } from "../cli/cli.ts";

const encode = (text: string | number): string => Buffer.from(String(text)).toString("base64");

export class Member {
  constructor(
    readonly child: ChildProcess,
    readonly url: string,
  ) {}

  async #post<Reply>(path: string, body: object, timeoutMs = 5_000): Promise<Reply> {
    const signal = AbortSignal.timeout(timeoutMs);
    const response = await fetch(`${this.url}/v3/${path}`, { method: "POST", body: JSON.stringify(body), signal });
    if (!response.ok) throw new Error(await response.text());
    return (await response.json()) as Reply;
  }

  async write(key: string, value: number, timeoutMs?: number): Promise<void> {
    await this.#post("kv/put", { key: encode(key), value: encode(value) }, timeoutMs);
  }

  async read(key: string, serializable: boolean): Promise<number | null> {
    const { kvs } = await this.#post<{ kvs?: { value: string }[] }>("kv/range", { key: encode(key), serializable });
    return kvs?.[0] === undefined ? null : Number(Buffer.from(kvs[0].value, "base64").toString());
  }

  async cas(key: string, from: number, to: number): Promise<boolean> {
    const compare = [{ key: encode(key), target: "VALUE", result: "EQUAL", value: encode(from) }];
    const success = [{ requestPut: { key: encode(key), value: encode(to) } }];
    return (await this.#post<{ succeeded?: boolean }>("kv/txn", { compare, success })).succeeded === true;
  }

  async addVoter(peerUrl: string): Promise<string> {
    return (await this.#post<{ member: { ID: string } }>("cluster/member/add", { peerURLs: [peerUrl] })).member.ID;
  }

  async removeMember(id: string): Promise<void> {
    await this.#post("cluster/member/remove", { ID: id });
  }

  async id(): Promise<string> {
    return (await this.#post<{ header: { member_id: string } }>("maintenance/status", {})).header.member_id;
  }

  async isLeader(): Promise<boolean> {
    type Status = { leader?: string; header: { member_id: string } };
    const status = await this.#post<Status>("maintenance/status", {}, 1_000).catch(() => undefined);
    return status !== undefined && status.leader === status.header.member_id;
  }
}

/** With etcd's default timeouts, and with pre-vote, which is the default from etcd 3.5. */
export async function startCluster(size = 3): Promise<Member[]> {
  const cwd = emptyFolder();
  const ports = new Set<number>();
  while (ports.size < 2 * size) ports.add(await freePort());
  const urls = [...ports].map((port) => `http://127.0.0.1:${port}`);
  const indexes = Array.from({ length: size }, (_, index) => index);
  const cluster = indexes.map((index) => `e${index}=${urls[index + size]}`).join(",");
  return indexes.map((index) => {
    const [client, peer] = [urls[index]!, urls[index + size]!];
    const args = [
      `--name=e${index}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=${cluster}`,
      "--pre-vote=true",
      "--metrics=extensive",
    ];
    const child = spawn("etcd", args, { cwd, stdio: "ignore" });
    onTestFinished(async () => {
      if (child.kill("SIGKILL")) await new Promise((resolve) => child.once("exit", resolve));
    });
    return new Member(child, client);
  });
}

/** Waits until exactly one of the members says that it leads. */
export async function leaderOf(members: readonly Member[]): Promise<Member> {
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await sleep(10)) {
    const leads = await Promise.all(members.map((member) => member.isLeader()));
    const leaders = members.filter((_, index) => leads[index]);
    if (leaders.length === 1) return leaders[0]!;
  }
  throw new Error("etcd elected no leader within a minute");
}
