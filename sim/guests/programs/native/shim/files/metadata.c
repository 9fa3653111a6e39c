/* Changes to a file's mode, owner and times. */
#include "../shim.h"

#define PATH_FLAGS (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH)

static struct place place;

void stamp(int fd) {
  struct node *node = node_at(fd, &place.status);
  if (node != NULL) mark_modified(node);
}

long resolve_for_change(int folder, const char *path, int flags, struct place *found) {
  if (flags & ~PATH_FLAGS) return -EINVAL;
  if (path == NULL && folder == AT_FDCWD) return -EFAULT;
  if (path == NULL && RAW(fcntl, folder, F_GETFL) & O_PATH) return -EBADF;
  long error = path == NULL ? resolve_descriptor(folder, found) : resolve_existing(folder, path, flags, found);
  if (error < 0) return error;
  return found->at.node->kind == NODE_GENERATED ? -EPERM : found->at.node->is_read_only ? -EROFS : 0;
}

/* The real call keeps the mode in cached copies of the disk, and makes inotify report the change. */
static void commit(uint32_t mode) {
  struct node *node = place.at.node;
  node->mode = mode;
  mark_changed(node);
  if (node->kind == NODE_PRIVATE && !S_ISLNK(mode)) RAW(fchmodat, AT_FDCWD, place.real, real_mode(mode));
}

long sys_chmod(int folder, const char *path, uint32_t mode, int flags) {
  long error = resolve_for_change(folder, path, flags, &place);
  if (error < 0) return error;
  if (S_ISLNK(place.at.node->mode)) return -EOPNOTSUPP;
  if (!acts_as_owner(place.at.node)) return -EPERM;
  if ((error = copy_up(&place, true)) < 0) return error;
  if (!may_set_group_bit(place.at.node->group)) mode &= ~(uint32_t)S_ISGID;
  commit((place.at.node->mode & S_IFMT) | (mode & ALLPERMS));
  return 0;
}

static bool may_change_owner(const struct node *node, uint32_t user, uint32_t group) {
  if (is_capable(CAP_CHOWN) || (user == UNCHANGED && group == UNCHANGED)) return true;
  if (own_credentials()->user.file != node->user || (user != UNCHANGED && user != node->user)) return false;
  return group == UNCHANGED || group == node->group || is_in_group(own_credentials(), group);
}

long sys_chown(int folder, const char *path, uint32_t user, uint32_t group, int flags) {
  long error = resolve_for_change(folder, path, flags, &place);
  if (error < 0) return error;
  if (!may_change_owner(place.at.node, user, group)) return -EPERM;
  if ((error = copy_up(&place, true)) < 0) return error;
  struct node *node = place.at.node;
  if (user != UNCHANGED) node->user = user;
  if (group != UNCHANGED) node->group = group;
  uint32_t cleared = is_folder(node) ? 0 : S_ISUID | (node->mode & S_IXGRP ? S_ISGID : 0);
  commit(node->mode & ~cleared);
  return 0;
}

static bool is_valid(struct timespec time) {
  return time.tv_nsec == UTIME_NOW || time.tv_nsec == UTIME_OMIT || (time.tv_nsec >= 0 && time.tv_nsec < SECOND);
}

static void set_time(struct timespec *time, struct timespec given) {
  if (given.tv_nsec != UTIME_OMIT) *time = given.tv_nsec == UTIME_NOW ? timespec_of(shared->wall) : given;
}

long sys_utimensat(int folder, const char *path, const struct timespec times[2], int flags) {
  static const struct timespec now[] = {{0, UTIME_NOW}, {0, UTIME_NOW}};
  if (times == NULL) times = now;
  if (times[0].tv_nsec == UTIME_OMIT && times[1].tv_nsec == UTIME_OMIT) return 0;
  long error = resolve_for_change(folder, path, flags, &place);
  if (error < 0) return error;
  if (!is_valid(times[0]) || !is_valid(times[1])) return -EINVAL;
  bool is_touch = times[0].tv_nsec == UTIME_NOW && times[1].tv_nsec == UTIME_NOW;
  if (!acts_as_owner(place.at.node)) error = is_touch ? check_access(place.at.node, W_OK) : -EPERM;
  if (error < 0 || (error = copy_up(&place, true)) < 0) return error;
  set_time(&place.at.node->accessed, times[0]);
  set_time(&place.at.node->modified, times[1]);
  commit(place.at.node->mode);
  return 0;
}

long sys_futimesat(int folder, const char *path, const struct timeval times[2]) {
  if (times == NULL) return sys_utimensat(folder, path, NULL, 0);
  struct timespec exact[2];
  for (int at = 0; at < 2; at++) {
    if (times[at].tv_usec < 0 || times[at].tv_usec >= SECOND / MICROSECOND) return -EINVAL;
    exact[at] = (struct timespec){times[at].tv_sec, times[at].tv_usec * MICROSECOND};
  }
  return sys_utimensat(folder, path, exact, 0);
}

long sys_utime(const char *path, const time_t times[2]) {
  return sys_utimensat(AT_FDCWD, path, times == NULL ? NULL : (struct timespec[]){{times[0], 0}, {times[1], 0}}, 0);
}
