/* Makes one folder equal to another by copying only the files that changed. */
#define _GNU_SOURCE
#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

/* Both copies of a file get this modification time. Any write replaces it. */
static const struct timespec UNCHANGED[2] = { { 1, 0 }, { 1, 0 } };

#define EACH_ENTRY(folder, entry) \
  for (struct dirent *entry; (entry = readdir(folder));) \
    if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)

static DIR *open_folder(int parent, const char *name) {
  int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  return fd < 0 ? NULL : fdopendir(fd);
}

/* Never follows a symbolic link. */
void remove_tree(int parent, const char *name) {
  DIR *folder = open_folder(parent, name);
  if (folder) {
    EACH_ENTRY(folder, entry) remove_tree(dirfd(folder), entry->d_name);
    closedir(folder);
  }
  unlinkat(parent, name, folder ? AT_REMOVEDIR : 0);
}

static int copy_file(int from_folder, int to_folder, const char *name, off_t size) {
  remove_tree(to_folder, name);
  int from = openat(from_folder, name, O_RDONLY), to = openat(to_folder, name, O_WRONLY | O_CREAT | O_EXCL, 0600);
  off_t done = 0;
  while (done < size && sendfile(to, from, &done, size - done) > 0) {}
  futimens(from, UNCHANGED);
  int is_copied = futimens(to, UNCHANGED) == 0 && done == size;
  close(from);
  close(to);
  return is_copied ? 0 : -1;
}

static int is_unchanged(int folder, const char *name) {
  struct stat file;
  return fstatat(folder, name, &file, AT_SYMLINK_NOFOLLOW) == 0 && file.st_mtime == UNCHANGED->tv_sec;
}

/* The source must not have changed since it was last mirrored to this target. Returns -1 and sets errno if it fails. */
int mirror(int from_parent, const char *from_name, int to_parent, const char *to_name) {
  mkdirat(to_parent, to_name, 0700);
  DIR *from = open_folder(from_parent, from_name), *to = open_folder(to_parent, to_name);
  int result = from && to ? 0 : -1;
  struct stat source;
  if (result == 0) {
    EACH_ENTRY(to, entry)
      if (fstatat(dirfd(from), entry->d_name, &source, AT_SYMLINK_NOFOLLOW) < 0) remove_tree(dirfd(to), entry->d_name);
    EACH_ENTRY(from, entry) {
      const char *name = entry->d_name;
      if (result < 0 || (entry->d_type != DT_DIR && is_unchanged(dirfd(to), name))) continue;
      if (fstatat(dirfd(from), name, &source, AT_SYMLINK_NOFOLLOW) < 0) continue;
      if (S_ISDIR(source.st_mode)) result = mirror(dirfd(from), name, dirfd(to), name);
      if (S_ISREG(source.st_mode)) result = copy_file(dirfd(from), dirfd(to), name, source.st_size);
    }
  }
  if (from) closedir(from);
  if (to) closedir(to);
  return result;
}
