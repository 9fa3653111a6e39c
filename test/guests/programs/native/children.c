/* What others see when a process or a thread stops, continues or ends. */
#include "check.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define ID_IS_PIDFD 3
#define STACK_BYTES 65536L

static pid_t start_idle(void) {
  pid_t child = fork();
  while (child == 0) pause();
  return child;
}

static void check_pidfds(void) {
  pid_t child = start_idle();
  struct pollfd end = {(int)syscall(SYS_pidfd_open, child, 0), POLLIN, 0};
  CHECK(end.fd >= 0 && poll(&end, 1, 10) == 0 && fcntl(end.fd, F_GETFD) == FD_CLOEXEC);
  for (int count = 0; count < 1100; count++) CHECK(close((int)syscall(SYS_pidfd_open, child, 0)) == 0);
  int copy = dup(end.fd), impatient = (int)syscall(SYS_pidfd_open, child, O_NONBLOCK);
  siginfo_t info;
  FAILS(waitid(ID_IS_PIDFD, impatient, &info, WEXITED), EAGAIN);
  CHECK(syscall(SYS_pidfd_send_signal, copy, SIGTERM, NULL, 0) == 0);
  CHECK(poll(&end, 1, -1) == 1 && end.revents == POLLIN);
  struct pollfd late = {(int)syscall(SYS_pidfd_open, child, 0), POLLIN, 0};
  CHECK(poll(&late, 1, 0) == 1);
  CHECK(waitid(ID_IS_PIDFD, copy, &info, WEXITED) == 0);
  CHECK(info.si_pid == child && info.si_code == CLD_KILLED && info.si_status == SIGTERM);
  FAILS(syscall(SYS_pidfd_send_signal, copy, 0, NULL, 0), ESRCH);
  FAILS(syscall(SYS_pidfd_send_signal, 1, 0, NULL, 0), EBADF);
  FAILS(syscall(SYS_pidfd_open, child, 0), ESRCH);
  CHECK(syscall(SYS_pidfd_send_signal, open("/proc/self", O_RDONLY), 0, NULL, 0) == 0);
}

static void check_stops(void) {
  volatile int *ticks = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pid_t child = fork();
  if (child == 0) raise(SIGSTOP);
  while (child == 0 && usleep(1000) == 0) ++*ticks;
  int status;
  CHECK(waitpid(child, &status, WUNTRACED) == child && WIFSTOPPED(status) && WSTOPSIG(status) == SIGSTOP);
  CHECK(waitpid(child, &status, WUNTRACED | WNOHANG) == 0 && *ticks == 0);
  CHECK(kill(child, SIGCONT) == 0 && waitpid(child, &status, WCONTINUED) == child && WIFCONTINUED(status));
  while (*ticks == 0) usleep(1000);
  siginfo_t info;
  CHECK(kill(child, SIGSTOP) == 0 && waitid(P_PID, child, &info, WSTOPPED) == 0);
  CHECK(info.si_code == CLD_STOPPED && info.si_status == SIGSTOP);
  int before = *ticks;
  CHECK(kill(child, SIGUSR1) == 0 && usleep(20000) == 0 && *ticks == before);
  CHECK(kill(child, SIGKILL) == 0 && waitpid(child, &status, 0) == child && WIFSIGNALED(status));
}

/* The child tells its parent when it has asked for the signal. */
static void *start_dependent(void *child) {
  int ends[2];
  char byte = 0;
  CHECK(pipe(ends) == 0);
  if ((*(pid_t *)child = fork()) == 0) {
    CHECK(prctl(PR_SET_PDEATHSIG, SIGUSR2) == 0 && write(ends[1], &byte, 1) == 1);
    pause();
  }
  CHECK(read(ends[0], &byte, 1) == 1);
  return NULL;
}

static void check_orphans(void) {
  pid_t child;
  pthread_t thread;
  CHECK(pthread_create(&thread, NULL, start_dependent, &child) == 0 && pthread_join(thread, NULL) == 0);
  CHECK(status_of(child) == -SIGUSR2);

  CHECK(prctl(PR_SET_CHILD_SUBREAPER, 1) == 0);
  if ((child = fork()) == 0) _exit(start_dependent(&child) != NULL);
  int status;
  CHECK(status_of(child) == 0 && wait(&status) > 0 && WTERMSIG(status) == SIGUSR2);
}

static void check_groups(void) {
  pid_t child = fork();
  if (child == 0) {
    FAILS(setpgid(getppid(), 0), ESRCH);
    CHECK(setsid() == getpid() && getsid(0) == getpid());
    FAILS(setsid(), EPERM);
    FAILS(setpgid(0, getpgid(getppid())), EPERM);
    _exit(0);
  }
  CHECK(status_of(child) == 0);
}

static void *take(void *mutex) { return (void *)(long)pthread_mutex_lock(mutex); }

static void check_robust_mutex(int protocol) {
  pthread_mutex_t *mutex = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pthread_mutexattr_t kind;
  pthread_mutexattr_init(&kind);
  pthread_mutexattr_setrobust(&kind, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setpshared(&kind, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setprotocol(&kind, protocol);
  pthread_t thread;
  CHECK(pthread_mutex_init(mutex, &kind) == 0);
  CHECK(pthread_create(&thread, NULL, take, mutex) == 0 && pthread_join(thread, NULL) == 0);
  CHECK(pthread_mutex_lock(mutex) == EOWNERDEAD && pthread_mutex_consistent(mutex) == 0);
  int ends[2];
  char byte = 0;
  CHECK(pipe(ends) == 0);
  pid_t child = fork();
  if (child == 0 && take(mutex) == NULL && write(ends[1], &byte, 1) == 1 && usleep(10000) == 0) raise(SIGKILL);
  CHECK(usleep(10000) == 0 && pthread_mutex_unlock(mutex) == 0 && read(ends[0], &byte, 1) == 1);
  CHECK(pthread_mutex_lock(mutex) == EOWNERDEAD && status_of(child) == -SIGKILL);
}

/* As a detached thread of musl does, it unmaps its own stack and exits. */
static int vanish(void *stack) {
#ifdef __x86_64__
  __asm__ volatile("syscall; mov %0, %%eax; syscall" : : "i"(SYS_exit), "a"(SYS_munmap), "D"(stack), "S"(STACK_BYTES));
#else
  __asm__ volatile("mov x0, %0; mov x1, %1; mov x8, %2; svc #0; mov x8, %3; svc #0"
                   :
                   : "r"(stack), "i"(STACK_BYTES), "i"(SYS_munmap), "i"(SYS_exit)
                   : "x0", "x1", "x8");
#endif
  return 1;
}

static void check_vanishing_thread(void) {
  char *stack = mmap(NULL, STACK_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  volatile pid_t id = 1;
  int flags = CLONE_VM | CLONE_THREAD | CLONE_SIGHAND | CLONE_FILES | CLONE_FS | CLONE_CHILD_CLEARTID;
  CHECK(clone(vanish, stack + STACK_BYTES, flags, stack, NULL, NULL, &id) > 0);
  while (id != 0) usleep(1000);
}

int main(void) {
  for (int count = 0; count < 3; count++) check_vanishing_thread();
  check_pidfds();
  check_stops();
  check_orphans();
  check_groups();
  check_robust_mutex(PTHREAD_PRIO_NONE);
  check_robust_mutex(PTHREAD_PRIO_INHERIT);
  return passed();
}
