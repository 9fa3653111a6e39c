/* Closing, copying and locking descriptors. The shim's own are out of the program's reach. */
#include "shim.h"
#include <sys/file.h>
#include <sys/ioctl.h>

#define LOCK_RETRY MILLISECOND
#define CLOSE_RANGE_ON_EXEC 4

static bool is_ours(long fd) { return fd >= MAX_DESCRIPTORS; }

long within_limit(long fd) { return is_ours(fd) ? (RAW(close, fd), -EMFILE) : fd; }

static void forget(unsigned first, unsigned last) {
  struct process *process = current_process();
  if ((unsigned)process->signal_fd >= first && (unsigned)process->signal_fd <= last)
    process->signal_fd = -1, process->signal_fd_mask = 0;
  forget_timer_fds(first, last);
}

long sys_close(int fd) {
  if (fd < 0 || is_ours(fd)) return -EBADF;
  forget((unsigned)fd, (unsigned)fd);
  return RAW(close, fd);
}

long sys_close_range(unsigned first, unsigned last, unsigned flags) {
  if (is_ours(first)) return 0;
  last = MIN(last, MAX_DESCRIPTORS - 1);
  if ((flags & CLOSE_RANGE_ON_EXEC) == 0) forget(first, last);
  return RAW(close_range, first, last, flags);
}

long sys_dup3(int from, int to, int flags) {
  if (is_ours(from) || is_ours(to)) return -EBADF;
  long result = RAW(dup3, from, to, flags);
  if (result >= 0) forget((unsigned)to, (unsigned)to);
  return result;
}

/* Nothing reports that a lock was released, so the caller tries again from time to time. */
static long retry_lock(long number, int fd, long operation, long argument) {
  for (;;) {
    long result = raw_call(number, fd, operation, argument, 0, 0, 0);
    if (result != -EAGAIN && result != -EACCES) return result;
    if ((result = park(shared->steady + LOCK_RETRY)) < 0) return result;
  }
}

long sys_flock(int fd, int operation) {
  return operation & LOCK_NB ? RAW(flock, fd, operation) : retry_lock(SYS_flock, fd, operation | LOCK_NB, 0);
}

static long get_lock(const struct call *call) {
  long result = pass_through(call);
  struct flock *lock = (struct flock *)call->arguments[2];
  if (result < 0 || lock->l_type == F_UNLCK || lock->l_pid <= 0) return result;
  int real_id = lock->l_pid;
  lock->l_pid = 1;
  EACH_PROCESS(process)
    if (process->state == PROCESS_ALIVE && process->real_id == real_id) lock->l_pid = process->id;
  return result;
}

long sys_fcntl(const struct call *call) {
  int fd = (int)call->arguments[0];
  long argument = call->arguments[2];
  if (is_ours(fd)) return -EBADF;
  switch ((int)call->arguments[1]) {
  case F_DUPFD:
  case F_DUPFD_CLOEXEC: return within_limit(pass_through(call));
  case F_SETLKW: return retry_lock(SYS_fcntl, fd, F_SETLK, argument);
  case F_OFD_SETLKW: return retry_lock(SYS_fcntl, fd, F_OFD_SETLK, argument);
  case F_GETLK: return get_lock(call);
  case F_SETFL: return RAW(fcntl, fd, F_SETFL, argument & ~(O_ASYNC | O_DIRECT));
  /* These would make the kernel send real signals. nginx sets an owner, but also polls the descriptor. */
  case F_SETOWN:
  case F_SETOWN_EX:
  case F_SETSIG: return 0;
  case F_SETLEASE:
  case F_NOTIFY: return -EINVAL;
  default: return pass_through(call);
  }
}

long sys_ioctl(const struct call *call) {
  unsigned long request = (uint32_t)call->arguments[1];
  if (is_ours((int)call->arguments[0])) return -EBADF;
  switch (request) {
  case FIONREAD:
  case FIONBIO:
  case FIOCLEX:
  case FIONCLEX:
  case TIOCOUTQ: return pass_through(call);
  case FIOASYNC: return 0;
  default: return request >> 8 == SIOCGIFCONF >> 8 ? interface_ioctl(request, (void *)call->arguments[2]) : -ENOTTY;
  }
}
