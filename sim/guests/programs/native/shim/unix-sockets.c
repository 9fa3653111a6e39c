/* Named Unix sockets. A program reaches only those of its own instance, and none of the real machine. */
#include "shim.h"
#include <sys/un.h>

#define PATH_OFFSET offsetof(struct sockaddr_un, sun_path)
#define BACKLOG_RETRY MILLISECOND

/* The name, with a zero byte after it. */
static struct {
  struct sockaddr_un address;
  char end;
} given;

static long read_name(const void *address, socklen_t length) {
  if (address == NULL) return -EFAULT;
  if (length <= PATH_OFFSET || length > sizeof given.address) return -EINVAL;
  memset(&given, 0, sizeof given);
  memcpy(&given.address, address, length);
  return given.address.sun_family == AF_UNIX ? 0 : -EINVAL;
}

/* An abstract name is visible to the whole machine, so the supervisor's id becomes part of it. */
static long call_with_abstract_name(long number, int fd, socklen_t length) {
  struct sockaddr_un own = {.sun_family = AF_UNIX};
  size_t name_bytes = MIN(length - PATH_OFFSET, sizeof own.sun_path - 1 - sizeof(int));
  memcpy(own.sun_path + 1, &shared->supervisor_id, sizeof(int));
  memcpy(own.sun_path + 1 + sizeof(int), given.address.sun_path, name_bytes);
  return raw_call(number, fd, (long)&own, (long)(PATH_OFFSET + 1 + sizeof(int) + name_bytes), 0, 0, 0);
}

/* A real path may be too long for an address, so it is reached through a descriptor. */
static long call_with_path(long number, int fd, int base, const char *name) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  append(address.sun_path, sizeof address.sun_path, link_to(base));
  if (name[0] != '\0') append(address.sun_path, sizeof address.sun_path, "/");
  if (!append(address.sun_path, sizeof address.sun_path, name)) return -ENAMETOOLONG;
  return raw_call(number, fd, (long)&address, sizeof address, 0, 0, 0);
}

long bind_unix(int fd, const void *address, socklen_t length) {
  long result = read_name(address, length);
  if (result < 0) return result;
  if (given.address.sun_path[0] == '\0') return call_with_abstract_name(SYS_bind, fd, length);
  const char *real = real_path(AT_FDCWD, given.address.sun_path, 0), *name = real + strlen(real);
  if ((result = guard_entry(AT_FDCWD, real)) < 0) return result == -EEXIST ? -EADDRINUSE : result;
  while (name > real && name[-1] != '/') name--;
  long folder = RAW(openat, AT_FDCWD, parent_of(real), O_PATH | O_CLOEXEC);
  if (folder < 0) return folder;
  result = call_with_path(SYS_bind, fd, (int)folder, name);
  RAW(close, folder);
  return result;
}

static long connect_now(int fd, const void *address, socklen_t length) {
  long result = read_name(address, length);
  if (result < 0) return result;
  if (given.address.sun_path[0] == '\0') return call_with_abstract_name(SYS_connect, fd, length);
  long file = RAW(openat, AT_FDCWD, real_path(AT_FDCWD, given.address.sun_path, 0), O_PATH | O_CLOEXEC);
  if (file < 0) return file;
  bool is_private = is_below(path_of((int)file), shared->writable_folder);
  result = is_private ? call_with_path(SYS_connect, fd, (int)file, "") : -ENOENT;
  RAW(close, file);
  return result;
}

long connect_unix(int fd, const void *address, socklen_t length) {
  for (;;) {
    long flags = RAW(fcntl, fd, F_GETFL);
    if (flags < 0) return flags;
    RAW(fcntl, fd, F_SETFL, flags | O_NONBLOCK);
    long result = connect_now(fd, address, length);
    RAW(fcntl, fd, F_SETFL, flags);
    if (result != -EAGAIN || flags & O_NONBLOCK) return result;
    if ((result = park(shared->steady + BACKLOG_RETRY)) < 0) return result;
  }
}
