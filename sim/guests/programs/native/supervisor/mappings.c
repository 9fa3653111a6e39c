/* A store to a mapped file makes no system call, so it is found by comparing the file with a shadow copy. */
#include "supervisor.h"
#include <inttypes.h>
#include <sys/mman.h>

/* By the slot of `files`. Pages of `copy` that were always zero take no memory. */
static struct shadow {
  bool is_open;
  int fd;
  size_t capacity;
  int64_t size;
  char *contents, *copy;
} shadows[MAX_FILES];

void release_shadow(const struct file *file) {
  struct shadow *shadow = &shadows[file - shared->disk.files];
  if (!shadow->is_open) return;
  check(munmap(shadow->contents, shadow->capacity), "munmap");
  check(munmap(shadow->copy, shadow->capacity), "munmap");
  remove_mark(shadow->fd);
  check(close(shadow->fd), "close");
  shadow->is_open = false;
}

static char *mapped(void *address) {
  if (address == MAP_FAILED) fail("copying a mapped file");
  return address;
}

static struct shadow *shadow_of(const struct file *file) {
  struct shadow *shadow = &shadows[file - shared->disk.files];
  if (!shadow->is_open) {
    *shadow = (struct shadow){.is_open = true, .fd = reopen(handle_of(file), O_RDONLY), .capacity = shared->page_bytes};
    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE;
    shadow->contents = mapped(mmap(NULL, shadow->capacity, PROT_READ, MAP_SHARED, shadow->fd, 0));
    shadow->copy = mapped(mmap(NULL, shadow->capacity, PROT_READ | PROT_WRITE, flags, -1, 0));
  }
  int64_t size = check(lseek(shadow->fd, 0, SEEK_END), "lseek");
  if ((size_t)size > shadow->capacity) {
    size_t capacity = ((size_t)size / shared->page_bytes + 1) * shared->page_bytes;
    shadow->contents = mapped(mremap(shadow->contents, shadow->capacity, capacity, MREMAP_MAYMOVE));
    shadow->copy = mapped(mremap(shadow->copy, shadow->capacity, capacity, MREMAP_MAYMOVE));
    shadow->capacity = capacity;
  }
  shadow->size = size;
  return shadow;
}

/* Makes the copy equal to the file, except in its holes. `file` gets undo records for what differed, unless it is NULL.
 */
static void compare(const struct shadow *shadow, struct range range, struct file *file, int64_t time) {
  int64_t end = MIN(range.end, shadow->size);
  for (int64_t at = range.start - range.start % PAGE; at < end;) {
    int64_t data = lseek(shadow->fd, at, SEEK_DATA);
    if (data < 0) return;
    int64_t hole = MIN(end, check(lseek(shadow->fd, data, SEEK_HOLE), "lseek"));
    for (at = data - data % PAGE; at < hole; at += PAGE) {
      size_t length = (size_t)MIN(PAGE, shadow->size - at);
      if (memcmp(shadow->copy + at, shadow->contents + at, length) == 0) continue;
      struct range page = {at, at + (int64_t)length};
      if (file != NULL) memcpy(saved_bytes(add_undo(file, page, time)), shadow->copy + at, length);
      memcpy(shadow->copy + at, shadow->contents + at, length);
    }
  }
}

void scan_file(struct file *file, struct range range, int64_t time) { compare(shadow_of(file), range, file, time); }

/* Whole pages are given back, because a hole may be large. */
static void clear(char *copy, int64_t start, int64_t end) {
  int64_t page = (int64_t)shared->page_bytes, first = (start + page - 1) / page * page, last = end / page * page;
  if (first >= last) return (void)memset(copy + start, 0, (size_t)(end - start));
  memset(copy + start, 0, (size_t)(first - start));
  check(madvise(copy + first, (size_t)(last - first), MADV_DONTNEED), "madvise");
  memset(copy + last, 0, (size_t)(end - last));
}

void refresh_shadow(const struct file *file, struct range range) {
  const struct shadow *shadow = shadow_of(file);
  int64_t end = MIN(range.end, (int64_t)shadow->capacity);
  if (range.start < end) clear(shadow->copy, range.start, end);
  compare(shadow, range, NULL, 0);
}

/* Only the pages that are not zero, up to an offset of -1. */
static void keep_copy(const struct shadow *shadow) {
  static const char zeros[PAGE];
  if (shadow->capacity > 1ULL << 32) decline("a mapped file of over 4 GB");
  for (int64_t at = 0;; at += PAGE) {
    while (!is_resuming() && at < shadow->size && memcmp(shadow->copy + at, zeros, PAGE) == 0) at += PAGE;
    if (at >= shadow->size) at = -1;
    KEEP(at);
    if (at < 0) return;
    keep_bytes(shadow->copy + at, PAGE);
  }
}

void keep_shadows(void) {
  EACH_FILE(file) {
    bool is_open = shadows[file - shared->disk.files].is_open;
    KEEP(is_open);
    if (is_open) keep_copy(shadow_of(file));
  }
}

/* Over an overlay, older kernels list another inode than `stat` does, so the path is compared too. */
static int slot_of_mapping(uint64_t inode, const char *path) {
  EACH_FILE(file) {
    char own[MAX_PATH];
    ssize_t length =
        file->is_mapped || file->newest != 0 ? readlink(link_of(handle_of(file)), own, sizeof own - 1) : -1;
    if (length < 0) continue;
    own[length] = '\0';
    bool is_removed = strstr(own, " (deleted)") != NULL;
    if (file->inode == inode || (!is_removed && strcmp(own, path) == 0)) return (int)(file - shared->disk.files);
  }
  return -1;
}

struct location locate_mapping(int real_id, struct range memory) {
  static char line[2 * MAX_PATH];
  snprintf(line, sizeof line, "/proc/%d/maps", real_id);
  FILE *maps = fopen(line, "re");
  struct location found = {.slot = -1};
  if (maps == NULL) return found;
  while (found.next_address == 0 && fgets(line, sizeof line, maps) != NULL) {
    uint64_t start, end, offset, inode;
    char modes[5];
    int path = 0;
    line[strcspn(line, "\n")] = '\0';
    const char *format = "%" SCNx64 "-%" SCNx64 " %4s %" SCNx64 " %*s %" SCNu64 " %n";
    if (sscanf(line, format, &start, &end, modes, &offset, &inode, &path) < 5 || (int64_t)end <= memory.start) continue;
    int64_t shift = (int64_t)(offset - start);
    found.next_address = (int64_t)end;
    found.range = (struct range){memory.start + shift, MIN(memory.end, (int64_t)end) + shift};
    if (modes[3] != 's') continue;
    found.slot = slot_of_mapping(inode, line + path);
  }
  fclose(maps);
  return found;
}
