/* `read` and `write`, for every kind of descriptor. */
#include "shim.h"
#include <sys/mman.h>

size_t total_length(const struct iovec *parts, size_t count) {
  size_t total = 0;
  for (size_t at = 0; at < count; at++) total += parts[at].iov_len;
  return total;
}

struct iovec rest_of(const struct iovec *parts, size_t count, size_t done) {
  for (; count > 1 && done >= parts->iov_len; parts++, count--) done -= parts->iov_len;
  return (struct iovec){(char *)parts->iov_base + done, parts->iov_len - done};
}

static bool is_random_device(const struct stat *status) {
  /* /dev/random and /dev/urandom are the devices 1:8 and 1:9. */
  return S_ISCHR(status->st_mode) && (status->st_rdev == 0x108 || status->st_rdev == 0x109);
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
  if (S_ISREG(status.st_mode) || count <= 0) return RAW(readv, fd, parts, count);
  if (S_ISSOCK(status.st_mode))
    return sys_recvmsg(fd, socket_with(status.st_ino), &(struct msghdr){.msg_iov = parts, .msg_iovlen = (size_t)count},
                       0);
  if (fd == current_process()->signal_fd) return read_signal_fd(parts->iov_base, parts->iov_len);
  if (!is_random_device(&status)) return transfer(SYS_readv, fd, parts, count);
  for (int at = 0; at < count; at++) fill_random(parts[at].iov_base, parts[at].iov_len);
  return (long)total_length(parts, (size_t)count);
}

long sys_preadv(int fd, struct iovec *parts, int count, int64_t offset) {
  struct stat status;
  if (RAW(fstat, fd, &status) == 0 && is_random_device(&status)) return sys_readv(fd, parts, count);
  return RAW(preadv, fd, parts, count, offset);
}

long sys_writev(int fd, struct iovec *parts, int count, int64_t offset) {
  struct stat status;
  long done = fd >= MAX_DESCRIPTORS ? -EBADF : count < 0 ? -EINVAL : RAW(fstat, fd, &status);
  if (done < 0) return done;
  if (S_ISREG(status.st_mode)) return write_file(fd, &status, parts, count, offset);
  if (offset != -1) return RAW(pwritev, fd, parts, count, offset);
  if (S_ISSOCK(status.st_mode))
    return sys_sendmsg(fd, socket_with(status.st_ino), &(struct msghdr){.msg_iov = parts, .msg_iovlen = (size_t)count},
                       0);
  done = transfer(SYS_writev, fd, parts, count);
  /* A blocking write returns only when all of it has been written. */
  while (done > 0 && (size_t)done < total_length(parts, (size_t)count) && (RAW(fcntl, fd, F_GETFL) & O_NONBLOCK) == 0) {
    struct iovec rest = rest_of(parts, (size_t)count, (size_t)done);
    long more = transfer(SYS_writev, fd, &rest, 1);
    if (more <= 0) break;
    done += more;
  }
  return done;
}

long sys_sendfile(int to, int from, int64_t *offset, size_t count) {
  /* A write may wait, so each thread that is in here needs its own buffer. */
  enum { BYTES = 65536 };
  long position = offset != NULL ? *offset : RAW(lseek, from, 0, SEEK_CUR);
  if (position < 0) return -EINVAL;
  long buffer = RAW(mmap, 0, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (is_error(buffer)) return buffer;
  long done = 0, result = 0;
  while ((size_t)done < count &&
         (result = sys_preadv(from, &(struct iovec){(void *)buffer, MIN(count - (size_t)done, BYTES)}, 1,
                              position + done)) > 0 &&
         (result = sys_writev(to, &(struct iovec){(void *)buffer, (size_t)result}, 1, -1)) > 0)
    done += result;
  RAW(munmap, buffer, BYTES);
  if (offset != NULL) *offset = position + done;
  else RAW(lseek, from, position + done, SEEK_SET);
  return done > 0 ? done : result;
}
