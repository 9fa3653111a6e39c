/** The files that describe a program's machine. The real ones differ between machines, and some at every read. */
import { LINKS_ROOT } from "./path-links.ts";

/** Docker's address for its own DNS server. */
export const DNS_ADDRESS = "127.0.0.11";
export const HOME = "/home/app";

/** `native/preload`, as programs see it. */
export const PRELOADED = "/proc/splitbrain.so";

const lines = (...texts: string[]): string => `${texts.join("\n")}\n`;
const memory = (fields: { readonly [name: string]: number }): string[] =>
  Object.entries(fields).map(([name, kilobytes]) => `${`${name}:`.padEnd(16)}${String(kilobytes).padStart(8)} kB`);

const COUNTERS = "packets errs drop fifo";

/** These are the same for every instance. Paths are relative to the root. `native/shim/proc/proc.c` adds to /proc. */
export const commonFiles: { readonly [path: string]: string } = {
  "etc/resolv.conf": lines(`nameserver ${DNS_ADDRESS}`, "options ndots:0"),
  "etc/nsswitch.conf": lines(
    "passwd: files",
    "group: files",
    "hosts: files dns",
    "protocols: files",
    "services: files",
  ),
  "etc/passwd": lines(
    "root:x:0:0:root:/root:/bin/sh",
    `app:x:1000:1000::${HOME}:/bin/sh`,
    "nobody:x:65534:65534::/nonexistent:/usr/sbin/nologin",
  ),
  "etc/group": lines("root:x:0:", "app:x:1000:", "nogroup:x:65534:"),
  "etc/ld.so.preload": lines(PRELOADED),
  "etc/timezone": lines("Etc/UTC"),
  "etc/machine-id": lines("5b11b7a1".repeat(4)),
  "proc/cpuinfo": lines(
    "processor\t: 0",
    "model name\t: Simulated CPU",
    "cpu MHz\t\t: 1000.000",
    "physical id\t: 0",
    "core id\t\t: 0",
    "cpu cores\t: 1",
    "flags\t\t: fpu sse sse2",
    "",
  ),
  "proc/meminfo": lines(
    ...memory({
      MemTotal: 4 << 20,
      MemFree: 2 << 20,
      MemAvailable: 3 << 20,
      Buffers: 0,
      Cached: 1 << 20,
      Active: 1 << 20,
      Inactive: 1 << 20,
      SwapTotal: 0,
      SwapFree: 0,
      Shmem: 0,
    }),
  ),
  "proc/version": lines("Linux version 5.15.0"),
  "proc/filesystems": lines("nodev\tsysfs", "nodev\ttmpfs", "nodev\tproc", "\text4"),
  "proc/diskstats": lines(`   8       0 sda${" 0".repeat(17)}`),
  "proc/swaps": lines("Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority"),
  "proc/vmstat": lines("pgpgin 0", "pgpgout 0", "pswpin 0", "pswpout 0"),
  "proc/net/dev": lines(
    "Inter-|   Receive                                                |  Transmit",
    ` face |bytes    ${COUNTERS} frame compressed multicast|bytes    ${COUNTERS} colls carrier compressed`,
    ...["    lo:", "  eth0:"].map((name) => name + " 0".repeat(16)),
  ),
  // Opening these for writing opens the channel for assertions.
  "proc/splitbrain/assertions": "",
  "proc/splitbrain/sdk.jsonl": "",
  "proc/sys/kernel/random/boot_id": lines("5b11b7a1-5b11-47a1-8b11-b7a15b11b7a1"),
  "proc/sys/kernel/osrelease": lines("5.15.0"),
  "proc/sys/kernel/ostype": lines("Linux"),
  "proc/sys/kernel/pid_max": lines("4194304"),
  "proc/sys/net/ipv4/ip_local_port_range": lines("32768\t60999"),
  "proc/sys/net/core/somaxconn": lines("4096"),
  "proc/sys/vm/overcommit_memory": lines("1"),
  "sys/devices/system/cpu/online": lines("0"),
  "sys/devices/system/cpu/possible": lines("0"),
  "sys/devices/system/cpu/present": lines("0"),
  "sys/devices/system/cpu/cpu0/tsc_freq_khz": lines("1000000"),
};

/** The folder with the /sys of an image, which adds a cgroup v2 without limits. */
export const CONTAINER_SYS = "container/sys";

const cgroup = {
  "cgroup.controllers": "cpuset cpu memory pids",
  "cpu.max": "max 100000",
  "cpu.stat": "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0",
  "cpu.weight": "100",
  "cpuset.cpus.effective": "0",
  "memory.current": String(1 << 30),
  "memory.high": "max",
  "memory.max": "max",
  "memory.swap.max": "max",
  "pids.max": "max",
};

export const containerFiles: { readonly [path: string]: string } = Object.fromEntries([
  ...Object.entries(commonFiles).flatMap(([path, text]) =>
    path.startsWith("sys/") ? [[path.replace("sys", CONTAINER_SYS), text]] : [],
  ),
  ...Object.entries(cgroup).map(([name, text]) => [`${CONTAINER_SYS}/fs/cgroup/${name}`, lines(text)]),
]);

export const instanceFiles = (name: string, address: string): { readonly [path: string]: string } => ({
  "etc/hostname": lines(name),
  "etc/hosts": lines("127.0.0.1 localhost", `${address} ${name}`),
});

/** The real machine's versions of these are hidden. Without /etc/localtime, the time zone is UTC. */
export const replacedPaths = [
  "/proc",
  "/sys",
  "/etc/localtime",
  LINKS_ROOT,
  ...Object.keys({ ...commonFiles, ...instanceFiles("", "") }).flatMap((path) =>
    path.startsWith("etc/") ? `/${path}` : [],
  ),
];
