/* System calls that open, create, change or remove files by their paths. */
#include "shim.h"

static void stamp_parent(int folder, const char *real) { stamp(folder, parent_of(real)); }

static long guard_open(int folder, const char *real, int flags) {
  if ((flags & O_ACCMODE) == O_RDONLY && (flags & (O_CREAT | O_TRUNC)) == 0) return 0;
  long error = guard_file(folder, real, (flags & O_NOFOLLOW) == 0);
  /* /dev/null may be written, but not changed. */
  if (error != -ENOENT || (flags & O_CREAT) == 0) return error == -EPERM ? 0 : error;
  /* The kernel would create the target of a dangling link, wherever that is. */
  if (RAW(newfstatat, folder, real, &(struct stat){0}, AT_SYMLINK_NOFOLLOW) == 0) return -EROFS;
  return (error = guard_entry(folder, real)) < 0 ? error : require_space(folder, real);
}

long sys_openat(int folder, const char *path, int flags, int mode) {
  const char *real = real_path(folder, path, 0);
  if (flags & O_PATH) return within_limit(RAW(openat, folder, real, flags));
  long error = guard_open(folder, real, flags);
  if (error < 0) return error;
  if (real != NULL && strcmp(real, "/proc/self/maps") == 0) return within_limit(open_memory_map(flags));
  struct stat status = {0};
  bool exists = RAW(newfstatat, folder, real, &status, 0) == 0;
  if (S_ISFIFO(status.st_mode)) return within_limit(open_named_pipe(folder, real, flags));
  int emulated = O_DIRECT | ((flags & O_ACCMODE) == O_RDONLY ? 0 : O_TRUNC);
  /* Direct writes are not durable either, and not every file system allows them. */
  long fd = within_limit(RAW(openat, folder, real, flags & ~emulated, mode));
  if (fd < 0) return fd;
  skip_earlier_errors((int)fd);
  if (!exists) journal_creation(folder, real);
  if (!exists) stamp((int)fd, NULL), stamp_parent(folder, real);
  else if (flags & O_TRUNC && S_ISREG(status.st_mode)) sys_ftruncate((int)fd, 0);
  return fd;
}

long sys_truncate(const char *path, int64_t size) {
  long fd = sys_openat(AT_FDCWD, path, O_WRONLY | O_CLOEXEC, 0);
  if (fd < 0) return fd;
  long result = sys_ftruncate((int)fd, size);
  RAW(close, fd);
  return result;
}

long sys_utimensat(int folder, const char *path, const struct timespec times[2], int flags) {
  const char *real = real_path(folder, path, 0);
  long error = real == NULL ? guard_descriptor(folder) : guard_file(folder, real, (flags & AT_SYMLINK_NOFOLLOW) == 0);
  if (error < 0) return error;
  struct timespec time = times == NULL || times[1].tv_nsec == UTIME_NOW ? timespec_of(shared->wall) : times[1];
  if (time.tv_nsec == UTIME_OMIT) return 0;
  return RAW(utimensat, folder, real, ((struct timespec[]){{0, UTIME_OMIT}, stored_time(time)}), flags);
}

/* Any entry that is refused here exists, and is not being created. */
static long guard_existing(int folder, const char *real) {
  long error = guard_entry(folder, real);
  return error == -EEXIST ? -EROFS : error;
}

long sys_renameat(const struct call *call) {
  const long *a = call->arguments;
  const char *from = real_path((int)a[0], (const char *)a[1], 0), *to = real_path((int)a[2], (const char *)a[3], 1);
  long error = guard_existing((int)a[0], from);
  if (error == 0) error = guard_existing((int)a[2], to);
  if (error == 0)
    error = journaled_rename((int)a[0], from, (int)a[2], to, call->number == SYS_renameat2 ? (unsigned)a[4] : 0);
  if (error < 0) return error;
  stamp_parent((int)a[0], from), stamp_parent((int)a[2], to);
  struct stat moved;
  if (RAW(newfstatat, a[2], to, &moved, AT_SYMLINK_NOFOLLOW) < 0 || S_ISDIR(moved.st_mode))
    shared->has_moved_folder = true;
  return 0;
}

long sys_linkat(int from_folder, const char *from, int to_folder, const char *to, int flags) {
  from = real_path(from_folder, from, 0), to = real_path(to_folder, to, 1);
  if (from == NULL) return -EFAULT;
  /* A write through the new link would change the original. */
  long error =
      from[0] == '\0' ? guard_descriptor(from_folder) : guard_file(from_folder, from, flags & AT_SYMLINK_FOLLOW);
  if (error < 0) return error == -EROFS ? -EXDEV : error;
  if ((error = guard_entry(to_folder, to)) == 0) error = require_space(to_folder, to);
  if (error == 0) error = RAW(linkat, from_folder, from, to_folder, to, flags);
  if (error == 0) journal_creation(to_folder, to);
  if (error == 0) stamp_parent(to_folder, to);
  return error;
}

/* The kernel follows the link, so its target must be a real path. */
long sys_symlinkat(const char *target, int folder, const char *path) {
  target = real_path(folder, target, 0), path = real_path(folder, path, 1);
  long error = guard_entry(folder, path);
  if (error == 0) error = require_space(folder, path);
  if (error == 0) error = RAW(symlinkat, target, folder, path);
  if (error == 0) journal_creation(folder, path);
  if (error == 0) stamp_parent(folder, path);
  return error;
}

long pass_with_path(struct call *call, enum effect effect) {
  int folder = (int)call->arguments[0];
  const char *real = real_path(folder, (const char *)call->arguments[1], 0);
  call->arguments[1] = (long)real;
  long result = effect == READS          ? 0
                : effect == CHANGES_FILE ? guard_file(folder, real, true)
                                         : guard_entry(folder, real);
  if (result == -EEXIST && call->number == SYS_unlinkat) return -EROFS;
  bool removes = call->number == SYS_unlinkat, creates = effect == CHANGES_ENTRY && !removes;
  if (result == 0 && creates) result = require_space(folder, real);
  if (result == 0) result = removes ? journaled_unlink(folder, real, (int)call->arguments[2]) : pass_through(call);
  if (result == 0 && creates) journal_creation(folder, real);
  if (result == 0 && effect == CHANGES_ENTRY) stamp_parent(folder, real);
  return result;
}
