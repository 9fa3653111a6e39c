/* `read` and `write`, for every kind of descriptor. */
#include "../inspect/marks.h"

size_t total_length(const struct iovec *parts, size_t count) {
  size_t total = 0;
  for (size_t at = 0; at < count; at++) total += parts[at].iov_len;
  return total;
}

struct iovec rest_of(const struct iovec *parts, size_t count, size_t done) {
  for (const struct iovec *last = parts + count - 1; parts < last && done >= parts->iov_len; parts++)
    done -= parts->iov_len;
  return (struct iovec){(char *)parts->iov_base + done, parts->iov_len - done};
}

static bool is_random_device(const struct stat *status) {
  /* /dev/random and /dev/urandom are the devices 1:8 and 1:9. */
  return S_ISCHR(status->st_mode) && (status->st_rdev == 0x108 || status->st_rdev == 0x109);
}

static long read_random(const struct iovec *parts, int count) {
  for (int at = 0; at < count; at++) fill_random(parts[at].iov_base, parts[at].iov_len);
  return (long)total_length(parts, (size_t)count);
}

/* For a pipe or an eventfd. No other thread can see that the descriptor is non-blocking for a moment. */
static long transfer(long number, int fd, const struct iovec *parts, int count) {
  for (;;) {
    long flags = RAW(fcntl, fd, F_GETFL);
    if (flags < 0) return flags;
    if (flags & O_NONBLOCK) return raw_call(number, fd, (long)parts, count, 0, 0, 0);
    RAW(fcntl, fd, F_SETFL, flags | O_NONBLOCK);
    long result = raw_call(number, fd, (long)parts, count, 0, 0, 0);
    RAW(fcntl, fd, F_SETFL, flags);
    if (result != -EAGAIN) return result;
    if ((result = await_descriptor(fd, number == SYS_readv ? POLLIN : POLLOUT, NEVER)) < 0) return result;
  }
}

long sys_readv(int fd, struct iovec *parts, int count) {
  struct stat status;
  long error = fd >= MAX_DESCRIPTORS ? -EBADF : RAW(fstat, fd, &status);
  if (error < 0) return error;
  if (S_ISREG(status.st_mode)) before_read(fd, &status);
  if (S_ISREG(status.st_mode)) mark_file(MARK_READ, fd, NULL, 0);
  if (S_ISREG(status.st_mode) || count <= 0) return RAW(readv, fd, parts, count);
  if (S_ISSOCK(status.st_mode) && total_length(parts, (size_t)count) == 0) return 0;
  if (S_ISSOCK(status.st_mode))
    return sys_recvmsg(fd, socket_with(status.st_ino), &(struct msghdr){.msg_iov = parts, .msg_iovlen = (size_t)count},
                       0);
  if (fd == current_process()->signal_fd) return read_signal_fd(parts->iov_base, parts->iov_len);
  if (is_random_device(&status)) return read_random(parts, count);
  long result = transfer(SYS_readv, fd, parts, count);
  if (result > 0 && !S_ISFIFO(status.st_mode)) renumber_cookies(fd, parts, count, (size_t)result);
  return result;
}

long sys_preadv(int fd, struct iovec *parts, int count, int64_t offset) {
  struct stat status;
  long error = RAW(fstat, fd, &status);
  if (error == 0 && is_random_device(&status)) return sys_readv(fd, parts, count);
  if (error == 0 && S_ISREG(status.st_mode)) before_read(fd, &status);
  if (error == 0 && S_ISREG(status.st_mode)) mark_file(MARK_READ, fd, NULL, 0);
  return RAW(preadv, fd, parts, count, offset);
}

long sys_writev(int fd, struct iovec *parts, int count, int64_t offset) {
  struct stat status;
  long done = fd >= MAX_DESCRIPTORS ? -EBADF : count < 0 ? -EINVAL : RAW(fstat, fd, &status);
  if (done < 0) return done;
  if (S_ISREG(status.st_mode)) return write_file(fd, &status, parts, count, offset, 0);
  if (offset != -1) return RAW(pwritev, fd, parts, count, offset);
  if (S_ISSOCK(status.st_mode))
    return sys_sendmsg(fd, socket_with(status.st_ino), &(struct msghdr){.msg_iov = parts, .msg_iovlen = (size_t)count},
                       0);
  done = transfer(SYS_writev, fd, parts, count);
  /* A blocking write returns only when all of it has been written. */
  while (done > 0 && (size_t)done < total_length(parts, (size_t)count) && (RAW(fcntl, fd, F_GETFL) & O_NONBLOCK) == 0) {
    struct iovec rest = rest_of(parts, (size_t)count, (size_t)done);
    long more = transfer(SYS_writev, fd, &rest, 1);
    if (more == -EPIPE) adopt_sigpipe();
    if (more <= 0) break;
    done += more;
  }
  return done;
}

#define READ_WRITE_FLAGS (RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_NOWAIT | RWF_APPEND)

/* Nothing in a file has to be fetched from the disk, so RWF_NOWAIT only matters for other descriptors. */
long sys_preadv2(int fd, struct iovec *parts, int count, int64_t offset, int flags) {
  if (flags & ~READ_WRITE_FLAGS) return -EOPNOTSUPP;
  if (offset != -1) return sys_preadv(fd, parts, count, offset);
  struct pollfd wanted = {.fd = fd, .events = POLLIN};
  return flags & RWF_NOWAIT && sys_poll(&wanted, 1, 0, NULL) == 0 ? -EAGAIN : sys_readv(fd, parts, count);
}

/* ext4 refuses RWF_NOWAIT for a write through the page cache. */
long sys_pwritev2(int fd, struct iovec *parts, int count, int64_t offset, int flags) {
  struct stat status;
  long error = offset < -1 || count < 0 ? -EINVAL : fd >= MAX_DESCRIPTORS ? -EBADF : RAW(fstat, fd, &status);
  if (error < 0) return error;
  if (flags & ~READ_WRITE_FLAGS || flags & RWF_NOWAIT) return -EOPNOTSUPP;
  if (!S_ISREG(status.st_mode) || flags == 0) return sys_writev(fd, parts, count, offset);
  int more = (flags & RWF_DSYNC ? O_DSYNC : 0) | (flags & RWF_SYNC ? O_SYNC : 0) | (flags & RWF_APPEND ? O_APPEND : 0);
  return write_file(fd, &status, parts, count, offset, more);
}
