/**
 * Random sequences of calls, by family. In a template, `{a,b}` is one of the alternatives, `+kind` a new descriptor,
 * `$kind` an earlier one, and `^` the newest. `;` separates steps. A template that is listed twice is twice as likely.
 */
import fc from "fast-check";

/** Steps such as `p0 listen a 1`, which `calls.c` interprets. */
export type Sequence = readonly string[];

const PORT = "{port0,port0,port1}";
const EVENTS = "{POLLIN|POLLOUT|POLLRDHUP|POLLPRI,POLLIN|POLLOUT|POLLRDHUP,0}";
const FILE = "{f,f,g}";
const PATH = "{f,f,g,d,d,d/f,d/e,l,l/f,d/../f,d/,f/,./g,d/.}";
const SIGNAL = "{SIGUSR1,SIGUSR1,SIGUSR2,SIGTERM}";
const PROCESS = "{p0,p1,p1,p2}";

const FORKS = ["fork {p1,p1,p2}"];
const descriptor = (kind: string): string[] => [
  `close $${kind}`,
  `close $${kind}`,
  `{dup +${kind},getfl,unread,select} $${kind}`,
  `fcntl $${kind} F_SETFL {O_NONBLOCK,0}`,
  `poll $${kind} ${EVENTS} 0`,
  `poll $${kind} ${EVENTS} 0`,
  `poll $${kind} POLLIN -1`,
];
const socket = (kind: string): string[] => [
  ...descriptor(kind),
  `{getsockname,getpeername} $${kind}`,
  `getsockopt $${kind} SOL_SOCKET {SO_ERROR,SO_ERROR,SO_ERROR,SO_TYPE,SO_DOMAIN,SO_PROTOCOL,SO_ACCEPTCONN,SO_REUSEADDR}`,
  `shutdown $${kind} {SHUT_RD,SHUT_WR,SHUT_WR,SHUT_RDWR}`,
  `write $${kind} {0,1,10,1000}`,
  `send $${kind} {1,10,1000} {0,MSG_NOSIGNAL,MSG_DONTWAIT}`,
  `read $${kind} {0,4,2000,2000}`,
  `recvmsg $${kind} {4,2000} {0,MSG_DONTWAIT,MSG_DONTWAIT,MSG_PEEK|MSG_DONTWAIT,MSG_WAITALL,MSG_TRUNC|MSG_DONTWAIT}`,
];
const newSocket = (kind: string, type: string): string => `socket +${kind} ${type}{,|SOCK_NONBLOCK}`;
const TCP = newSocket("tcp", "AF_INET SOCK_STREAM");
const UDP = newSocket("udp", "AF_INET SOCK_DGRAM");
const CONNECTION = `${TCP}; connect ^ port0; accept +tcp $listener {0,SOCK_NONBLOCK}`;
const LISTENER = `${newSocket("listener", "AF_INET SOCK_STREAM")}; setsockopt ^ SOL_SOCKET SO_REUSEADDR {0,1}; bind ^ port0; listen ^ 16`;
const UNIX = newSocket("unix", "AF_UNIX {SOCK_STREAM,SOCK_STREAM,SOCK_DGRAM,SOCK_SEQPACKET}");
const UNIX_PAIR = "socketpair +unix +unix {SOCK_STREAM,SOCK_DGRAM,SOCK_SEQPACKET}{,|SOCK_NONBLOCK}";
const NAME = "{s,s,./t,@a}";
const PIPE = "pipe +pipe +pipe {0,O_NONBLOCK}";
const OPEN = `openat +file ${FILE} {O_RDWR|O_CREAT,O_RDWR|O_CREAT,O_RDONLY,O_WRONLY}{,,|O_APPEND,|O_TRUNC,|O_DSYNC} 0644`;
const CREATE = "openat +file f O_RDWR|O_CREAT 0644";
const WATCHED = "{$tcp,$tcp,$listener,$pipe,$unix,$udp,$event}";
const WATCH = "{EPOLLIN,EPOLLOUT,EPOLLIN|EPOLLOUT|EPOLLRDHUP}{,,|EPOLLET,|EPOLLONESHOT}";
const RANGE = "{F_RDLCK,F_WRLCK,F_WRLCK,F_UNLCK} {0,5,10} {0,5,10}";

/** A sequence starts with `start`, and goes on with random `steps`. */
export const FAMILIES = {
  tcp: {
    start: `${LISTENER}; ${CONNECTION}`,
    steps: [
      ...socket("tcp"),
      ...socket("tcp"),
      ...FORKS,
      TCP,
      CONNECTION,
      `${TCP}; connect ^ ${PORT}`,
      `${TCP}; setsockopt ^ SOL_SOCKET SO_REUSEADDR {0,1}; bind ^ ${PORT}`,
      `bind $tcp {port0,port1,ephemeral}`,
      `connect {$tcp,$tcp,$listener} ${PORT}`,
      "listen {$tcp,$listener} {1,16}",
      "accept +tcp {$listener,$listener,$tcp} {0,SOCK_NONBLOCK}",
      `{close $listener,poll $listener ${EVENTS} 0,shutdown $listener SHUT_RDWR,read $listener 4,write $listener 4}`,
      "linger $tcp",
      "setsockopt {$tcp,$listener} {SOL_SOCKET SO_KEEPALIVE,IPPROTO_TCP TCP_KEEPIDLE,IPPROTO_TCP TCP_KEEPCNT} {0,60}",
      "getsockopt $tcp {SOL_SOCKET SO_KEEPALIVE,IPPROTO_TCP TCP_KEEPIDLE,IPPROTO_TCP TCP_KEEPCNT,IPPROTO_TCP TCP_NODELAY}",
    ],
  },
  udp: {
    start: `${UDP}; bind ^ port0; ${UDP}`,
    steps: [
      ...socket("udp"),
      ...FORKS,
      UDP,
      "bind $udp {port0,port1,port1,ephemeral}",
      `connect $udp ${PORT}`,
      "connect $udp {port0,port1,unspecified}",
      `sendto $udp {0,10,1000,65508} ${PORT}`,
      `sendto $udp 10 ${PORT}`,
      "{listen $udp 1,accept +udp $udp 0}",
    ],
  },
  unix: {
    start: `${UNIX_PAIR}; socket +server AF_UNIX SOCK_STREAM{,|SOCK_NONBLOCK}; bind ^ s; listen ^ {1,16}`,
    steps: [
      ...socket("unix"),
      ...FORKS,
      UNIX_PAIR,
      `${UNIX}; {bind,connect} ^ ${NAME}`,
      `${UNIX}; connect ^ s; accept +unix $server 0`,
      `{bind,connect} $unix ${NAME}`,
      `sendto $unix 10 ${NAME}`,
      "{listen $unix 1,accept +unix {$server,$unix} 0,close $server,getsockname $server}",
      "{unlinkat,stat} {s,t} 0",
      "send_descriptor $unix $unix",
    ],
  },
  pipes: {
    start: `${PIPE}; mknodat f S_IFIFO|0644 0`,
    steps: [
      ...descriptor("pipe"),
      ...FORKS,
      ...FORKS,
      PIPE,
      "openat +pipe f {O_RDONLY,O_WRONLY,O_RDWR}{,|O_NONBLOCK} 0",
      "openat +pipe f {O_RDONLY,O_WRONLY}{,|O_NONBLOCK} 0",
      "write $pipe {0,1,10,4096,65536}",
      "write $pipe {1,10,5000}",
      "read $pipe {0,4,4096,100000}",
      "read $pipe 100000",
      "{lseek $pipe 0 SEEK_SET,fsync $pipe,pread $pipe 1 0,fstat $pipe,fcntl $pipe F_GETPIPE_SZ 0,ftruncate $pipe 0}",
    ],
  },
  polling: {
    start: `epoll_create1 +epoll 0; ${LISTENER}; ${CONNECTION}; epoll_ctl $epoll EPOLL_CTL_ADD ^ ${WATCH}`,
    steps: [
      ...FORKS,
      `{${PIPE},${UNIX_PAIR},eventfd2 +event 0 {0,EFD_NONBLOCK,EFD_SEMAPHORE}}; epoll_ctl $epoll EPOLL_CTL_ADD ^ ${WATCH}`,
      `${UDP}; bind ^ port0; epoll_ctl $epoll EPOLL_CTL_ADD ^ ${WATCH}`,
      `${TCP}; epoll_ctl $epoll EPOLL_CTL_ADD ^ ${WATCH}; connect ^ ${PORT}`,
      `epoll_ctl $epoll {EPOLL_CTL_ADD,EPOLL_CTL_ADD,EPOLL_CTL_MOD,EPOLL_CTL_DEL} ${WATCHED} ${WATCH}`,
      "epoll_wait $epoll 0",
      "epoll_wait $epoll 0",
      "epoll_wait $epoll {0,-1}",
      "poll $epoll POLLIN 0",
      "write {$tcp,$tcp,$pipe,$unix} 10",
      "read {$tcp,$tcp,$pipe,$unix,$udp,$event} {8,2000}",
      "{add $event 2,sendto $udp 10 port0,accept +tcp $listener 0}",
      `{close ${WATCHED},shutdown $tcp SHUT_WR}`,
    ],
  },
  files: {
    start: CREATE,
    steps: [
      ...descriptor("file"),
      ...FORKS,
      OPEN,
      OPEN,
      "{write,write,read} $file {0,1,100,5000}",
      "{pwrite,pread} $file {0,10,5000} {0,50,9000,-1}",
      "pread $file 20000 0",
      "lseek $file {0,10,6000,-5} {SEEK_SET,SEEK_CUR,SEEK_END}",
      `{ftruncate $file,truncate ${FILE}} {0,10,6000,-1}`,
      "fallocate $file {0,FALLOC_FL_KEEP_SIZE,FALLOC_FL_KEEP_SIZE|FALLOC_FL_PUNCH_HOLE} {0,50} {0,10,8192}",
      "{fsync $file,fstat $file,store $file {0,1},sendfile $file $file 0 100}",
      "fstat $file",
      `{unlinkat ${FILE} 0,renameat2 f g 0,age ${FILE} 0}`,
    ],
  },
  locks: {
    start: `${CREATE}; fork p1`,
    steps: [
      ...FORKS,
      OPEN,
      "{close,dup +file} $file",
      `lock $file {F_SETLK,F_SETLKW} ${RANGE}`,
      `lock $file {F_SETLK,F_SETLKW} ${RANGE}`,
      `lock $file {F_OFD_SETLK,F_OFD_SETLKW} ${RANGE}`,
      `lock $file {F_GETLK,F_OFD_GETLK} ${RANGE}`,
      "flock $file {LOCK_SH,LOCK_EX,LOCK_UN}{,|LOCK_NB}",
    ],
  },
  paths: {
    start: `mkdirat d 0755; ${CREATE}`,
    steps: [
      `openat +file ${PATH} {O_RDONLY,O_WRONLY,O_RDWR}{,|O_CREAT,|O_CREAT|O_EXCL,|O_TRUNC,|O_NOFOLLOW,|O_DIRECTORY,|O_PATH} {0666,0400}`,
      `mkdirat ${PATH} {0777,0500}`,
      `unlinkat ${PATH} {0,AT_REMOVEDIR}`,
      `renameat2 ${PATH} ${PATH} {0,0,RENAME_NOREPLACE,RENAME_EXCHANGE}`,
      `linkat ${PATH} ${PATH} {0,AT_SYMLINK_FOLLOW}`,
      "symlinkat {f,d,d,l,g,d/f} {l,l,g,d/e}",
      `{stat,stat,age} ${PATH} {0,AT_SYMLINK_NOFOLLOW}`,
      `stat ${PATH} 0`,
      `readlink {l,${PATH}} {0,1,100}`,
      `list {.,${PATH}}`,
      `{fchmodat ${PATH},fchmod $file} {0,0400,0500,0644,0755}`,
      `faccessat ${PATH} {F_OK,R_OK,W_OK,X_OK}`,
      `{fstat $file,same_file $file ${PATH},write $file 10,truncate ${PATH} 3,umask {0,077}}`,
    ],
  },
  processes: {
    // A second signalfd would end the run, as the table of calls says.
    start: `${PIPE}; signalfd +signals ${SIGNAL} SFD_NONBLOCK; fork p1`,
    steps: [
      ...FORKS,
      `kill ${PROCESS} {${SIGNAL},${SIGNAL},${SIGNAL},0}`,
      `kill ${PROCESS} ${SIGNAL}`,
      `{exit {0,3},kill {p1,p2} SIGKILL,prctl PR_SET_PDEATHSIG ${SIGNAL}}`,
      "wait {0,WNOHANG,WNOHANG,WNOHANG|WNOWAIT}",
      `catch {${SIGNAL},SIGCHLD} {0,SA_RESTART,SA_RESETHAND}`,
      `catch ${SIGNAL} {0,SA_RESTART}`,
      `{ignore,default} {${SIGNAL},SIGPIPE}`,
      `sigprocmask {SIG_BLOCK,SIG_BLOCK,SIG_UNBLOCK} {${SIGNAL},SIGCHLD}`,
      `{sigpending,sigtimedwait {${SIGNAL},SIGCHLD}}`,
      "{read_signal $signals,poll $signals POLLIN 0}",
      `{ids,ids,setsid,setpgid ${PROCESS} ${PROCESS}}`,
      "{pause,read $pipe 4,write $pipe 4,close $pipe,poll $pipe POLLIN -1}",
    ],
  },
};

export type Family = keyof typeof FAMILIES;

/** `z` is for a descriptor that was received. */
const LETTERS = "abcdefghijklmnopqrstuvwxy";
const TEMPLATES_PER_SEQUENCE = 20;

class Writer {
  readonly steps: string[] = [];
  readonly #choices: number[];
  readonly #processes = ["p0"];
  /** The kind of each letter. */
  readonly #kinds: string[] = [];

  constructor(choices: number[]) {
    this.#choices = choices;
  }

  pick<T>(items: readonly T[]): T | undefined {
    return items[(this.#choices.pop() ?? 0) % items.length];
  }

  add(template: string): void {
    const process = this.pick(this.#processes);
    let text = template;
    while (text.includes("{")) text = text.replace(/{([^{}]*)}/, (_, list: string) => this.pick(list.split(","))!);
    for (const step of text.split("; ")) {
      const words = step.split(" ").map((word) => this.#resolve(word));
      if (words.includes(undefined)) return;
      if (words[0] === "fork") this.#processes.push(words[1]!);
      this.steps.push([process, ...words].join(" "));
    }
  }

  #resolve(word: string): string | undefined {
    if (word === "^") return LETTERS[this.#kinds.length - 1];
    if (word.startsWith("+")) return LETTERS[this.#kinds.push(word.slice(1)) - 1];
    if (!word.startsWith("$")) return word;
    return this.pick([...LETTERS].filter((_, at) => this.#kinds[at] === word.slice(1)));
  }
}

/** SPLITBRAIN_TEST_SEED decides the sequences. */
export function sequencesOf(family: Family, count: number): Sequence[] {
  const { start, steps } = FAMILIES[family];
  const choices = fc.noBias(fc.array(fc.nat(), { minLength: 300, maxLength: 300 }));
  return fc.sample(choices, count).map((numbers) => {
    const writer = new Writer(numbers);
    writer.add(start);
    for (let added = 0; added < TEMPLATES_PER_SEQUENCE; added++) writer.add(writer.pick(steps)!);
    return writer.steps;
  });
}
