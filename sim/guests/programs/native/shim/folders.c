/* Lists a folder in the order of its names. The file system's own order differs between machines and copies. */
#include "shim.h"
#include <dirent.h>
#include <sys/mman.h>

#define LISTING_BYTES (64 << 20)
#define MAX_CURSORS 64

/* Where a listing continues. Only one that did not fit in the caller's buffer has a cursor. */
static struct cursor {
  /* 0 if unused. */
  int fd_plus_one;
  char last_name[256];
} cursors[MAX_CURSORS];

static struct cursor *cursor_of(int fd_plus_one) {
  for (struct cursor *cursor = cursors; cursor < cursors + MAX_CURSORS; cursor++)
    if (cursor->fd_plus_one == fd_plus_one) return cursor;
  return NULL;
}

/* Shell sort. */
static void sort(struct dirent64 **entries, size_t count) {
  for (size_t gap = count / 2; gap > 0; gap = gap == 2 ? 1 : gap * 5 / 11) {
    for (size_t at = gap; at < count; at++) {
      struct dirent64 *entry = entries[at];
      size_t to = at;
      for (; to >= gap && strcmp(entries[to - gap]->d_name, entry->d_name) > 0; to -= gap)
        entries[to] = entries[to - gap];
      entries[to] = entry;
    }
  }
}

/* The first half of `memory` gets the entries, and the second half sorted pointers to those after `last_name`. */
static long read_sorted(int fd, char *memory, const char *last_name) {
  long bytes = 0, result = RAW(lseek, fd, 0, SEEK_SET);
  while (result >= 0 && (result = RAW(getdents64, fd, memory + bytes, LISTING_BYTES / 2 - bytes)) > 0) bytes += result;
  if (result < 0) return result;
  struct dirent64 **entries = (void *)(memory + LISTING_BYTES / 2), *entry;
  size_t count = 0;
  for (long at = 0; at < bytes; at += entry->d_reclen) {
    entry = (void *)(memory + at);
    /* The first run creates this folder for its results, and the second must not differ. */
    if (strcmp(entry->d_name, ".splitbrain") == 0) continue;
    if (strcmp(entry->d_name, last_name) > 0) entries[count++] = entry;
  }
  sort(entries, count);
  return (long)count;
}

static long copy_entries(int fd, struct dirent64 **entries, long count, char *buffer, size_t size) {
  long at = 0, bytes = 0;
  for (; at < count && (size_t)bytes + entries[at]->d_reclen <= size; bytes += entries[at++]->d_reclen) {
    entries[at]->d_off = at + 1;
    memcpy(buffer + bytes, entries[at], entries[at]->d_reclen);
  }
  if (at == count) return bytes;
  if (at == 0) return -EINVAL;
  struct cursor *cursor = cursor_of(0);
  if (cursor == NULL) refuse(REFUSED_LIMIT, MAX_CURSORS, "large folders that are being listed");
  *cursor = (struct cursor){.fd_plus_one = fd + 1};
  append(cursor->last_name, sizeof cursor->last_name, entries[at - 1]->d_name);
  return bytes;
}

/* The real position is 0 before a listing, and at the folder's end from its first call on. */
long sys_getdents(int fd, char *buffer, size_t size) {
  static char *memory;
  long position = RAW(lseek, fd, 0, SEEK_CUR);
  if (position < 0) return position;
  struct cursor *cursor = cursor_of(fd + 1);
  if (cursor != NULL) cursor->fd_plus_one = 0;
  if (position != 0 && cursor == NULL) return 0;
  if (memory == NULL) {
    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED;
    memory = (char *)require(RAW(mmap, LISTING_ADDRESS, LISTING_BYTES, PROT_READ | PROT_WRITE, flags, -1, 0), "mmap");
  }
  long count = read_sorted(fd, memory, position == 0 ? "" : cursor->last_name);
  return count < 0 ? count : copy_entries(fd, (void *)(memory + LISTING_BYTES / 2), count, buffer, size);
}
