/* What a loss of power does to the changes that were not durable. See `../common/disk.h`. */
#include "supervisor.h"

#define SECTOR 512

void report_loss(enum loss loss, const char *real) {
  const char *path = real + strlen(shared->writable_folder);
  add_record((struct message){.kind = RECORD_LOST, .id = loss, .length = (uint32_t)strlen(path)}, path);
}

/* The oldest unsynced writes are kept, and the first part of the next one. */
static void tear(const struct file *file) {
  int64_t count = 0;
  EACH_UNDO(undo, file) count += !undo->is_dropped && undo->length > 0;
  if (count == 0) return;
  int64_t newer = random_below(count);
  EACH_UNDO(undo, file) {
    if (undo->is_dropped || undo->length == 0 || newer-- > 0) continue;
    undo->kept = newer < -1 ? undo->length : (int)random_below(undo->length);
    /* A disk overwrites a sector entirely or not at all. etcd's log relies on that. */
    if (newer == -1 && !undo->is_append) undo->kept = (int)MAX(0, undo->kept - (undo->offset + undo->kept) % SECTOR);
  }
}

/* Each page was last written at a moment of its own: before its first change, after its last, or in between. */
static void reorder(const struct file *file) {
  uint64_t seed = next_random(&shared->random), oldest = UINT64_MAX, newest = 0;
  EACH_UNDO(undo, file) {
    oldest = MIN(oldest, undo->order);
    newest = MAX(newest, undo->order);
  }
  EACH_UNDO(undo, file) {
    uint64_t state = seed ^ (uint64_t)(undo->offset / PAGE), choice = next_random(&state) % 3;
    uint64_t written = choice == 0   ? 0
                       : choice == 1 ? newest
                                     : oldest - 1 + next_random(&state) % (newest - oldest + 2);
    if (!undo->is_dropped && undo->order <= written) undo->kept = undo->length;
  }
}

/* A new block is found again only if the journal was committed after it, and with that every earlier name. */
static void keep_some(enum crash crash) {
  uint64_t committed = random_commit();
  EACH_FILE(file) {
    if (crash == CRASH_TORN) tear(file);
    else reorder(file);
    EACH_UNDO(undo, file)
      if (undo->kept > 0 && undo->order > committed && allocates(undo)) committed = undo->order;
  }
  commit_journal(committed);
}

/* Returns whether anything was lost. */
static bool undo_writes(const struct file *file) {
  static const char zeros[PAGE];
  if (file->newest == 0 && file->grown_order == 0) return false;
  int64_t size = file->disk_size;
  EACH_UNDO(undo, file)
    if (undo->kept > 0) size = MAX(size, undo->offset + undo->kept);
  int fd = reopen(handle_of(file), O_WRONLY);
  struct stat status;
  check(fstat(fd, &status), "fstat");
  bool has_lost = size < status.st_size;
  EACH_UNDO(undo, file) {
    int64_t start = undo->offset + undo->kept, end = MIN(size, undo->offset + undo->length);
    if (start >= end) continue;
    check(pwrite(fd, undo->is_append ? zeros : saved_bytes(undo) + undo->kept, (size_t)(end - start), start), "pwrite");
    has_lost = true;
  }
  if (size < status.st_size) check(ftruncate(fd, size), "ftruncate");
  check(close(fd), "close");
  return has_lost;
}

static void report_writes(const struct file *file) {
  char path[MAX_PATH];
  struct stat status;
  if (fstat(handle_of(file), &status) < 0 || status.st_nlink == 0) return;
  path[check(readlink(link_of(handle_of(file)), path, sizeof path - 1), "readlink")] = '\0';
  if (lstat(path, &status) == 0) report_loss(LOST_WRITES, path);
}

void lose_changes(enum crash crash) {
  static bool has_lost[MAX_FILES];
  scan_all_files();
  write_back(shared->steady);
  if (crash != CRASH_UNSYNCED) keep_some(crash);
  EACH_FILE(file) has_lost[file - shared->disk.files] = undo_writes(file);
  undo_name_changes();
  EACH_FILE(file)
    if (has_lost[file - shared->disk.files]) report_writes(file);
}
