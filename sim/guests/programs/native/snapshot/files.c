/*
 * Saves and restores the private layer. Contents are stored once, in `saved/NUMBER`. A file that equals a stored one
 * has that number as its real modification time, which programs do not see, and which any write replaces.
 */
#include "snapshot.h"
#include <dirent.h>
#include <sys/sendfile.h>
#include <sys/sysmacros.h>

/* Numbers count up from here. It is long before `COPY_TIME` in `../supervisor/folders.c`. */
#define FIRST_TIME 100000000

/* By number. None is used twice. */
static int *references;
static int content_count = 1;

struct identity identify(int folder, const char *path) {
  struct statx status;
  errno = (int)-RAW(statx, folder, path, AT_EMPTY_PATH | AT_SYMLINK_NOFOLLOW, STATX_INO | STATX_BTIME, &status);
  must(-errno, path);
  struct identity identity = {makedev(status.stx_dev_major, status.stx_dev_minor), status.stx_ino, 0};
  if (status.stx_mask & STATX_BTIME)
    identity.birth = (uint64_t)status.stx_btime.tv_sec * SECOND + status.stx_btime.tv_nsec;
  return identity;
}

bool is_private(const char *path) {
  size_t length = strlen(shared->writable_folder);
  return strncmp(path, shared->writable_folder, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

static const char *path_of_content(int content) {
  static char path[32];
  snprintf(path, sizeof path, "saved/%d", content);
  return path;
}

/* Holes stay holes: etcd's two logs are 128 MB of them. */
static bool copy_data(int from, int to) {
  off_t size = lseek(from, 0, SEEK_END);
  for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
    off_t hole = lseek(from, at, SEEK_HOLE);
    if (hole < 0 || lseek(to, at, SEEK_SET) < 0) return false;
    while (at < hole)
      if (sendfile(to, from, &at, (size_t)(hole - at)) <= 0) return false;
  }
  return errno == ENXIO && ftruncate(to, size) == 0;
}

static void copy_file(const char *from_path, const char *to_path) {
  int from = open(from_path, O_RDONLY | O_CLOEXEC);
  int to = from < 0 ? -1 : open(to_path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  bool is_copied = to >= 0 && copy_data(from, to);
  if (from >= 0) close(from);
  if (to >= 0) close(to);
  must(is_copied ? 0 : -1, "copying a file");
}

static int mark_of(const struct stat *status) {
  int64_t content = status->st_mtim.tv_sec - FIRST_TIME;
  return content > 0 && content < content_count && references[content] > 0 ? (int)content : 0;
}

static void mark(const char *path, int content) {
  must(utimensat(AT_FDCWD, path, (struct timespec[]){{0, UTIME_OMIT}, {FIRST_TIME + content, 0}}, 0), path);
}

void remove_mark(int fd) {
  struct stat status;
  if (fstat(fd, &status) == 0 && mark_of(&status) != 0) futimens(fd, NULL);
}

static int store_path(const char *path, const struct stat *status, bool is_volatile) {
  now->bytes += (uint64_t)status->st_blocks * 512;
  int content = is_volatile ? 0 : mark_of(status);
  if (content == 0) {
    mkdir("saved", 0700);
    references = resize(references, (size_t)(content_count + 1) * sizeof *references);
    references[content = content_count++] = 0;
    copy_file(path, path_of_content(content));
    if (!is_volatile) mark(path, content);
  }
  references[content]++;
  /* A negative number is never a file's mark. */
  return is_volatile ? -content : content;
}

int store_content(int fd, bool is_volatile) {
  struct stat status;
  must(fstat(fd, &status), "fstat");
  return store_path(link_of(fd), &status, is_volatile);
}

static void restore_path(int content, const char *path) {
  copy_file(path_of_content(abs(content)), path);
  if (content > 0) mark(path, content);
}

void restore_content(int content, int fd) {
  struct stat status;
  must(fstat(fd, &status), "fstat");
  if (mark_of(&status) != content) restore_path(content, link_of(fd));
}

void release_content(int content) {
  if (content != 0 && --references[abs(content)] == 0) unlink(path_of_content(abs(content)));
}

const struct entry *entry_with(uint64_t inode) {
  FOR(entry, entries)
  if (entry->was.inode == inode) return entry;
  return NULL;
}

/* A store through a mapping need not change a file's times. */
static bool is_volatile(const char *path, const struct stat *status) {
  const struct file *file = find_file(status->st_dev, status->st_ino);
  if (strncmp(path + strlen(shared->writable_folder), "/dev/shm/", strlen("/dev/shm/")) == 0) return true;
  return (file != NULL && file->is_mapped) || is_mapped_shared(status->st_ino);
}

static int is_named(const struct dirent *entry) {
  return strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
}

static int compare_names(const struct dirent **a, const struct dirent **b) {
  return strcmp((*a)->d_name, (*b)->d_name);
}

/* The sorted paths of a folder's entries, up to a null pointer. They are in one allocation. */
static char **list_paths(const char *path) {
  struct dirent **entries;
  size_t count = (size_t)must(scandir(path, &entries, is_named, compare_names), path);
  char **paths = resize(NULL, (count + 1) * (sizeof *paths + strlen(path) + sizeof entries[0]->d_name + 1));
  char *text = (char *)(paths + count + 1);
  for (size_t at = 0; at < count; at++) {
    paths[at] = text;
    text += sprintf(text, "%s/%s", path, entries[at]->d_name) + 1;
    free(entries[at]);
  }
  free(entries);
  paths[count] = NULL;
  return paths;
}

static void save_entry(const char *path) {
  struct stat status;
  must(lstat(path, &status), path);
  const struct entry *first = S_ISDIR(status.st_mode) || status.st_nlink == 1 ? NULL : entry_with(status.st_ino);
  struct entry entry = {copy_text(path), NULL, status.st_mode, identify(AT_FDCWD, path)};
  if (first != NULL) entry.first_link = (int)(first - now->entries);
  else if (S_ISLNK(status.st_mode)) entry.target = copy_text(read_link(path));
  else if (S_ISREG(status.st_mode)) entry.content = store_path(path, &status, is_volatile(path, &status));
  int index = now->entries_count;
  *ADD(entries) = entry;
  if (S_ISDIR(status.st_mode)) {
    char **paths = list_paths(path);
    for (char **child = paths; *child != NULL; child++) save_entry(*child);
    free(paths);
  }
  now->entries[index].end = now->entries_count;
}

/* The kernel must still know each open file by a path that was saved. */
static void check_path(const char *path, uint64_t inode) {
  if (!is_private(path)) return;
  if (entry_with(inode) == NULL) decline("an open file that is not in the private layer");
  if (!is_deleted(path)) return;
  char name[MAX_PATH];
  snprintf(name, sizeof name, "%.*s", (int)(strlen(path) - strlen(DELETED)), path);
  if (lstat(name, &(struct stat){0}) == 0) decline("an open file whose name was replaced");
}

void save_files(void) {
  save_entry(shared->writable_folder);
  settle_mappings();
  FOR(object, objects)
  if (object->kind == NAMED) check_path(object->path, object->status.st_ino);
  FOR(area, areas)
  if (area->path != NULL) check_path(area->path, area->inode);
}

static void create_entry(const struct entry *entry) {
  const char *path = entry->path;
  remove_tree(AT_FDCWD, path);
  if (entry->first_link != 0) must(link(now->entries[entry->first_link].path, path), path);
  else if (S_ISDIR(entry->mode)) must(mkdir(path, 0700), path);
  else if (S_ISLNK(entry->mode)) must(symlink(entry->target, path), path);
  else if (S_ISREG(entry->mode)) restore_path(entry->content, path);
  else must(mknod(path, entry->mode, 0), path);
  if (!S_ISLNK(entry->mode)) must(chmod(path, entry->mode & ALLPERMS), path);
}

/* A file with several names may have gained them since, from a file with the same contents. */
static bool is_intact(const struct entry *entry) {
  struct stat status;
  if (lstat(entry->path, &status) < 0 || status.st_mode != entry->mode || entry->first_link != 0) return false;
  return S_ISDIR(status.st_mode) ||
         (S_ISREG(status.st_mode) && status.st_nlink == 1 && mark_of(&status) == entry->content);
}

static void remove_others(const struct entry *folder) {
  const struct entry *child = folder + 1, *end = now->entries + folder->end;
  char **paths = list_paths(folder->path);
  for (char **path = paths; *path != NULL; path++) {
    while (child < end && strcmp(child->path, *path) < 0) child = now->entries + child->end;
    if (child == end || strcmp(child->path, *path) != 0) remove_tree(AT_FDCWD, *path);
  }
  free(paths);
}

void restore_files(void) {
  FOR(entry, entries) {
    if (!is_intact(entry)) create_entry(entry);
    else if (S_ISDIR(entry->mode)) remove_others(entry);
    struct move move = {entry->was, identify(AT_FDCWD, entry->path)};
    *ADD(moves) = move;
  }
}

int open_again(const char *path, uint64_t inode, int flags) {
  flags |= O_CLOEXEC | (flags & O_PATH ? O_NOFOLLOW : 0);
  if (!is_private(path) || !is_deleted(path)) return lift(open(path, flags), path);
  char name[MAX_PATH];
  snprintf(name, sizeof name, "%.*s", (int)(strlen(path) - strlen(DELETED)), path);
  must(link(entry_with(inode)->path, name), name);
  int fd = open(name, flags);
  unlink(name);
  return lift(fd, name);
}
