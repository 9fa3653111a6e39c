#include "check.h"
#include <setjmp.h>
#include <stdint.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

static volatile int count, sender;
static int ends[2];
static sigjmp_buf recovery;

static void on_signal(int signal, siginfo_t *info, void *context) {
  (void)context;
  count++, sender = info->si_pid;
  if (signal == SIGSEGV) siglongjmp(recovery, 1);
  if (signal == SIGALRM && write(ends[1], "x", 1) != 1) _exit(9);
}

static void handle(int signal, int flags) {
  CHECK(sigaction(signal, &(struct sigaction){.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | flags}, NULL) == 0);
}

static void alarm_in(int ms) { setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = ms * 1000}, NULL); }

int main(void) {
  char byte;
  CHECK(pipe(ends) == 0);
  handle(SIGALRM, SA_RESTART);
  long start = now_ms();
  alarm_in(30);
  CHECK(read(ends[0], &byte, 1) == 1 && count == 1);
  TOOK(start, 30);
  handle(SIGALRM, 0);
  alarm_in(30);
  struct timespec left;
  FAILS(nanosleep(&(struct timespec){100, 0}, &left), EINTR);
  CHECK(left.tv_sec > 0 && left.tv_sec < 100);

  sigset_t set, none, pending;
  sigemptyset(&none), sigemptyset(&set), sigaddset(&set, SIGUSR1);
  handle(SIGUSR1, 0);
  sigprocmask(SIG_BLOCK, &set, NULL);
  pid_t child = fork();
  if (child == 0) _exit(kill(getppid(), SIGUSR1));
  CHECK(status_of(child) == 0 && count == 2);
  CHECK(sigpending(&pending) == 0 && sigismember(&pending, SIGUSR1));
  FAILS(sigsuspend(&none), EINTR);
  CHECK(count == 3 && sender == child);
  raise(SIGUSR1);
  CHECK(count == 3 && sigwaitinfo(&set, NULL) == SIGUSR1);
  FAILS(sigtimedwait(&set, NULL, &(struct timespec){0, 1000000}), EAGAIN);

  struct pollfd source = {signalfd(-1, &set, 0), POLLIN, 0};
  struct signalfd_siginfo taken;
  CHECK(poll(&source, 1, 0) == 0);
  if ((child = fork()) == 0) usleep(10000), _exit(kill(getppid(), SIGUSR1));
  CHECK(poll(&source, 1, -1) == 1 && read(source.fd, &taken, sizeof taken) == sizeof taken);
  CHECK(taken.ssi_signo == SIGUSR1 && (int)taken.ssi_pid == child && poll(&source, 1, 0) == 0);
  CHECK(status_of(child) == 0);

  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  uint64_t expirations;
  start = now_ms();
  CHECK(timerfd_settime(timer, 0, &(struct itimerspec){{0, 20000000}, {0, 40000000}}, NULL) == 0);
  CHECK(read(timer, &expirations, 8) == 8);
  TOOK(start, 40);
  usleep(65000);
  CHECK(read(timer, &expirations, 8) == 8 && expirations >= 3 && (!IS_SIMULATED || expirations == 3));

  handle(SIGSEGV, 0);
  if (sigsetjmp(recovery, 1) == 0) *(volatile int *)8 = 0;
  CHECK(count == 4);

  handle(SIGPIPE, 0);
  close(ends[0]);
  FAILS(write(ends[1], "x", 1), EPIPE);
  CHECK(count == 5);
  sigset_t broken;
  sigemptyset(&broken), sigaddset(&broken, SIGPIPE), sigprocmask(SIG_BLOCK, &broken, NULL);
  FAILS(write(ends[1], "x", 1), EPIPE);
  CHECK(sigtimedwait(&broken, NULL, &(struct timespec){0}) == SIGPIPE);
  CHECK(sigprocmask(SIG_UNBLOCK, &broken, NULL) == 0 && count == 5);
#ifdef SYS_select
  struct timeval timeout = {100, 0};
  ends[1] = open("/dev/null", O_WRONLY);
  alarm_in(30);
  FAILS(syscall(SYS_select, 0, NULL, NULL, NULL, &timeout), EINTR);
  CHECK(timeout.tv_sec > 0 && timeout.tv_sec < 100);
#endif
  return passed();
}
