/* Flips bits in the files of an instance. Blocks of zeros are spared, because most are space that was only reserved. */
#include "supervisor.h"
#include <dirent.h>

struct choice {
  uint64_t random, candidates;
  char path[MAX_PATH];
  int64_t offset;
};

/* The page cache would overwrite the damage. */
static bool is_dirty(const struct file *file, int64_t page) {
  if (file != NULL)
    EACH_UNDO(undo, file)
      if (undo->offset / PAGE == page / PAGE) return true;
  return false;
}

/* Reservoir sampling, so that each byte of a used block is equally likely. */
static void consider_file(struct choice *choice, const char *path, const struct stat *status) {
  static const char zeros[PAGE];
  char block[PAGE];
  int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
  if (fd < 0) return;
  const struct file *file = find_file(status->st_dev, status->st_ino);
  for (off_t at = 0; (at = lseek(fd, at, SEEK_DATA)) >= 0; at += PAGE) {
    at -= at % PAGE;
    size_t length = (size_t)check(pread(fd, block, PAGE, at), path);
    if (memcmp(block, zeros, length) == 0 || is_dirty(file, at)) continue;
    choice->candidates += length;
    uint64_t position = next_random(&choice->random) % choice->candidates;
    if (position >= length) continue;
    snprintf(choice->path, sizeof choice->path, "%s", path);
    choice->offset = at + (int64_t)position;
  }
  check(close(fd), "close");
}

static int is_on_disk(const struct dirent *entry) {
  const char *name = entry->d_name;
  return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 && strcmp(name, "__pycache__") != 0;
}

/* `path` has MAX_PATH bytes. */
static void consider(struct choice *choice, char *path) {
  struct stat status;
  struct dirent **entries;
  size_t end = strlen(path);
  if (lstat(path, &status) < 0 || strcmp(path + strlen(shared->writable_folder), "/dev") == 0) return;
  if (S_ISREG(status.st_mode)) consider_file(choice, path, &status);
  int count = S_ISDIR(status.st_mode) ? scandir(path, &entries, is_on_disk, alphasort) : -1;
  for (int at = 0; at < count; at++) {
    if ((size_t)snprintf(path + end, MAX_PATH - end, "/%s", entries[at]->d_name) < MAX_PATH - end)
      consider(choice, path);
    free(entries[at]);
  }
  path[end] = '\0';
  if (count >= 0) free(entries);
}

void flip_bit(uint32_t seed) {
  static struct choice choice;
  char path[MAX_PATH];
  choice = (struct choice){.random = seed};
  scan_all_files();
  snprintf(path, sizeof path, "%s", shared->writable_folder);
  consider(&choice, path);
  if (choice.candidates == 0) return;
  int fd = (int)check(open(choice.path, O_RDWR | O_NOFOLLOW | O_CLOEXEC), choice.path);
  struct stat status;
  uint8_t was;
  check(fstat(fd, &status), "fstat");
  check(pread(fd, &was, 1, choice.offset), "pread");
  uint8_t is = (uint8_t)(was ^ 1 << next_random(&choice.random) % 8);
  check(pwrite(fd, &is, 1, choice.offset), "pwrite");
  check(close(fd), "close");
  const struct file *file = find_file(status.st_dev, status.st_ino);
  if (file != NULL && file->is_mapped) refresh_shadow(file, (struct range){choice.offset, choice.offset + 1});
  const char *seen = choice.path + strlen(shared->writable_folder);
  struct message record = {RECORD_FLIPPED, 0, (uint32_t)strlen(seen), {was, is}};
  record.values[2] = (uint32_t)choice.offset;
  record.values[3] = (uint32_t)(choice.offset >> 32);
  add_record(record, seen);
}
