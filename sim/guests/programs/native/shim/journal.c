/* Tells the supervisor how to undo the creation, removal or renaming of a file. See `../common/disk.h`. */
#include "shim.h"
#include <stdio.h>

static struct name_notice notice;

/* The path of an entry, without links or dots. Returns false if it has none that fits. */
static bool put_path(char *buffer, size_t size, int folder, const char *real) {
  static char name[MAX_PATH];
  name[0] = buffer[0] = '\0';
  append(name, sizeof name, real);
  size_t end = strlen(name);
  while (end > 1 && name[end - 1] == '/') name[--end] = '\0';
  while (end > 0 && name[end - 1] != '/') end--;
  char first = name[end];
  name[end] = '\0';
  long parent = RAW(openat, folder, end == 0 ? "." : name, O_PATH | O_CLOEXEC);
  name[end] = first;
  if (parent < 0) return false;
  bool fits =
      append(buffer, size, path_of((int)parent)) && append(buffer, size, "/") && append(buffer, size, name + end);
  RAW(close, parent);
  return fits;
}

static char *second_path(void) { return notice.paths + strlen(notice.paths) + 1; }

static bool put_first_path(int folder, const char *real) {
  bool fits = put_path(notice.paths, sizeof notice.paths / 2, folder, real);
  second_path()[0] = '\0';
  return fits;
}

/* `removed` is a descriptor of the file that lost its name, or negative. It is closed. */
static void record(enum file_notice kind, bool has_paths, long removed) {
  const char *second = second_path();
  /* What cannot be undone must not be preceded by anything that can. */
  if (!has_paths) commit_journal(shared->last_order);
  else if (!is_always_durable(notice.paths) || (second[0] != '\0' && !is_always_durable(second))) {
    notice.order = add_to_journal();
    notice.committed_order = shared->disk.committed_order;
    uint32_t length = (uint32_t)(second + strlen(second) + 1 - (char *)&notice);
    notify((struct message){NOTICE_FILE, 0, length, {kind}}, &notice, removed < 0 ? -1 : (int)removed);
  }
  if (removed >= 0) RAW(close, removed);
}

/* Keeps the file that is about to lose its name. */
static long hold(int folder, const char *real, struct stat *status) {
  long fd = RAW(openat, folder, real, O_PATH | O_NOFOLLOW | O_CLOEXEC);
  notice.has_links = fd >= 0 && RAW(fstat, fd, status) == 0 && !S_ISDIR(status->st_mode) && status->st_nlink > 1;
  return fd;
}

long require_space(int folder, const char *real) {
  if (!shared->is_disk_full || RAW(newfstatat, folder, real, &(struct stat){0}, AT_SYMLINK_NOFOLLOW) == 0) return 0;
  return put_first_path(folder, real) && !is_in_memory(notice.paths) ? -ENOSPC : 0;
}

void journal_creation(int folder, const char *real) { record(NAME_CREATED, put_first_path(folder, real), -1); }

long journaled_unlink(int folder, const char *real, int flags) {
  long removed = hold(folder, real, &(struct stat){0});
  bool has_path = removed >= 0 && put_first_path(folder, real);
  long error = RAW(unlinkat, folder, real, flags);
  if (error == 0) record(NAME_REMOVED, has_path, removed);
  else if (removed >= 0) RAW(close, removed);
  return error;
}

long journaled_rename(int from_folder, const char *from, int to_folder, const char *to, unsigned flags) {
  struct stat moved = {0}, old = {0};
  RAW(newfstatat, from_folder, from, &moved, AT_SYMLINK_NOFOLLOW);
  long replaced = flags & RENAME_EXCHANGE ? -1 : hold(to_folder, to, &old);
  bool has_paths = put_first_path(from_folder, from) && put_path(second_path(), sizeof notice.paths / 2, to_folder, to);
  long error = RAW(renameat2, from_folder, from, to_folder, to, flags);
  /* Renaming a file to another of its own names does nothing. */
  if (error < 0 || (replaced >= 0 && old.st_ino == moved.st_ino && old.st_dev == moved.st_dev)) {
    if (replaced >= 0) RAW(close, replaced);
    return error;
  }
  /* ext4's `auto_da_alloc` writes a file that replaces another before it commits the rename. */
  struct file *file = file_with(&moved);
  if (replaced >= 0 && file != NULL) flush_with_commit(file);
  record(flags & RENAME_EXCHANGE ? NAMES_EXCHANGED : NAME_MOVED, has_paths, replaced);
  return 0;
}
