/* The uncommitted part of the journal of names, and how a crash undoes it. See `../common/disk.h`. */
#include "supervisor.h"
#include <sys/sendfile.h>

static struct change {
  enum file_notice kind;
  uint64_t order;
  /* The file that lost its name, or -1. */
  int removed;
  bool has_links;
  /* One allocation. `to` is empty unless it is a rename. */
  char *path, *to;
  /* Whether each of them existed just before the crash. */
  bool had_path, had_to;
} * changes;
static size_t count, capacity;

void forget_name_changes(uint64_t order) {
  size_t done = 0;
  for (; done < count && changes[done].order <= order; done++) {
    if (changes[done].removed >= 0) check(close(changes[done].removed), "close");
    free(changes[done].path);
  }
  count -= done;
  if (done > 0) memmove(changes, changes + done, count * sizeof *changes);
}

void add_name_change(enum file_notice kind, const char *bytes, size_t length, int removed) {
  static struct name_notice notice;
  memcpy(&notice, bytes, length);
  forget_name_changes(notice.committed_order);
  if (count == capacity) changes = resize(changes, (capacity = 2 * count + 16) * sizeof *changes);
  size_t path_bytes = length - offsetof(struct name_notice, paths);
  char *path = memcpy(resize(NULL, path_bytes), notice.paths, path_bytes);
  changes[count++] = (struct change){kind, notice.order, removed, notice.has_links, path, path + strlen(path) + 1};
}

uint64_t random_commit(void) {
  size_t kept = (size_t)random_below((int64_t)count + 2);
  return kept == 0 ? 0 : kept > count ? shared->last_order : changes[kept - 1].order;
}

static void copy_contents(int removed, const char *path, const struct stat *status) {
  int to = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (to < 0) return;
  int from = reopen(removed, O_RDONLY);
  for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
    off_t hole = check(lseek(from, at, SEEK_HOLE), path);
    check(lseek(to, at, SEEK_SET), path);
    while (at < hole) check(sendfile(to, from, &at, (size_t)(hole - at)), path);
  }
  check(ftruncate(to, status->st_size), path);
  check(close(from), "close");
  check(close(to), "close");
}

/* Earlier removals of the same file must link to its copy. */
static void replace_handles(const struct stat *old, const char *path) {
  for (struct change *change = changes; change < changes + count; change++) {
    struct stat status;
    if (!change->has_links || fstat(change->removed, &status) < 0) continue;
    if (status.st_ino != old->st_ino || status.st_dev != old->st_dev) continue;
    check(close(change->removed), "close");
    change->removed = (int)check(open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC), path);
  }
}

/* The kernel cannot link a file again that has lost its last name, so that one is copied. */
static void restore(struct change *change, const char *path) {
  struct stat status;
  check(fstat(change->removed, &status), path);
  remove_tree(AT_FDCWD, path);
  if (change->has_links && linkat(AT_FDCWD, link_of(change->removed), AT_FDCWD, path, AT_SYMLINK_FOLLOW) == 0) return;
  char target[MAX_PATH] = "";
  if (S_ISREG(status.st_mode)) copy_contents(change->removed, path, &status);
  else if (S_ISDIR(status.st_mode)) mkdir(path, 0700);
  else if (!S_ISLNK(status.st_mode)) mknod(path, status.st_mode, 0);
  else if (readlinkat(change->removed, "", target, sizeof target - 1) < 0 || symlink(target, path) < 0) return;
  struct stat copy;
  if (lstat(path, &copy) < 0) return;
  if (!S_ISLNK(status.st_mode)) check(chmod(path, status.st_mode & 07777), path);
  move_inode(&status, &copy);
  replace_handles(&status, path);
}

/* The path had no links when it was recorded. One that has now could lead out of the instance's folder. */
static bool has_own_parent(const char *path) {
  char parent[MAX_PATH], resolved[MAX_PATH];
  snprintf(parent, sizeof parent, "%.*s", (int)(strrchr(path, '/') - path), path);
  size_t length = strlen(shared->writable_folder);
  bool is_inside = strncmp(path, shared->writable_folder, length) == 0 && path[length] == '/';
  return is_inside && realpath(parent, resolved) != NULL && strcmp(parent, resolved) == 0;
}

/* Changes that are not in the journal, such as a bound socket, may be in the way. */
static void undo(struct change *change) {
  if (!has_own_parent(change->path) || (change->to[0] != '\0' && !has_own_parent(change->to))) return;
  if (change->kind == NAME_CREATED) remove_tree(AT_FDCWD, change->path);
  else if (change->kind == NAME_REMOVED) restore(change, change->path);
  else if (change->kind == NAMES_EXCHANGED) renameat2(AT_FDCWD, change->to, AT_FDCWD, change->path, RENAME_EXCHANGE);
  else if (rename(change->to, change->path) == 0 && change->removed >= 0) restore(change, change->to);
}

static bool exists(const char *path) { return lstat(path, &(struct stat){0}) == 0; }

static void report_name(const char *path, bool existed) {
  if (exists(path)) report_loss(existed ? LOST_REPLACEMENT : LOST_REMOVAL, path);
  else if (existed) report_loss(LOST_CREATION, path);
}

void undo_name_changes(void) {
  forget_name_changes(shared->disk.committed_order);
  for (size_t at = 0; at < count; at++) {
    changes[at].had_path = exists(changes[at].path);
    changes[at].had_to = exists(changes[at].to);
  }
  for (size_t at = count; at > 0; at--) undo(&changes[at - 1]);
  for (size_t at = count; at > 0; at--) {
    report_name(changes[at - 1].to, changes[at - 1].had_to);
    report_name(changes[at - 1].path, changes[at - 1].had_path);
  }
}

void keep_name_changes(void) {
  KEEP(count);
  if (count > capacity) changes = resize(changes, (capacity = count) * sizeof *changes);
  keep_bytes(changes, count * sizeof *changes);
  for (size_t at = 0; at < count; at++) {
    struct change *change = &changes[at];
    size_t bytes = is_resuming() ? 0 : strlen(change->path) + strlen(change->to) + 2;
    KEEP(bytes);
    if (is_resuming()) change->path = resize(NULL, bytes);
    keep_bytes(change->path, bytes);
    change->to = change->path + strlen(change->path) + 1;
    keep_descriptor(&change->removed, -1);
  }
}
