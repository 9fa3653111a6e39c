/* The calls that a step can make. Each says what the program observed. */
#include "interpreter.h"
#include <dirent.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>

/* A letter's descriptor, or 0. */
static int slots[SLOTS];
static char buffer[1 << 17];
/* The arguments of the running step. */
static long a[MAX_ARGUMENTS];
static struct sockaddr_storage address;
static socklen_t address_length;

/* The time that `age` gives to a file. */
#define LONG_AGO 1000000000

static bool report(long result) {
  if (result < 0) say("%s", strerrorname_np(errno));
  else say("%ld", result);
  return result >= 0;
}

static void keep(long slot, long fd) {
  if (!report(fd < 0 ? fd : 0)) return;
  if (slots[slot] != 0) close(slots[slot]);
  slots[slot] = (int)fd;
}

static void keep_pair(int result, const int fds[2]) {
  keep(a[0], result < 0 ? result : fds[0]);
  if (result == 0) keep(a[1], fds[1]);
}

/* Each write has other bytes, so that a read shows which ones it got. */
static char *data(long size) {
  static unsigned next;
  for (long at = 0; at < size; at++) buffer[at] = (char)('a' + next++ % 26);
  return buffer;
}

static void say_data(long size) {
  unsigned hash = 0;
  for (long at = 0; at < size; at++) hash = 31 * hash + (unsigned char)buffer[at];
  if (size > 0) say("#%x", hash);
}

static void report_read(long result) {
  if (report(result)) say_data(result);
}

static int option(int fd, int name) {
  int value = -1;
  getsockopt(fd, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
  return value;
}

/* Linux would bind such a socket to every address of the machine, to listen or to send a datagram. */
static bool lacks_address(int fd) {
  struct sockaddr_in local = {0};
  getsockname(fd, (void *)&local, &(socklen_t){sizeof local});
  return local.sin_family == AF_INET && (local.sin_port == 0 || local.sin_addr.s_addr == 0);
}

static int sender(long fd) {
  struct sockaddr_storage local;
  if (option(fd, SO_TYPE) == SOCK_DGRAM && lacks_address(fd)) bind(fd, (void *)&local, address_of("ephemeral", &local));
  return (int)fd;
}

/* With Nagle's algorithm, the arrival of data would depend on a timer. */
static void do_socket(void) {
  int fd = socket(a[1], a[2], 0);
  if (a[1] == AF_INET && (a[2] & 0xf) == SOCK_STREAM) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  keep(a[0], fd);
}

static void do_socketpair(void) {
  int fds[2];
  keep_pair(socketpair(AF_UNIX, a[2], 0, fds), fds);
}

static void do_listen(void) {
  if (lacks_address(a[0])) say("skipped");
  else report(listen(a[0], a[1]));
}

static void do_accept(void) {
  int fd = accept4(a[1], (void *)&address, &address_length, a[2]);
  keep(a[0], fd);
  if (fd >= 0) say_address(&address, address_length);
}

static void report_address(int result) {
  if (report(result)) say_address(&address, address_length);
}

static void do_getsockopt(void) {
  int value = -1;
  if (!report(getsockopt(a[0], a[1], a[2], &value, &(socklen_t){sizeof value}))) return;
  if (a[1] == SOL_SOCKET && a[2] == SO_ERROR && value > 0) say("%s", strerrorname_np(value));
  else say("%d", value);
}

static void do_recvmsg(void) {
  _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
  struct msghdr message = {&address, address_length, &(struct iovec){buffer, a[1]}, 1, control, sizeof control};
  memset(buffer, 0, a[1]);
  long result = recvmsg(a[0], &message, a[2]);
  if (!report(result)) return;
  say_data(result < a[1] ? result : a[1]);
  say_address(&address, message.msg_namelen);
  say_flags("MSG_", message.msg_flags);
  if (message.msg_controllen == 0) return;
  say("descriptor z");
  keep('z' - 'a', *(int *)CMSG_DATA(CMSG_FIRSTHDR(&message)));
}

static void do_send_descriptor(void) {
  struct {
    struct cmsghdr header;
    int fd;
  } rights = {{CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}, a[1]};
  report(sendmsg(sender(a[0]), &(struct msghdr){NULL, 0, &(struct iovec){data(1), 1}, 1, &rights, sizeof rights}, 0));
}

static void do_pipe(void) {
  int fds[2];
  keep_pair(pipe2(fds, a[2]), fds);
}

static void do_close(void) {
  int fd = a[0];
  for (int at = 0; at < SLOTS; at++)
    if (slots[at] == fd) slots[at] = 0;
  report(close(fd));
}

static void do_unread(void) {
  int count = -1;
  if (report(ioctl(a[0], FIONREAD, &count))) say("%d", count);
}

static void do_getfl(void) {
  int flags = fcntl(a[0], F_GETFL);
  if (report(flags < 0 ? flags : 0)) say_flags("O_", flags);
}

static void do_poll(void) {
  struct pollfd entry = {a[0], a[1]};
  if (report(poll(&entry, 1, a[2]))) say_flags("POLL", entry.revents);
}

static void do_select(void) {
  fd_set sets[3] = {0};
  for (int at = 0; at < 3; at++) FD_SET(a[0], &sets[at]);
  if (!report(select(a[0] + 1, &sets[0], &sets[1], &sets[2], &(struct timeval){0}))) return;
  for (int at = 0; at < 3; at++)
    if (FD_ISSET(a[0], &sets[at])) say("%s", (char *[]){"readable", "writable", "exceptional"}[at]);
}

static void do_epoll_ctl(void) {
  unsigned slot = 0;
  while (slots[slot] != a[2]) slot++;
  report(epoll_ctl(a[0], a[1], a[2], &(struct epoll_event){a[3], {.u32 = slot}}));
}

/* A blocked call returns with whichever event comes first, so only the return counts. */
static void do_epoll_wait(void) {
  struct epoll_event events[SLOTS];
  int count = epoll_wait(a[0], events, SLOTS, a[1]);
  if (!report(a[1] != 0 && count > 0 ? 1 : count) || a[1] != 0) return;
  for (unsigned slot = 0; slot < SLOTS; slot++) {
    for (int at = 0; at < count; at++) {
      if (events[at].data.u32 != slot) continue;
      say("%c:", 'a' + slot);
      say_flags("EPOLL", events[at].events);
    }
  }
}

/* A folder's size and number of links depend on the file system. */
static void report_status(int result, const struct stat *status) {
  if (!report(result)) return;
  say("mode %o", status->st_mode);
  if (!S_ISDIR(status->st_mode)) say("size %ld links %ld", (long)status->st_size, (long)status->st_nlink);
  if (status->st_uid != getuid() || status->st_gid != getgid()) say("foreign");
  if (status->st_mtime == LONG_AGO) say("old");
}

static void do_stat(void) {
  struct stat status;
  report_status(fstatat(AT_FDCWD, (char *)a[0], &status, a[1]), &status);
}

static void do_fstat(void) {
  struct stat status;
  report_status(fstat(a[0], &status), &status);
}

static void do_same_file(void) {
  struct stat first, second;
  if (report(fstat(a[0], &first) | stat((char *)a[1], &second)))
    say(first.st_ino == second.st_ino && first.st_dev == second.st_dev ? "same" : "different");
}

static void do_list(void) {
  struct dirent **entries;
  int count = scandir((char *)a[0], &entries, NULL, alphasort);
  report(count);
  for (int at = 0; at < count; at++) say("%s:%d", entries[at]->d_name, entries[at]->d_type);
}

static void do_lock(void) {
  struct flock lock = {.l_type = a[2], .l_start = a[3], .l_len = a[4]};
  if (!report(fcntl(a[0], a[1], &lock)) || (a[1] != F_GETLK && a[1] != F_OFD_GETLK)) return;
  say("type %d from %ld length %ld", lock.l_type, (long)lock.l_start, (long)lock.l_len);
  say_process(lock.l_pid);
}

/* Reads the file's first byte through a mapping, and overwrites it. */
static void do_store(void) {
  struct stat status;
  char *bytes = mmap(NULL, 1, PROT_READ | PROT_WRITE, a[1] ? MAP_SHARED : MAP_PRIVATE, a[0], 0);
  if (!report(bytes == MAP_FAILED ? -1 : 0)) return;
  if (fstat(a[0], &status) == 0 && status.st_size > 0) {
    say("%d", bytes[0]);
    bytes[0] = *data(1);
  }
  munmap(bytes, 1);
}

static void do_fork(void) {
  struct worker *child = (struct worker *)a[0];
  if (child->id != 0) say("skipped");
  else report(start_worker(child) < 0 ? -1 : 0);
}

static void do_exit(void) {
  say("exits");
  self->progress = RETURNED;
  _exit(a[0]);
}

static void do_kill(void) {
  struct worker *target = (struct worker *)a[0];
  if (target->id == 0 || target->is_reaped || (target != self && target->parent != self->id)) say("skipped");
  else report(kill(target->id, a[1]));
}

static void do_wait(void) {
  siginfo_t info = {0};
  if (!report(waitid(P_ALL, 0, &info, WEXITED | a[0])) || info.si_pid == 0) return;
  say_process(info.si_pid);
  say("code %d status %d", info.si_code, info.si_status);
  for (int at = 0; at < PROCESSES; at++)
    if (stage->workers[at].id == info.si_pid && !(a[0] & WNOWAIT)) stage->workers[at].is_reaped = true;
}

static void do_ids(void) {
  say_process(getppid());
  say_process(getpgid(0) == 0 ? 1 : getpgid(0));
  say_process(getsid(0) == 0 ? 1 : getsid(0));
}

static void do_setpgid(void) {
  const struct worker *member = (struct worker *)a[0], *leader = (struct worker *)a[1];
  if (member->id == 0 || leader->id == 0 || member->is_reaped || leader->is_reaped) say("skipped");
  else report(setpgid(member->id, leader->id));
}

static sigset_t *set_of(long signal) {
  static sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return &set;
}

static void do_sigpending(void) {
  sigset_t set;
  report(sigpending(&set));
  for (int signal = 1; signal < 32; signal++)
    if (sigismember(&set, signal)) say("SIG%s", sigabbrev_np(signal));
}

static void do_sigtimedwait(void) {
  siginfo_t info;
  if (!report(sigtimedwait(set_of(a[0]), &info, &(struct timespec){0}))) return;
  say("code %d", info.si_code);
  say_process(info.si_pid);
}

static void do_read_signal(void) {
  struct signalfd_siginfo info;
  if (!report(read(a[0], &info, sizeof info))) return;
  say("signal %d code %d", info.ssi_signo, info.ssi_code);
  say_process(info.ssi_pid);
}

static void do_bind(void) { report(bind(a[0], (void *)&address, address_length)); }
static void do_connect(void) { report(connect(a[0], (void *)&address, address_length)); }
static void do_getsockname(void) { report_address(getsockname(a[0], (void *)&address, &address_length)); }
static void do_getpeername(void) { report_address(getpeername(a[0], (void *)&address, &address_length)); }
static void do_setsockopt(void) { report(setsockopt(a[0], a[1], a[2], &(int){a[3]}, sizeof(int))); }
static void do_linger(void) { report(setsockopt(a[0], SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, 8)); }
static void do_send(void) { report(send(sender(a[0]), data(a[1]), a[1], a[2])); }
static void do_sendto(void) { report(sendto(sender(a[0]), data(a[1]), a[1], 0, (void *)&address, address_length)); }
static void do_read(void) { report_read(read(a[0], buffer, a[1])); }
static void do_pread(void) { report_read(pread(a[0], buffer, a[1], a[2])); }
static void do_write(void) { report(write(sender(a[0]), data(a[1]), a[1])); }
static void do_pwrite(void) { report(pwrite(a[0], data(a[1]), a[1], a[2])); }
static void do_add(void) { report(write(a[0], &a[1], sizeof a[1])); }
static void do_readlink(void) { report_read(readlink((char *)a[0], buffer, a[1])); }
static void do_age(void) { report(utimensat(AT_FDCWD, (char *)a[0], (struct timespec[]){{1}, {LONG_AGO}}, a[1])); }
static void do_setsid(void) { report(setsid() < 0 ? -1 : 0); }
static void do_ignore(void) { report(signal(a[0], SIG_IGN) == SIG_ERR ? -1 : 0); }
static void do_default(void) { report(signal(a[0], SIG_DFL) == SIG_ERR ? -1 : 0); }
static void do_catch(void) { report(catch_signal(a[0], a[1])); }
static void do_sigprocmask(void) { report(sigprocmask(a[0], set_of(a[1]), NULL)); }
static void do_signalfd(void) { keep(a[0], signalfd(-1, set_of(a[1]), a[2])); }
static void do_pause(void) { report(pause()); }

/*
 * The kinds of arguments: `n` a letter for a new descriptor, `f` a descriptor, `i` a number or constants, `s` a path,
 * `a` an address, `p` a process. A `.` is AT_FDCWD, and has no word. A row without a function is a plain system call.
 */
static const struct {
  const char *name, *arguments;
  void (*run)(void);
  long number;
} CALLS[] = {
#define CALL(name, arguments) {#name, arguments, do_##name}
#define PLAIN(name, arguments) {#name, arguments, NULL, SYS_##name}
  CALL(socket, "nii"), CALL(socketpair, "nni"), CALL(bind, "fa"), CALL(listen, "fi"), CALL(connect, "fa"),
  CALL(accept, "nfi"), CALL(getsockname, "f"), CALL(getpeername, "f"), CALL(setsockopt, "fiii"), CALL(linger, "f"),
  CALL(getsockopt, "fii"), CALL(send, "fii"), CALL(sendto, "fia"), CALL(recvmsg, "fii"), CALL(send_descriptor, "ff"),
  PLAIN(shutdown, "fi"),

  CALL(pipe, "nni"), CALL(close, "f"), CALL(read, "fi"), CALL(write, "fi"), CALL(unread, "f"), CALL(getfl, "f"),
  CALL(add, "fi"), PLAIN(dup, "nf"), PLAIN(fcntl, "fii"), PLAIN(eventfd2, "nii"), PLAIN(epoll_create1, "ni"),
  CALL(poll, "fii"), CALL(select, "f"), CALL(epoll_ctl, "fifi"), CALL(epoll_wait, "fi"),

  PLAIN(openat, "n.sii"), CALL(pread, "fii"), CALL(pwrite, "fii"), PLAIN(lseek, "fii"), PLAIN(ftruncate, "fi"),
  PLAIN(truncate, "si"), PLAIN(fallocate, "fiii"), PLAIN(fsync, "f"), PLAIN(sendfile, "ffii"), CALL(store, "fi"),
  PLAIN(flock, "fi"), CALL(lock, "fiiii"),

  CALL(stat, "si"), CALL(fstat, "f"), CALL(same_file, "fs"), CALL(list, "s"), CALL(readlink, "si"), CALL(age, "si"),
  PLAIN(mkdirat, ".si"), PLAIN(mknodat, ".sii"), PLAIN(unlinkat, ".si"), PLAIN(renameat2, ".s.si"),
  PLAIN(linkat, ".s.si"), PLAIN(symlinkat, "s.s"), PLAIN(fchmodat, ".si"), PLAIN(fchmod, "fi"),
  PLAIN(faccessat, ".si"), PLAIN(umask, "i"),

  CALL(fork, "p"), CALL(exit, "i"), CALL(kill, "pi"), CALL(wait, "i"), CALL(ids, ""), CALL(setpgid, "pp"),
  CALL(setsid, ""), CALL(catch, "ii"), CALL(ignore, "i"), CALL(default, "i"), CALL(sigprocmask, "ii"),
  CALL(sigpending, ""), CALL(sigtimedwait, "i"), CALL(signalfd, "nii"), CALL(read_signal, "f"), CALL(pause, ""),
  PLAIN(prctl, "ii"),
};

/* False if a word is missing, or names a descriptor that this process does not have. */
static bool read_arguments(const char *kinds, char *words) {
  memset(a, 0, sizeof a);
  memset(&address, 0, sizeof address);
  address_length = sizeof address;
  for (int at = 0; kinds[at] != '\0'; at++) {
    char *word = kinds[at] == '.' ? "" : strsep(&words, " ");
    if (word == NULL) return false;
    unsigned slot = (unsigned)(word[0] - 'a') % SLOTS;
    switch (kinds[at]) {
    case '.': a[at] = AT_FDCWD; break;
    case 'n': a[at] = slot; break;
    case 'f': a[at] = slots[slot]; break;
    case 's': a[at] = (long)word; break;
    case 'a': address_length = address_of(word, &address); break;
    case 'p': a[at] = (long)&stage->workers[atoi(word + 1) % PROCESSES]; break;
    default: a[at] = value_of(word);
    }
    if (kinds[at] == 'f' && a[at] == 0) return false;
  }
  return true;
}

void run_step(char *step) {
  const char *name = strsep(&step, " ");
  int at = 0;
  while (at < COUNT(CALLS) && strcmp(CALLS[at].name, name) != 0) at++;
  if (at == COUNT(CALLS)) say("unknown word %s", name);
  else if (!read_arguments(CALLS[at].arguments, step)) say("skipped");
  else if (CALLS[at].run != NULL) CALLS[at].run();
  else if (CALLS[at].arguments[0] == 'n') keep(a[0], syscall(CALLS[at].number, a[1], a[2], a[3], a[4], a[5]));
  else report(syscall(CALLS[at].number, a[0], a[1], a[2], a[3], a[4], a[5]));
}
