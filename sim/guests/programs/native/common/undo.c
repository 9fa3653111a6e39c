/* Adds and frees undo records, and commits the journal. See `disk.h`. */
#include "common.h"

/* ext4's `commit` option. */
#define COMMIT_INTERVAL (5 * SECOND)

struct file *find_file(uint64_t device, uint64_t inode) {
  EACH_FILE(file)
    if (file->inode == inode && file->device == device) return file;
  return NULL;
}

char *saved_bytes(const struct undo *undo) { return shared->disk.undo_pages[undo - shared->disk.undos]; }

static int64_t page_of(const struct undo *undo) { return undo->offset - undo->offset % PAGE; }

bool is_dirty_in(const struct undo *undo, struct range range) {
  return !undo->is_dropped && page_of(undo) < range.end && page_of(undo) + PAGE > range.start;
}

bool allocates(const struct undo *undo) {
  if (undo->is_append) return true;
  /* Zeros may have been a hole, or space from `fallocate`. */
  for (int at = 0; at < undo->length; at++)
    if (saved_bytes(undo)[at] != 0) return false;
  return true;
}

void forget_undos(struct file *file, struct range range, uint64_t order, int64_t time) {
  struct disk *disk = &shared->disk;
  for (int *link = &file->newest; *link != 0;) {
    int index = *link;
    struct undo *undo = &disk->undos[index];
    if (!is_dirty_in(undo, range) || (undo->order > order && undo->time > time)) {
      link = &undo->older;
      continue;
    }
    if (undo->length > 0) file->disk_size = MAX(file->disk_size, undo->offset + undo->length);
    *link = undo->older;
    undo->older = disk->free_undo;
    disk->free_undo = index;
  }
}

void write_back_all(void) {
  commit_journal(shared->last_order);
  EACH_FILE(file) forget_undos(file, WHOLE_FILE, UINT64_MAX, NEVER);
}

/* Dropped pages are never freed. If they take up all records, they count as written. */
static void make_room(void) {
  write_back_all();
  if (shared->disk.free_undo != 0) return;
  EACH_FILE(file)
    EACH_UNDO(undo, file) undo->is_dropped = false;
  write_back_all();
}

/* The whole page is written again, with what a failed sync had left in it. */
static void revive_page(struct file *file, const struct undo *write) {
  file->has_dropped_pages = false;
  EACH_UNDO(undo, file) {
    if (undo->is_dropped && page_of(undo) == page_of(write)) {
      undo->is_dropped = false;
      undo->order = write->order;
      undo->time = write->time;
    }
    file->has_dropped_pages |= undo->is_dropped;
  }
}

struct undo *add_undo(struct file *file, struct range range, int64_t time) {
  struct disk *disk = &shared->disk;
  if (disk->free_undo == 0 && disk->undo_count == MAX_UNDOS - 1) make_room();
  int index = disk->free_undo != 0 ? disk->free_undo : ++disk->undo_count;
  struct undo *undo = &disk->undos[index];
  if (index == disk->free_undo) disk->free_undo = undo->older;
  *undo = (struct undo){.older = file->newest, .offset = range.start, .time = time, .order = ++shared->last_order};
  undo->length = (int)MIN(range.end - range.start, PAGE - range.start % PAGE);
  file->newest = index;
  if (file->has_dropped_pages) revive_page(file, undo);
  return undo;
}

long save_data(struct file *file, int reader, struct range range) {
  while (range.start < range.end) {
    const struct undo *undo = add_undo(file, range, shared->steady);
    long error = RAW(pread64, reader, saved_bytes(undo), undo->length, undo->offset);
    if (error < 0) return error;
    range.start += undo->length;
  }
  return 0;
}

static bool is_written_after(const struct file *file, int64_t page, uint64_t order) {
  EACH_UNDO(undo, file) {
    if (undo->order <= order) break;
    if (page_of(undo) == page) return true;
  }
  return false;
}

void drop_pages(struct file *file, struct range range, uint64_t order) {
  bool drops = false;
  EACH_UNDO(undo, file) {
    if (!is_dirty_in(undo, range) || is_written_after(file, page_of(undo), order)) continue;
    undo->is_dropped = drops = true;
  }
  if (!drops) return;
  file->has_dropped_pages = shared->disk.has_errors = true;
  file->error_mark = file->error_mark % SIGNALS + 1;
}

bool has_uncommitted_changes(void) { return shared->disk.journal_order > shared->disk.committed_order; }

uint64_t add_to_journal(void) {
  struct disk *disk = &shared->disk;
  if (disk->uncommitted_count >= MAX_UNCOMMITTED) commit_journal(shared->last_order);
  if (!has_uncommitted_changes()) disk->commit_deadline = shared->steady + COMMIT_INTERVAL;
  disk->uncommitted_count++;
  disk->journal_order = ++shared->last_order;
  return disk->journal_order;
}

void commit_journal(uint64_t order) {
  struct disk *disk = &shared->disk;
  if (!has_uncommitted_changes() || order <= disk->committed_order) return;
  disk->committed_order = order;
  if (!has_uncommitted_changes()) disk->uncommitted_count = 0;
  EACH_FILE(file) {
    if (file->grown_order != 0 && file->grown_order <= order) {
      file->disk_size = MAX(file->disk_size, file->grown_size);
      file->grown_order = 0;
    }
    if (file->flush_order == 0) continue;
    /* An earlier flush of the same file may be among the committed changes. */
    forget_undos(file, WHOLE_FILE, MIN(file->flush_order, order), -1);
    if (file->flush_order <= order) file->flush_order = 0;
  }
}

void flush_with_commit(struct file *file) {
  file->emptied_by = 0;
  if (file->newest != 0) file->flush_order = add_to_journal();
}
