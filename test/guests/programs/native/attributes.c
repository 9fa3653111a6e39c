/* Limits, priorities, CPU time and queued signals. */
#include "check.h"
#include <sched.h>
#include <sys/resource.h>
#include <sys/time.h>

#define IS_UNPRIVILEGED (geteuid() != 0)

static void check_limits(void) {
  struct rlimit limit;
  CHECK(setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, 100}) == 0);
  FAILS(setrlimit(RLIMIT_NOFILE, &(struct rlimit){101, 100}), EINVAL);
  if (IS_UNPRIVILEGED) FAILS(setrlimit(RLIMIT_NOFILE, &(struct rlimit){64, 101}), EPERM);
  FAILS(getrlimit(99, &limit), EINVAL);
  CHECK(system("[ $(ulimit -n) = 64 ] && [ $(ulimit -Hn) = 100 ]") == 0);
  int last = 0, ends[2];
  for (int fd; (fd = dup(0)) >= 0;) last = fd;
  CHECK(last == 63 && errno == EMFILE && close(63) == 0);
  FAILS(pipe(ends), EMFILE);
  FAILS(dup2(0, 64), EBADF);

  int file = open("limited", O_WRONLY | O_CREAT, 0600);
  signal(SIGXFSZ, SIG_IGN);
  CHECK(file == 63 && setrlimit(RLIMIT_FSIZE, &(struct rlimit){10, 10}) == 0 && write(file, "more than ten", 13) == 10);
  FAILS(write(file, "x", 1), EFBIG);
  FAILS(ftruncate(file, 11), EFBIG);
  pid_t child = fork();
  if (child == 0) _exit(signal(SIGXFSZ, SIG_DFL) == SIG_ERR || write(file, "x", 1) < 0);
  CHECK(status_of(child) == -SIGXFSZ);

  CHECK(setrlimit(RLIMIT_NPROC, &(struct rlimit){1, 1}) == 0);
  if (IS_UNPRIVILEGED) FAILS(fork(), EAGAIN);
}

static void check_scheduling(void) {
  CHECK(setpriority(PRIO_PROCESS, 0, 99) == 0 && system("[ $(nice) = 19 ]") == 0);
  if (IS_UNPRIVILEGED) FAILS(setpriority(PRIO_PROCESS, 0, 18), EACCES);
  CHECK(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) == 0 && sched_getscheduler(0) == SCHED_BATCH);
  FAILS(sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){1}), EINVAL);
  CHECK(sched_get_priority_min(SCHED_FIFO) == 1 && sched_get_priority_max(SCHED_RR) == 99);
  cpu_set_t none;
  CPU_ZERO(&none);
  FAILS(sched_setaffinity(0, sizeof none, &none), EINVAL);
}

static long cpu_ms(clockid_t clock) {
  struct timespec used;
  CHECK(clock_gettime(clock, &used) == 0);
  return used.tv_sec * 1000 + used.tv_nsec / 1000000;
}

static volatile int ticks;

static void on_tick(int signal) { ticks += signal == SIGVTALRM; }

static void check_cpu_time(void) {
  long start = cpu_ms(CLOCK_THREAD_CPUTIME_ID);
  CHECK(usleep(100000) == 0 && cpu_ms(CLOCK_THREAD_CPUTIME_ID) - start < 50);
  signal(SIGVTALRM, on_tick);
  CHECK(setitimer(ITIMER_VIRTUAL, &(struct itimerval){.it_value.tv_usec = 20000}, NULL) == 0);
  while (ticks == 0) now_ms();
  CHECK(cpu_ms(CLOCK_PROCESS_CPUTIME_ID) >= 10);
  pid_t child = fork();
  while (child == 0)
    if (cpu_ms(CLOCK_PROCESS_CPUTIME_ID) >= 5) _exit(0);
  struct rusage usage;
  CHECK(wait4(child, NULL, 0, &usage) == child && usage.ru_utime.tv_usec + usage.ru_stime.tv_usec >= 4000);
  FAILS(clock_gettime(99, &(struct timespec){0}), EINVAL);
  FAILS(setitimer(-1, &(struct itimerval){0}, NULL), EINVAL);
}

static void check_queues(void) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGRTMIN);
  sigaddset(&set, SIGUSR1);
  sigprocmask(SIG_BLOCK, &set, NULL);
  for (int value = 1; value <= 3; value++) {
    CHECK(sigqueue(getpid(), SIGRTMIN, (union sigval){value}) == 0);
    CHECK(sigqueue(getpid(), SIGUSR1, (union sigval){value}) == 0);
  }
  siginfo_t info;
  CHECK(sigwaitinfo(&set, &info) == SIGUSR1 && info.si_int == 1);
  for (int value = 1; value <= 3; value++)
    CHECK(sigwaitinfo(&set, &info) == SIGRTMIN && info.si_int == value && info.si_code == SI_QUEUE);
  CHECK(raise(SIGUSR1) == 0 && signal(SIGUSR1, SIG_IGN) == SIG_DFL);
  FAILS(sigtimedwait(&set, NULL, &(struct timespec){0}), EAGAIN);

  timer_t timer;
  CHECK(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGRTMIN}, &timer) == 0);
  CHECK(timer_settime(timer, 0, &(struct itimerspec){{0, 10000000}, {0, 10000000}}, NULL) == 0);
  CHECK(usleep(55000) == 0 && sigwaitinfo(&set, &info) == SIGRTMIN);
  CHECK(info.si_overrun >= 4 && (!IS_SIMULATED || info.si_overrun == 4) && timer_getoverrun(timer) == info.si_overrun);
}

int main(void) {
  check_cpu_time();
  check_queues();
  check_scheduling();
  check_limits();
  return passed();
}
