/* Closing and copying descriptors. The shim's own are out of the program's reach. */
#include "../shim.h"
#include <sys/ioctl.h>

#define CLOSE_RANGE_ON_EXEC 4

static bool is_ours(long fd) { return fd >= MAX_DESCRIPTORS; }

static bool is_past_limit(long fd) { return is_ours(fd) || fd >= descriptor_limit(); }

long within_limit(long fd) {
  if (fd < 0 || !is_past_limit(fd)) return fd;
  RAW(close, fd);
  return -EMFILE;
}

static void forget(unsigned first, unsigned last) {
  struct process *process = current_process();
  if ((unsigned)process->signal_fd >= first && (unsigned)process->signal_fd <= last) {
    process->signal_fd = -1;
    process->signal_fd_mask = 0;
  }
  wake_lock_waiters();
  forget_timer_fds(first, last);
  forget_sources(first, last);
}

long sys_close(int fd) {
  if (fd < 0 || is_ours(fd)) return -EBADF;
  flush_if_emptied(fd);
  long result = close_descriptor(fd);
  forget((unsigned)fd, (unsigned)fd);
  return result;
}

long sys_close_range(unsigned first, unsigned last, unsigned flags) {
  if (is_ours(first)) return 0;
  last = MIN(last, MAX_DESCRIPTORS - 1);
  if ((flags & CLOSE_RANGE_ON_EXEC) == 0) forget(first, last);
  return RAW(close_range, first, last, flags);
}

long sys_dup3(int from, int to, int flags) {
  if (is_ours(from) || is_past_limit(to)) return -EBADF;
  flush_if_emptied(to);
  long result = RAW(dup3, from, to, flags);
  if (result >= 0) forget((unsigned)to, (unsigned)to);
  return result;
}

long sys_fcntl(const struct call *call) {
  int fd = (int)call->arguments[0];
  long argument = call->arguments[2];
  if (is_ours(fd)) return -EBADF;
  switch ((int)call->arguments[1]) {
  case F_DUPFD:
  case F_DUPFD_CLOEXEC: return is_past_limit((int)argument) ? -EINVAL : within_limit(pass_through(call));
  case F_GETLK:
  case F_SETLK:
  case F_SETLKW:
  case F_OFD_GETLK:
  case F_OFD_SETLK:
  case F_OFD_SETLKW: return lock_records(fd, (int)call->arguments[1], (struct flock *)argument);
  case F_GETFL: return get_status_flags(fd);
  case F_SETFL: return set_status_flags(fd, argument);
  /* These would make the kernel send real signals. nginx sets an owner, but also polls the descriptor. */
  case F_SETOWN:
  case F_SETOWN_EX:
  case F_GETSIG:
  case F_SETSIG: return 0;
  case F_SETLEASE: return -EINVAL;
  /* Without any event, it only removes notifications. */
  case F_NOTIFY: return (uint32_t)argument & ~DN_MULTISHOT ? -EINVAL : 0;
  default: return pass_through(call);
  }
}

long sys_ioctl(const struct call *call) {
  unsigned long request = (uint32_t)call->arguments[1];
  int fd = (int)call->arguments[0];
  if (is_ours(fd) || RAW(fcntl, fd, F_GETFD) < 0) return -EBADF;
  switch (request) {
  case FIONREAD:
  case TIOCOUTQ: return count_bytes(call);
  case FIONBIO:
  case FIOCLEX:
  case FIONCLEX: return pass_through(call);
  case FIOASYNC: return 0;
  default: return request >> 8 == SIOCGIFCONF >> 8 ? interface_ioctl(request, (void *)call->arguments[2]) : -ENOTTY;
  }
}
