/* Tells the supervisor how to undo the creation, removal or renaming of a file. See `../common/disk.h`. */
#include "../inspect/marks.h"
#include <stdio.h>

static struct name_notice notice;

/* inotify reports the end of a file only when nothing holds it, so the removal of a watched one is durable at once. */
static bool lets_go(long removed) {
  struct stat status;
  if (removed < 0 || notice.has_links || RAW(fstat, removed, &status) < 0) return false;
  const struct node *node = known_node(status.st_dev, status.st_ino);
  if (node == NULL || !node->is_watched) return false;
  commit_journal(shared->last_order);
  ask_supervisor(FILE_GONE, file_with(&status), WHOLE_FILE);
  return true;
}

/* `to` is empty unless it is a rename. `removed` is a descriptor of the file that lost its name, or negative. */
static void record(enum file_notice kind, const char *path, const char *to, long removed) {
  if (is_always_durable(path) && (to[0] == '\0' || is_always_durable(to))) return;
  if (lets_go(removed)) return;
  size_t first = strlen(path) + 1, second = strlen(to) + 1;
  /* What cannot be undone must not be preceded by anything that can. */
  if (first + second > sizeof notice.paths) return commit_journal(shared->last_order);
  memcpy(notice.paths, path, first);
  memcpy(notice.paths + first, to, second);
  notice.order = add_to_journal();
  notice.committed_order = shared->disk.committed_order;
  uint32_t length = (uint32_t)(offsetof(struct name_notice, paths) + first + second);
  notify((struct message){NOTICE_FILE, 0, length, {kind}}, &notice, removed < 0 ? -1 : (int)removed);
}

/* Keeps the file that is about to lose its name, or returns -ENOENT. */
static long hold(const char *real) {
  struct stat status;
  long fd = RAW(openat, AT_FDCWD, real, O_PATH | O_NOFOLLOW | O_CLOEXEC);
  notice.has_links = fd >= 0 && RAW(fstat, fd, &status) == 0 && !S_ISDIR(status.st_mode) && status.st_nlink > 1;
  return fd == -ENOENT ? fd : require(fd, "keeping a removed file");
}

long require_space(const char *real) { return shared->is_disk_full && !is_in_memory(real) ? -ENOSPC : 0; }

void journal_creation(const char *real) {
  record(NAME_CREATED, real, "", -1);
  mark_path(MARK_CREATE, real, "");
}

long journaled_unlink(const char *real, int flags) {
  long removed = hold(real);
  if (removed < 0) return removed;
  long error = RAW(unlinkat, AT_FDCWD, real, flags);
  if (error == 0) record(NAME_REMOVED, real, "", removed);
  if (error == 0) mark_path(MARK_REMOVE, real, "");
  RAW(close, removed);
  return error;
}

/* ext4's `auto_da_alloc` writes a file that replaces another before it commits the rename. */
static void flush_replacement(const char *real) {
  struct stat status;
  struct file *file = RAW(newfstatat, AT_FDCWD, real, &status, AT_SYMLINK_NOFOLLOW) < 0 ? NULL : file_with(&status);
  if (file == NULL) return;
  scan_mappings(file, WHOLE_FILE);
  flush_with_commit(file);
}

long journaled_rename(const char *from, const char *to, unsigned flags) {
  long replaced = flags & RENAME_EXCHANGE ? -1 : hold(to);
  long error = RAW(renameat2, AT_FDCWD, from, AT_FDCWD, to, flags);
  if (error == 0 && replaced >= 0) flush_replacement(to);
  if (error == 0) record(flags & RENAME_EXCHANGE ? NAMES_EXCHANGED : NAME_MOVED, from, to, replaced);
  if (error == 0) mark_path(MARK_RENAME, from, to);
  if (replaced >= 0) RAW(close, replaced);
  return error;
}
