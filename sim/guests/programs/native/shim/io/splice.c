/* The calls that copy between descriptors. Data passes through a buffer, so disks and sockets see plain writes. */
#include "../shim.h"
#include <sys/mman.h>

#define BUFFER_BYTES 65536
#define SPLICE_FLAGS (SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT)

/* One side of a copy. */
struct side {
  int fd;
  long flags;
  struct stat status;
  /* Where it reads or writes, or NULL for the descriptor's position. */
  int64_t *offset;
};

static long describe(struct side *side, int wrong_mode) {
  side->flags = side->fd >= MAX_DESCRIPTORS ? -EBADF : RAW(fcntl, side->fd, F_GETFL);
  if (side->flags < 0 || side->flags & O_PATH || (side->flags & O_ACCMODE) == wrong_mode) return -EBADF;
  return RAW(fstat, side->fd, &side->status);
}

static long describe_both(struct side *from, struct side *to) {
  long error = describe(from, O_WRONLY);
  return error < 0 ? error : describe(to, O_RDONLY);
}

static bool is_pipe(const struct side *side) { return S_ISFIFO(side->status.st_mode); }
static bool is_socket(const struct side *side) { return S_ISSOCK(side->status.st_mode); }
static bool is_negative(const struct side *side) { return side->offset != NULL && *side->offset < 0; }

static int64_t position_of(const struct side *side) {
  return side->offset != NULL ? *side->offset : RAW(lseek, side->fd, 0, SEEK_CUR);
}

static long receive(const struct side *from, struct iovec *part, int flags) {
  struct msghdr message = {.msg_iov = part, .msg_iovlen = 1};
  return sys_recvmsg(from->fd, socket_at(from->fd), &message, flags | MSG_DONTWAIT);
}

/* Reads without waiting and without consuming, because the other side may take only a part. */
static long peek(const struct side *from, struct iovec *part) {
  if (is_pipe(from)) return peek_pipe(from->fd, part->iov_base, part->iov_len);
  return is_socket(from) ? receive(from, part, MSG_PEEK) : sys_preadv(from->fd, part, 1, position_of(from));
}

static void consume(const struct side *from, struct iovec *part) {
  if (is_pipe(from)) RAW(readv, from->fd, part, 1);
  else if (is_socket(from)) receive(from, part, 0);
  else if (from->offset != NULL) *from->offset += (int64_t)part->iov_len;
  else RAW(lseek, from->fd, part->iov_len, SEEK_CUR);
}

/* Writes without waiting for room. */
static long put(const struct side *to, struct iovec *part) {
  struct msghdr message = {.msg_iov = part, .msg_iovlen = 1};
  if (is_socket(to)) return sys_sendmsg(to->fd, socket_at(to->fd), &message, MSG_DONTWAIT);
  if (is_pipe(to)) RAW(fcntl, to->fd, F_SETFL, to->flags | O_NONBLOCK);
  long written = sys_writev(to->fd, part, 1, to->offset == NULL ? -1 : *to->offset);
  if (is_pipe(to)) RAW(fcntl, to->fd, F_SETFL, to->flags);
  if (written > 0 && to->offset != NULL) *to->offset += written;
  return written;
}

/* Returns 0 if the call should be tried again. `spares_pipes` is SPLICE_F_NONBLOCK. */
static long await_side(const struct side *side, short events, bool spares_pipes) {
  if (side->flags & O_NONBLOCK || (spares_pipes && is_pipe(side))) return -EAGAIN;
  return await_descriptor(side->fd, events, NEVER);
}

static long copy_once(const struct side *from, const struct side *to, struct iovec buffer, bool spares_pipes) {
  for (;;) {
    long result = peek(from, &buffer);
    if (result == -EAGAIN && (result = await_side(from, POLLIN, spares_pipes)) == 0) continue;
    if (result <= 0) return result;
    struct iovec part = {buffer.iov_base, (size_t)result};
    if ((result = put(to, &part)) == -EAGAIN && (result = await_side(to, POLLOUT, spares_pipes)) == 0) continue;
    part.iov_len = (size_t)result;
    if (result > 0) consume(from, &part);
    return result;
  }
}

/* A pipe gives or takes what it can at once. Between other descriptors, all of `count` is copied. */
static long copy(const struct side *from, const struct side *to, size_t count, bool spares_pipes) {
  /* A copy may wait, so each thread that is in here needs its own buffer. */
  long buffer = RAW(mmap, 0, BUFFER_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (is_error(buffer)) return buffer;
  long done = 0, result = 0;
  for (count = MIN(count, INT32_MAX); (size_t)done < count && (done == 0 || !(is_pipe(from) || is_pipe(to)));) {
    result = copy_once(from, to, (struct iovec){(void *)buffer, MIN(count - (size_t)done, BUFFER_BYTES)}, spares_pipes);
    if (result <= 0) break;
    done += result;
  }
  RAW(munmap, buffer, BUFFER_BYTES);
  return done > 0 ? done : result;
}

long sys_sendfile(int to_fd, int from_fd, int64_t *offset, size_t count) {
  struct side from = {.fd = from_fd, .offset = offset}, to = {.fd = to_fd};
  long error = describe_both(&from, &to);
  if (error < 0) return error;
  if (offset != NULL && (is_pipe(&from) || is_socket(&from))) return -ESPIPE;
  if (is_negative(&from) || (long)count < 0) return -EINVAL;
  if (count > 0 && (is_pipe(&from) || S_ISDIR(from.status.st_mode))) return -EINVAL;
  if (!is_pipe(&to) && (is_socket(&from) || to.flags & O_APPEND)) return -EINVAL;
  return copy(&from, &to, count, is_pipe(&to) && to.flags & O_NONBLOCK);
}

long sys_copy_file_range(int from_fd, int64_t *from_offset, int to_fd, int64_t *to_offset, size_t count, int flags) {
  struct side from = {.fd = from_fd, .offset = from_offset}, to = {.fd = to_fd, .offset = to_offset};
  long error = describe(&from, -1);
  if (error < 0 || (error = describe(&to, -1)) < 0) return error;
  if (flags != 0) return -EINVAL;
  if (S_ISDIR(from.status.st_mode) || S_ISDIR(to.status.st_mode)) return -EISDIR;
  if (!S_ISREG(from.status.st_mode) || !S_ISREG(to.status.st_mode)) return -EINVAL;
  if (describe_both(&from, &to) < 0 || to.flags & O_APPEND) return -EBADF;
  int64_t source = position_of(&from), target = position_of(&to);
  if (source < 0 || target < 0) return (uint64_t)MIN(source, target) + count < count ? -EOVERFLOW : -EINVAL;
  int64_t length = (int64_t)MIN(count, (size_t)MAX(0, from.status.st_size - source));
  bool is_same = from.status.st_ino == to.status.st_ino && from.status.st_dev == to.status.st_dev;
  if (is_same && target - source < length && source - target < length) return -EINVAL;
  return copy(&from, &to, (size_t)length, false);
}

/* `number` is `splice` or `tee`. The kernel does not say which pipe it would have waited for. */
static long between_pipes(long number, const struct side *from, const struct side *to, size_t count, unsigned flags) {
  bool waits = (flags & SPLICE_F_NONBLOCK) == 0 && ((from->flags | to->flags) & O_NONBLOCK) == 0;
  for (;;) {
    long result = number == SYS_tee ? RAW(tee, from->fd, to->fd, count, SPLICE_F_NONBLOCK)
                                    : RAW(splice, from->fd, NULL, to->fd, NULL, count, SPLICE_F_NONBLOCK);
    if (result != -EAGAIN || !waits) return result;
    result = is_readable(from->fd) ? await_side(to, POLLOUT, false) : await_side(from, POLLIN, false);
    if (result < 0) return result;
  }
}

long sys_splice(int from_fd, int64_t *from_offset, int to_fd, int64_t *to_offset, size_t count, unsigned flags) {
  struct side from = {.fd = from_fd, .offset = from_offset}, to = {.fd = to_fd, .offset = to_offset};
  if (count == 0) return 0;
  long error = flags & ~SPLICE_FLAGS ? -EINVAL : describe_both(&from, &to);
  if (error < 0) return error;
  if ((is_pipe(&from) && from_offset != NULL) || (is_pipe(&to) && to_offset != NULL)) return -ESPIPE;
  if (is_pipe(&from) && is_pipe(&to)) return between_pipes(SYS_splice, &from, &to, count, flags);
  const struct side *other = is_pipe(&from) ? &to : &from;
  if ((!is_pipe(&from) && !is_pipe(&to)) || is_negative(other) || S_ISDIR(other->status.st_mode)) return -EINVAL;
  if ((is_socket(other) && other->offset != NULL) || (other == &to && to.flags & O_APPEND)) return -EINVAL;
  return copy(&from, &to, count, flags & SPLICE_F_NONBLOCK);
}

long sys_tee(int from_fd, int to_fd, size_t count, unsigned flags) {
  struct side from = {.fd = from_fd}, to = {.fd = to_fd};
  if (flags & ~SPLICE_FLAGS) return -EINVAL;
  if (count == 0) return 0;
  long error = describe_both(&from, &to);
  return error < 0 ? error : between_pipes(SYS_tee, &from, &to, count, flags);
}

long sys_vmsplice(int fd, const struct iovec *parts, size_t count, unsigned flags) {
  struct side pipe = {.fd = fd};
  long result = describe(&pipe, -1);
  if (result < 0) return result;
  while ((result = RAW(vmsplice, fd, parts, count, flags | SPLICE_F_NONBLOCK)) == -EAGAIN) {
    if (flags & SPLICE_F_NONBLOCK) return result;
    if ((result = await_descriptor(fd, (pipe.flags & O_ACCMODE) == O_RDONLY ? POLLIN : POLLOUT, NEVER)) < 0) break;
  }
  return result;
}
