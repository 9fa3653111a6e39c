/*
 * Loaded into a server by LD_PRELOAD. Wherever a process would block, it reports its deadline to the supervisor and
 * waits for its next turn, so one process runs at a time. Clocks, random bytes and process ids are simulated.
 */
#undef _FORTIFY_SOURCE
#include "shared.h"
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define REAL(name) ({ static void *real; if (!real) real = dlsym(RTLD_NEXT, #name); (__typeof__(&name))real; })

/* initdb runs freely, with a stopped clock at 2025-01-01 and fixed random bytes. */
static struct shared unsupervised = { .wall = 1735689600 * SECOND };
static struct shared *shared = &unsupervised;
static struct process *self;
/* Helper threads, such as the one that frees memory in Redis, keep the machine's clock. */
static __thread __attribute__((tls_model("initial-exec"))) int is_main_thread;
static struct sockaddr_un turn_address = { AF_UNIX };
static int turn_fd;
static int64_t alarm_at = NEVER, alarm_interval;
static uint32_t accepted;
static int has_woken_thread;

#define IN_LOCKSTEP (self && is_main_thread)
#define EACH_PROCESS(p) for (struct process *p = shared->processes; p < shared->processes + shared->slots; p++)

static int fail(int code) {
  errno = code;
  return -1;
}

/* Turns */

static int connect_to_supervisor(void) {
  int fd = syscall(SYS_socket, AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0 || syscall(SYS_connect, fd, &turn_address, sizeof turn_address) < 0) _exit(70);
  return fd;
}

static void await_turn(void) {
  char byte;
  if (read(turn_fd, &byte, 1) != 1) _exit(70);
}

__attribute__((constructor)) static void join(void) {
  is_main_thread = 1;
  const char *folder = getenv(LOCKSTEP_VARIABLE);
  if (!folder) return;
  snprintf(turn_address.sun_path, sizeof turn_address.sun_path, "%s/" TURN_SOCKET, folder);
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, SHARED_FD, 0);
  if (shared == MAP_FAILED) _exit(70);
  close(SHARED_FD);
  close(CACHE_FD);
  /* A program that the server starts is not part of the simulation. */
  unsetenv(LOCKSTEP_VARIABLE);
  unsetenv("LD_PRELOAD");
  self = shared->processes;
  turn_fd = connect_to_supervisor();
  await_turn();
}

/* Ends the turn. Signals are held until the next one, so a handler never runs out of turn. True if one ran. */
static int yield(int64_t deadline) {
  sigset_t all, before, pending;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  self->deadline = deadline < alarm_at ? deadline : alarm_at;
  if (write(turn_fd, "", 1) != 1) _exit(70);
  await_turn();
  /* A child's descriptors close before its parent is signalled. */
  siginfo_t ignored;
  EACH_PROCESS(p)
    if (p->state == EXITED && p->parent == self->id) waitid(P_PID, p->real_id, &ignored, WEXITED | WNOWAIT);
  if (alarm_at <= shared->steady) {
    alarm_at = alarm_interval ? shared->steady + alarm_interval : NEVER;
    raise(SIGALRM);
  }
  sigpending(&pending);
  int is_interrupted = 0;
  for (int signal = 1; signal < 32; signal++)
    is_interrupted |= sigismember(&pending, signal) && !sigismember(&before, signal);
  sigprocmask(SIG_SETMASK, &before, NULL);
  return is_interrupted;
}

static int is_other_thread_running(void) {
  int running = 0;
  DIR *threads = opendir("/proc/self/task");
  for (struct dirent *thread; threads && (thread = readdir(threads));) {
    if (thread->d_name[0] == '.') continue;
    char path[300], text[128] = "";
    snprintf(path, sizeof path, "/proc/self/task/%s/stat", thread->d_name);
    int fd = open(path, O_RDONLY);
    if (fd < 0) continue;
    char *name_end = read(fd, text, sizeof text - 1) > 0 ? strrchr(text, ')') : NULL;
    running += name_end && name_end[2] != 'S';
    close(fd);
  }
  if (threads) closedir(threads);
  return running > 1;
}

/* Work that was handed to a helper thread takes no virtual time either. */
static void await_threads(void) {
  while (has_woken_thread && is_other_thread_running()) sched_yield();
  has_woken_thread = 0;
}

int pthread_cond_signal(pthread_cond_t *condition) {
  if (is_main_thread) has_woken_thread = 1;
  return REAL(pthread_cond_signal)(condition);
}

/* Repeats a call that does not block, once per turn, until it has a result or the timeout has passed. */
#define WAIT(timeout, attempt) \
  for (int64_t deadline = (timeout) < 0 ? NEVER : shared->steady + (timeout);;) { \
    await_threads(); \
    int result = (attempt); \
    if (result != 0 || shared->steady >= deadline) return result; \
    if (yield(deadline)) return fail(EINTR); \
  }

static int64_t nanoseconds_of(const struct timeval *time) { return time->tv_sec * SECOND + time->tv_usec * 1000; }

int epoll_wait(int fd, struct epoll_event *events, int count, int ms) {
  if (!IN_LOCKSTEP) return REAL(epoll_wait)(fd, events, count, ms);
  WAIT(ms * 1000000LL, REAL(epoll_wait)(fd, events, count, 0))
}

int poll(struct pollfd *fds, nfds_t count, int ms) {
  if (!IN_LOCKSTEP) return REAL(poll)(fds, count, ms);
  WAIT(ms * 1000000LL, REAL(poll)(fds, count, 0))
}

static int select_now(int count, fd_set *sets[3], const fd_set wanted[3]) {
  for (int i = 0; i < 3; i++)
    if (sets[i]) *sets[i] = wanted[i];
  return REAL(select)(count, sets[0], sets[1], sets[2], &(struct timeval){ 0 });
}

int select(int count, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout) {
  if (!IN_LOCKSTEP) return REAL(select)(count, reads, writes, errors, timeout);
  fd_set *sets[3] = { reads, writes, errors }, wanted[3];
  for (int i = 0; i < 3; i++)
    if (sets[i]) wanted[i] = *sets[i];
  WAIT(timeout ? nanoseconds_of(timeout) : -1, select_now(count, sets, wanted))
}

int nanosleep(const struct timespec *time, struct timespec *left) {
  if (!IN_LOCKSTEP) return REAL(nanosleep)(time, left);
  if (left) *left = (struct timespec){ 0 };
  WAIT(time->tv_sec * SECOND + time->tv_nsec, 0)
}

int usleep(useconds_t us) { return nanosleep(&(struct timespec){ us / 1000000, us % 1000000 * 1000 }, NULL); }

int sem_wait(sem_t *semaphore) {
  if (!IN_LOCKSTEP) return REAL(sem_wait)(semaphore);
  while (sem_trywait(semaphore) < 0) {
    self->wants_semaphore = 1;
    int is_interrupted = yield(NEVER);
    self->wants_semaphore = 0;
    if (is_interrupted) return fail(EINTR);
  }
  return 0;
}

int sem_post(sem_t *semaphore) {
  EACH_PROCESS(p) p->is_runnable |= p->wants_semaphore;
  return REAL(sem_post)(semaphore);
}

/* Processes */

pid_t getpid(void) { return self ? self->id : syscall(SYS_getpid); }
pid_t getppid(void) { return self ? self->parent : syscall(SYS_getppid); }

pid_t fork(void) {
  if (!IN_LOCKSTEP) return REAL(fork)();
  struct process *child = shared->processes;
  while (child->state != FREE)
    if (++child == shared->processes + MAX_PROCESSES) return fail(EAGAIN);
  sigset_t all, before;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);
  pid_t real_id = REAL(fork)();
  if (real_id == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    close(turn_fd);
    turn_fd = connect_to_supervisor();
    await_turn();
    self = child;
    alarm_at = NEVER;
  } else if (real_id > 0) {
    *child = (struct process){ FORKED, ++shared->last_id, real_id, self->id, accepted, 1, .deadline = NEVER };
    if (child == shared->processes + shared->slots) shared->slots++;
  }
  accepted = 0;
  sigprocmask(SIG_SETMASK, &before, NULL);
  return real_id > 0 ? child->id : real_id;
}

/* Only the server's own processes can be signalled. Each is the only member of its group. */
int kill(pid_t id, int signal) {
  if (!self) return REAL(kill)(id, signal);
  EACH_PROCESS(p) {
    if (p->state == FREE || p->id != abs(id)) continue;
    p->is_runnable |= signal != 0 && p != self;
    return REAL(kill)(p->real_id, signal);
  }
  return fail(ESRCH);
}

pid_t waitpid(pid_t id, int *status, int options) {
  if (!IN_LOCKSTEP) return REAL(waitpid)(id, status, options);
  for (;; yield(NEVER)) {
    int has_child = 0;
    EACH_PROCESS(p) {
      if (p->state == FREE || p->parent != self->id || (id > 0 && p->id != id)) continue;
      has_child = 1;
      if (p->state != EXITED) continue;
      p->state = FREE;
      return REAL(waitpid)(p->real_id, status, 0) < 0 ? -1 : p->id;
    }
    if (!has_child) return fail(ECHILD);
    if (options & WNOHANG) return 0;
  }
}

pid_t wait3(int *status, int options, struct rusage *usage) { return waitpid(-1, status, options); }

/* A System V segment would outlive a killed server. PostgreSQL uses its one segment only as a lock on its folder. */
static size_t segment_size;

int shmget(key_t key, size_t size, int flags) {
  segment_size = size;
  return flags & IPC_CREAT ? 1 : fail(ENOENT);
}

void *shmat(int id, const void *address, int flags) {
  return mmap(NULL, segment_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

int shmdt(const void *address) { return 0; }
int shmctl(int id, int command, struct shmid_ds *status) { return command == IPC_RMID ? 0 : fail(EINVAL); }

/* Time */

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (!is_main_thread) return syscall(SYS_clock_gettime, clock, time);
  /* Some code takes a monotonic time of 0 for "never". */
  int64_t now = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? shared->wall : shared->steady + SECOND;
  *time = (struct timespec){ now / SECOND, now % SECOND };
  return 0;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  struct timeval *volatile wanted = time; /* Declared as never null, but it may be. */
  if (wanted) *wanted = (struct timeval){ now.tv_sec, now.tv_nsec / 1000 };
  if (zone) memset(zone, 0, sizeof(struct timezone));
  return 0;
}

time_t time(time_t *result) {
  time_t now = shared->wall / SECOND;
  return result ? (*result = now) : now;
}

int setitimer(__itimer_which_t which, const struct itimerval *restrict timer, struct itimerval *restrict before) {
  if (!IN_LOCKSTEP || which != ITIMER_REAL) return REAL(setitimer)(which, timer, before);
  if (before) *before = (struct itimerval){ 0 };
  alarm_at = nanoseconds_of(&timer->it_value) ? shared->steady + nanoseconds_of(&timer->it_value) : NEVER;
  alarm_interval = nanoseconds_of(&timer->it_interval);
  return 0;
}

int getrusage(__rusage_who_t who, struct rusage *usage) {
  *usage = (struct rusage){ 0 };
  return 0;
}

/* Randomness */

ssize_t getrandom(void *bytes, size_t count, unsigned flags) {
  for (size_t i = 0; i < count; i++) ((unsigned char *)bytes)[i] = next_random(&shared->random);
  return count;
}

int RAND_bytes(unsigned char *bytes, int count) { return getrandom(bytes, count, 0) >= 0; }
int RAND_status(void) { return 1; }
int RAND_poll(void) { return 1; }

/* libuuid, behind uuid-ossp, mixes in the thread's real id and the machine's network address. */
void uuid_generate_random(unsigned char *uuid) {
  getrandom(uuid, 16, 0);
  uuid[6] = (uuid[6] & 0x0f) | 0x40;
  uuid[8] = (uuid[8] & 0x3f) | 0x80;
}

void uuid_generate_time(unsigned char *uuid) {
  uint64_t ticks = shared->wall / 100 + 0x01b21dd213814000; /* Since 1582, as in RFC 9562. */
  static const int shifts[8] = { 24, 16, 8, 0, 40, 32, 56, 48 };
  uuid_generate_random(uuid);
  for (int i = 0; i < 8; i++) uuid[i] = ticks >> shifts[i];
  uuid[6] = (uuid[6] & 0x0f) | 0x10;
}

static FILE *open_stream(FILE *(*real)(const char *, const char *), const char *path, const char *mode) {
  static char bytes[256];
  if (strcmp(path, "/dev/urandom") == 0) return fmemopen(bytes, getrandom(bytes, sizeof bytes, 0), "r");
  /* With the processor's frequency, Redis and Valkey would read its counter instead of the clock. */
  return real(strcmp(path, "/proc/cpuinfo") == 0 ? "/dev/null" : path, mode);
}

FILE *fopen(const char *path, const char *mode) { return open_stream(REAL(fopen), path, mode); }
FILE *fopen64(const char *path, const char *mode) { return open_stream(REAL(fopen64), path, mode); }

/* Files: a simulated crash only kills the processes, so nothing needs to reach the disk. */

int fdatasync(int fd) {
  if (IN_LOCKSTEP) self->has_synced = 1;
  return 0;
}

int fsync(int fd) { return 0; }
int syncfs(int fd) { return 0; }
int sync_file_range(int fd, off64_t offset, off64_t count, unsigned flags) { return 0; }

/* The network: a server accepts connections on its Unix socket, and nothing else. */

int socket(int domain, int type, int protocol) {
  return domain == AF_UNIX ? REAL(socket)(domain, type, protocol) : fail(EACCES);
}

int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t length) { return fail(EACCES); }

int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints, struct addrinfo **found) {
  struct addrinfo numeric = hints ? *hints : (struct addrinfo){ 0 };
  numeric.ai_flags |= AI_NUMERICHOST;
  return REAL(getaddrinfo)(host, port, &numeric, found);
}

int accept(int fd, __SOCKADDR_ARG address, socklen_t *length) {
  accepted = shared->connecting;
  return REAL(accept)(fd, address, length);
}
