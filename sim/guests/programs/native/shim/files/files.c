/* System calls that open a file or enter a folder by its path. */
#include "../shim.h"
#include <sys/inotify.h>

#define PATH_ONLY_FLAGS (O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW)
/* These are ours to carry out. */
#define WITHHELD_FLAGS (O_DIRECT | O_NOATIME | O_CREAT | O_EXCL | O_TRUNC)

static struct place place;

static bool is_harmless_device(const struct statx *status) {
  enum { MEMORY = 1, NUL = 3, ZERO = 5, FULL = 7, URANDOM = 9 };
  uint32_t minor = status->stx_rdev_minor;
  return S_ISCHR(status->stx_mode) && status->stx_rdev_major == MEMORY &&
         (minor == NUL || minor == ZERO || (minor >= FULL && minor <= URANDOM));
}

static int access_for(int flags) {
  int mode = flags & O_ACCMODE;
  return (mode != O_WRONLY ? R_OK : 0) | (mode != O_RDONLY || flags & O_TRUNC ? W_OK : 0);
}

static long check_opening(int flags) {
  const struct node *node = place.at.node;
  if (flags & O_CREAT && is_folder(node)) return -EISDIR;
  if (flags & O_DIRECTORY && !is_folder(node)) return -ENOTDIR;
  if (flags & O_PATH) return 0;
  if (S_ISLNK(node->mode)) return -ELOOP;
  if (is_folder(node) && access_for(flags) & W_OK) return -EISDIR;
  bool is_device = S_ISCHR(node->mode) || S_ISBLK(node->mode);
  if (is_device && !is_harmless_device(&place.status)) return -ENXIO;
  long error = check_access(node, access_for(flags));
  return error == 0 && flags & O_NOATIME && !acts_as_owner(node) ? -EPERM : error;
}

static long open_generated(int flags) {
  struct node shown = *place.at.node;
  long fd = S_ISLNK(shown.mode) ? -ELOOP : proc_open(place.path, flags);
  if (fd < 0) return fd;
  require(real_status((int)fd, "", AT_EMPTY_PATH, &place.status), "opening a file of /proc");
  if (find_node(&place.status) == NULL) clone_node(&shown, &place.status);
  return fd;
}

static long open_existing(int flags) {
  long error = check_opening(flags);
  if (error < 0) return error;
  uint32_t mode = place.at.node->mode;
  if (place.at.node->kind == NODE_GENERATED && !S_ISDIR(mode) && !place.is_descriptor) return open_generated(flags);
  bool truncates = flags & O_TRUNC && S_ISREG(mode);
  /* Even a reader of a named pipe changes it. */
  bool needs_copy = S_ISDIR(mode) || S_ISFIFO(mode) || (S_ISREG(mode) && access_for(flags) & W_OK);
  if (needs_copy && (error = copy_up(&place, !truncates)) < 0) return error;
  if (S_ISFIFO(mode) && place.at.node->kind != NODE_ANONYMOUS && (flags & O_PATH) == 0)
    return open_named_pipe(place.real, flags & ~WITHHELD_FLAGS);
  long fd = RAW(openat, AT_FDCWD, place.real, flags & ~WITHHELD_FLAGS);
  if (fd >= 0 && S_ISREG(mode)) skip_earlier_errors((int)fd);
  if (fd >= 0 && truncates) truncate_path(place.real, 0);
  return fd;
}

static long create_file(int flags, uint32_t mode) {
  long error = prepare_entry(&place);
  if (error < 0) return error;
  long fd = RAW(openat, AT_FDCWD, place.real, (flags & ~WITHHELD_FLAGS) | O_CREAT | O_EXCL, real_mode(mode));
  if (fd >= 0) finish_entry(&place, mode);
  return fd;
}

static long create_unnamed_file(int flags, uint32_t mode) {
  if ((flags & O_ACCMODE) == O_RDONLY) return -EINVAL;
  long error = is_folder(place.at.node) ? check_access(place.at.node, W_OK | X_OK) : -ENOTDIR;
  if (error < 0 || (error = copy_up(&place, true)) < 0) return error;
  long fd = RAW(openat, AT_FDCWD, place.real, flags & ~(O_DIRECT | O_NOATIME), real_mode(mode));
  if (fd >= 0) adopt_entry(link_to((int)fd), 0, place.at.node, mode);
  return fd;
}

static long open_path(int folder, const char *path, int flags, int mode) {
  if (flags & O_CREAT && flags & O_DIRECTORY) return -EINVAL;
  bool is_exclusive = flags & O_CREAT && flags & O_EXCL;
  int lookup = (flags & O_CREAT ? CREATES_FILE : 0) | (flags & O_NOFOLLOW || is_exclusive ? AT_SYMLINK_NOFOLLOW : 0);
  long error = resolve(folder, path, lookup, &place);
  if (error < 0) return error;
  uint32_t file_mode = S_IFREG | ((uint32_t)mode & ALLPERMS);
  if (place.at.node == NULL) return flags & O_CREAT ? within_limit(create_file(flags, file_mode)) : -ENOENT;
  if (is_exclusive) return -EEXIST;
  return within_limit((flags & O_TMPFILE) == O_TMPFILE ? create_unnamed_file(flags, file_mode) : open_existing(flags));
}

long sys_openat(int folder, const char *path, int flags, int mode) {
  if (flags & O_PATH) flags &= PATH_ONLY_FLAGS;
  long fd = open_path(folder, path, flags, mode);
  if (fd >= 0 && flags & O_DIRECT) set_status_flags((int)fd, flags);
  return fd;
}

long sys_truncate(const char *path, int64_t size) {
  long error = size < 0 ? -EINVAL : resolve_existing(AT_FDCWD, path, 0, &place);
  if (error < 0) return error;
  if (!S_ISREG(place.at.node->mode) && !is_folder(place.at.node)) return -EINVAL;
  if ((error = check_opening(O_WRONLY)) == 0) error = copy_up(&place, true);
  return error < 0 ? error : truncate_path(place.real, size);
}

/* `error` is the result of the lookup. */
static long check_entering(long error) {
  if (error < 0) return error;
  return is_folder(place.at.node) ? check_access(place.at.node, X_OK) : -ENOTDIR;
}

long sys_chdir(const char *path) {
  long error = check_entering(resolve_existing(AT_FDCWD, path, 0, &place));
  if (error == 0) error = copy_up(&place, true);
  return error < 0 ? error : RAW(chdir, place.real);
}

long sys_chroot(const char *path) {
  long error = check_entering(resolve_existing(AT_FDCWD, path, 0, &place));
  if (error < 0) return error;
  if (!is_capable(CAP_SYS_CHROOT)) return -EPERM;
  if (place.is_descriptor) return -ENOENT;
  if (place.at.length >= sizeof own_credentials()->root) return -ENAMETOOLONG;
  memcpy(own_credentials()->root, place.path, place.at.length + 1);
  return 0;
}

long sys_fchdir(int fd) {
  long error = fd < 0 ? -EBADF : check_entering(resolve_descriptor(fd, &place));
  return error < 0 ? error : RAW(fchdir, fd);
}

/* A watch on a lower file would miss the program's changes, and report what the real machine does. */
long sys_inotify_add_watch(int fd, const char *path, uint32_t mask) {
  long error = resolve_existing(AT_FDCWD, path, mask & IN_DONT_FOLLOW ? AT_SYMLINK_NOFOLLOW : 0, &place);
  if (error == 0) error = check_access(place.at.node, R_OK);
  if (error == 0) error = copy_up(&place, true);
  /* The kernel would report a later copy as a new file. */
  if (error == 0 && place.at.has_lower) error = copy_up_entries(&place);
  if (error == 0) place.at.node->is_watched = shared->has_watched_files = true;
  return error < 0 ? error : RAW(inotify_add_watch, fd, place.real, mask);
}
