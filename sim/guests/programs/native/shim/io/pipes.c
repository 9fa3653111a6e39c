/* Opening one end of a named pipe waits for the other. The kernel is only asked in ways that do not wait. */
#include "../shim.h"

long peek_pipe(int fd, void *buffer, size_t size) {
  int ends[2];
  require(RAW(pipe2, ends, O_CLOEXEC), "pipe2");
  long result = RAW(tee, fd, ends[1], size, SPLICE_F_NONBLOCK);
  if (result > 0) result = RAW(read, ends[0], buffer, result);
  RAW(close, ends[0]);
  RAW(close, ends[1]);
  return result;
}

static void wake_other_end(uint64_t inode, int mode) {
  EACH_TASK(task) {
    struct file_wait *wait = &shared->disk.waits[task - shared->tasks];
    if (task->id == 0 || wait->real_id != task->real_id || wait->pipe_inode != inode) continue;
    if (mode == (wait->opens_for_reading ? O_RDONLY : O_WRONLY)) continue;
    wait->pipe_inode = 0;
    task->is_runnable = true;
  }
}

static long await_other_end(uint64_t inode, int mode) {
  struct file_wait *wait = own_wait();
  wait->pipe_inode = inode;
  wait->opens_for_reading = mode == O_RDONLY;
  long error = 0;
  while (wait->pipe_inode != 0 && error == 0) error = park(NEVER);
  wait->pipe_inode = 0;
  return error;
}

/* A writer that waits counts as one, so a reader sees no end of file. The kernel wants a reader first. */
static long open_lone_writer(const char *real, int flags) {
  long reader = RAW(openat, AT_FDCWD, real, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
  if (reader < 0) return reader;
  long writer = RAW(openat, AT_FDCWD, real, flags | O_NONBLOCK);
  /* The writer gets the lower number. */
  long fd = writer < 0 ? writer : RAW(dup3, writer, reader, flags & O_CLOEXEC);
  RAW(close, writer < 0 ? reader : writer);
  return fd;
}

long open_named_pipe(const char *real, int flags) {
  int mode = flags & O_ACCMODE;
  bool may_wait = (flags & O_NONBLOCK) == 0;
  long fd = RAW(openat, AT_FDCWD, real, flags | O_NONBLOCK, 0);
  bool is_alone = may_wait && (fd == -ENXIO || (fd >= 0 && mode == O_RDONLY && peek_pipe((int)fd, &(char){0}, 1) == 0));
  if (is_alone && fd < 0) fd = open_lone_writer(real, flags);
  if (fd < 0) return fd;
  struct stat status;
  require(RAW(fstat, fd, &status), "fstat");
  wake_other_end(status.st_ino, mode);
  long error = is_alone ? await_other_end(status.st_ino, mode) : 0;
  if (error == 0) error = RAW(fcntl, fd, F_SETFL, flags & ~(O_ASYNC | O_DIRECT));
  if (error == 0) return fd;
  RAW(close, fd);
  return error;
}
