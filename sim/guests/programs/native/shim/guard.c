/*
 * Keeps a program from changing a file outside its private folder. The kernel resolves each path first, so symbolic
 * links and `..` are covered. It needs no namespace.
 */
#include "shim.h"

static bool is_harmless_device(const char *path) {
  static const char *const devices[] = {"/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"};
  for (int at = 0; at < COUNT(devices); at++)
    if (strcmp(path, devices[at]) == 0) return true;
  return false;
}

long guard_descriptor(int fd) {
  const char *path = path_of(fd);
  if (path[0] == '\0') return -EBADF;
  /* Pipes and sockets have names such as `pipe:[7]`. */
  return path[0] != '/' || is_below(path, shared->writable_folder) || starts_with(path, "/memfd:") ? 0 : -EROFS;
}

long guard_file(int folder, const char *real, bool follows) {
  long fd = RAW(openat, folder, real, O_PATH | O_CLOEXEC | (follows ? 0 : O_NOFOLLOW));
  if (fd < 0) return fd;
  long error = guard_descriptor((int)fd);
  if (error < 0 && is_harmless_device(path_of((int)fd))) error = -EPERM;
  RAW(close, fd);
  return error;
}

const char *parent_of(const char *path) {
  static char parent[MAX_PATH];
  parent[0] = '\0';
  append(parent, sizeof parent - 1, path);
  size_t end = strlen(parent);
  while (end > 1 && parent[end - 1] == '/') end--;
  while (end > 0 && parent[end - 1] != '/') end--;
  parent[end] = '.', parent[end + 1] = '\0';
  return parent;
}

long guard_entry(int folder, const char *real) {
  if (real == NULL) return -EFAULT;
  if (real[0] == '\0') return -ENOENT;
  long error = guard_file(folder, parent_of(real), true);
  /* `mkdir -p` tries to create folders that exist. */
  if (error == -EROFS && RAW(newfstatat, folder, real, &(struct stat){0}, AT_SYMLINK_NOFOLLOW) == 0) return -EEXIST;
  return error;
}
