/* A pidfd is really a pipe. The supervisor has the other end, and writes a byte to it when the process ends. */
#include "../shim.h"

static struct pidfd *unused_pidfd(void) {
  EACH_PIDFD(pidfd)
    if (pidfd->process == 0) return pidfd;
  return shared->pidfd_count < MAX_PIDFDS ? &shared->pidfds[shared->pidfd_count++] : NULL;
}

long sys_pidfd_open(int id, unsigned flags) {
  if (id <= 0 || flags & ~(unsigned)O_NONBLOCK) return -EINVAL;
  /* The supervisor frees the slots of closed ones when it has the turn. */
  if (unused_pidfd() == NULL) sleep_until(shared->steady + MILLISECOND);
  const struct process *process = find_process(id);
  if (process == NULL) return find_task(id) == NULL ? -ESRCH : -EINVAL;
  struct pidfd *pidfd = unused_pidfd();
  if (pidfd == NULL) return -ENFILE;
  int ends[2];
  long fd = RAW(pipe2, ends, O_CLOEXEC | flags);
  if (fd < 0) return fd;
  if ((fd = within_limit(ends[0])) >= 0) {
    struct stat status;
    require(RAW(fstat, fd, &status), "pidfd");
    *pidfd = (struct pidfd){status.st_dev, status.st_ino, id};
    if (process->state == PROCESS_ZOMBIE) require(RAW(write, ends[1], "", 1), "pidfd");
    notify((struct message){.kind = NOTICE_PIDFD, .id = (uint32_t)(pidfd - shared->pidfds)}, NULL, ends[1]);
  }
  RAW(close, ends[1]);
  return fd;
}

int process_id_of(int fd) {
  struct stat status;
  if (RAW(fstat, fd, &status) < 0) return -EBADF;
  EACH_PIDFD(pidfd)
    if (pidfd->process != 0 && pidfd->inode == status.st_ino && pidfd->device == status.st_dev) return pidfd->process;
  return -EBADF;
}

/* A descriptor of /proc/PID also names a process for a signal. */
static int process_id_of_folder(int fd) {
  static struct place place;
  if (fd < 0 || resolve_folder(fd, &place) < 0 || !starts_with(place.path, "/proc/")) return -EBADF;
  int id = 0;
  for (const char *digit = place.path + strlen("/proc/"); *digit != '\0'; digit++) {
    if (*digit < '0' || *digit > '9') return -EBADF;
    id = 10 * id + (*digit - '0');
  }
  return id;
}

long sys_pidfd_send_signal(int fd, int signal, const siginfo_t *info, unsigned flags) {
  if (flags != 0) return -EINVAL;
  int id = process_id_of(fd);
  if (id < 0) id = process_id_of_folder(fd);
  if (id <= 0) return -EBADF;
  if (info != NULL && info->si_signo != signal) return -EINVAL;
  return info == NULL ? sys_kill(id, signal) : sys_sigqueueinfo(id, 0, signal, info);
}
