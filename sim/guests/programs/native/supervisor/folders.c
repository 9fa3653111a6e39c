/* Removes folders, and makes one folder equal to another by copying only the files that differ. */
#include "supervisor.h"
#include <dirent.h>
#include <sys/sendfile.h>

static bool is_dots(const char *name) { return strcmp(name, ".") == 0 || strcmp(name, "..") == 0; }

#define EACH_ENTRY(folder, entry) \
  for (struct dirent * entry; (entry = readdir(folder)) != NULL;) \
    if (!is_dots(entry->d_name))

static DIR *open_folder(int parent, const char *name) {
  int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  return fd < 0 ? NULL : fdopendir(fd);
}

/* It is also part of shutting down, so it goes on after an error. What remains makes the next copy fail. */
void remove_tree(int parent, const char *name) {
  if (unlinkat(parent, name, 0) == 0 || errno != EISDIR) return;
  fchmodat(parent, name, 0700, 0);
  DIR *folder = open_folder(parent, name);
  if (folder == NULL) return;
  EACH_ENTRY(folder, entry) remove_tree(dirfd(folder), entry->d_name);
  closedir(folder);
  unlinkat(parent, name, AT_REMOVEDIR);
}

static int64_t nanoseconds_of(struct timespec time) { return time.tv_sec * SECOND + time.tv_nsec; }

/* When this mirroring and the one before made their last copies. Every write and rename sets a later change time. */
static int64_t last_change, previous_change;

/* The modification time of every copy, which any write replaces. Programs do not see it. */
#define COPY_TIME 1000000000

static bool is_copy(const struct stat *copy, const struct stat *original) {
  return copy->st_mode == original->st_mode && copy->st_size == original->st_size && copy->st_mtime == COPY_TIME &&
         nanoseconds_of(copy->st_ctim) <= previous_change;
}

/* Most files need only this one call. Renaming a folder would move them without changing their times. */
static bool is_untouched(int folder, const char *name) {
  struct stat copy;
  return !shared->has_moved_folder && fstatat(folder, name, &copy, AT_SYMLINK_NOFOLLOW) == 0 && S_ISREG(copy.st_mode) &&
         nanoseconds_of(copy.st_ctim) < previous_change;
}

static bool exists(int folder, const char *name) {
  return fstatat(folder, name, &(struct stat){0}, AT_SYMLINK_NOFOLLOW) == 0;
}

static void copy_file(int from_folder, int to_folder, const char *name, const struct stat *original) {
  int from = (int)check(openat(from_folder, name, O_RDONLY | O_CLOEXEC), name);
  int to = (int)check(openat(to_folder, name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), name);
  while (check(sendfile(to, from, NULL, 1 << 30), name) > 0) continue;
  check(fchmod(to, original->st_mode), name);
  check(futimens(to, (struct timespec[]){{COPY_TIME, 0}, {COPY_TIME, 0}}), name);
  struct stat copy;
  check(fstat(to, &copy), name);
  last_change = MAX(last_change, nanoseconds_of(copy.st_ctim));
  check(close(from), "close");
  check(close(to), "close");
}

static void copy_link(int from_folder, int to_folder, const char *name) {
  char target[MAX_PATH];
  target[check(readlinkat(from_folder, name, target, sizeof target - 1), name)] = '\0';
  check(symlinkat(target, to_folder, name), name);
}

static void mirror_entry(int from_parent, const char *from_name, int to_parent, const char *to_name);

static void mirror_folder(int from_parent, const char *from_name, int to_parent, const char *to_name) {
  DIR *from = open_folder(from_parent, from_name), *to = open_folder(to_parent, to_name);
  if (from == NULL || to == NULL) fail(from_name);
  int missing = 0;
  EACH_ENTRY(from, entry) missing++;
  /* A copy replaces its entry, which `readdir` might then return again. */
  struct dirent **entries;
  int count = (int)check(scandirat(dirfd(to), ".", &entries, NULL, NULL), to_name);
  for (int at = 0; at < count; free(entries[at++])) {
    const char *name = entries[at]->d_name;
    if (is_dots(name)) continue;
    if (is_untouched(dirfd(to), name)) {
      missing--;
    } else if (exists(dirfd(from), name)) {
      mirror_entry(dirfd(from), name, dirfd(to), name);
      missing--;
    } else {
      remove_tree(dirfd(to), name);
    }
  }
  free(entries);
  rewinddir(from);
  if (missing > 0)
    EACH_ENTRY(from, entry) {
      if (!exists(dirfd(to), entry->d_name)) mirror_entry(dirfd(from), entry->d_name, dirfd(to), entry->d_name);
    }
  check(closedir(from), "closedir");
  check(closedir(to), "closedir");
}

static void mirror_entry(int from_parent, const char *from_name, int to_parent, const char *to_name) {
  struct stat original, copy = {0};
  check(fstatat(from_parent, from_name, &original, AT_SYMLINK_NOFOLLOW), from_name);
  if (fstatat(to_parent, to_name, &copy, AT_SYMLINK_NOFOLLOW) < 0 && errno != ENOENT) fail(to_name);
  if (S_ISREG(original.st_mode) && !shared->has_moved_folder && is_copy(&copy, &original)) return;
  if (!S_ISDIR(original.st_mode) || copy.st_mode != original.st_mode) {
    remove_tree(to_parent, to_name);
    if (S_ISDIR(original.st_mode)) check(mkdirat(to_parent, to_name, 0700), to_name);
  }
  if (S_ISREG(original.st_mode)) copy_file(from_parent, to_parent, from_name, &original);
  if (S_ISLNK(original.st_mode)) copy_link(from_parent, to_parent, from_name);
  if (!S_ISDIR(original.st_mode)) return;
  mirror_folder(from_parent, from_name, to_parent, to_name);
  if (copy.st_mode != original.st_mode) check(fchmodat(to_parent, to_name, original.st_mode, 0), to_name);
}

void mirror(const char *from, const char *to) {
  previous_change = last_change;
  mirror_entry(AT_FDCWD, from, AT_FDCWD, to);
  shared->has_moved_folder = false;
  forget_tree();
}
