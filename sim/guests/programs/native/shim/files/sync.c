/* The calls that make changes durable. See `../common/disk.h`. */
#include "../inspect/marks.h"
#include <sys/mman.h>

struct file_wait *own_wait(void) {
  struct file_wait *wait = &shared->disk.waits[shared->current];
  int real_id = current_task()->real_id;
  if (wait->real_id != real_id) *wait = (struct file_wait){.real_id = real_id};
  return wait;
}

/* Waits for the simulated disk. */
static long await_disk(void) {
  struct task *task = current_task();
  own_wait()->sync_drops_pages = false;
  task->wait = WAIT_SYNC;
  notify((struct message){RECORD_SYNC, (uint32_t)task->id, 0, {(uint32_t)current_process()->id}}, NULL, -1);
  while (task->wait == WAIT_SYNC) suspend(NEVER);
  return -task->sync_error;
}

static void settle_pages(struct file *file, struct range range, uint64_t order, long error) {
  if (error == 0) forget_undos(file, range, order, -1);
  else if (own_wait()->sync_drops_pages) drop_pages(file, range, order);
}

/*
 * Each sync flushes the disk's cache. InnoDB relies on that: after a kill, it does not sync the pages that its previous
 * process wrote. The file's earlier buffered writes and the journal go along, as they may at any time.
 */
static void flush_direct_writes(uint64_t order) {
  EACH_FILE(file) {
    if (file->direct_order == 0) continue;
    uint64_t last = MIN(file->direct_order, order);
    commit_journal(last);
    forget_undos(file, WHOLE_FILE, last, -1);
    if (file->direct_order <= order) file->direct_order = 0;
  }
}

/* `file` may be NULL. A sync of data alone leaves the journal as it is, if it only overwrites blocks. */
static long sync_file(struct file *file, struct range range, bool is_data_only) {
  scan_mappings(file, range);
  bool is_dirty = false, commits = !is_data_only || file == NULL || file->grown_order != 0;
  if (file != NULL)
    EACH_UNDO(undo, file) {
      if (!is_dirty_in(undo, range)) continue;
      is_dirty = true;
      commits = commits || allocates(undo);
    }
  uint64_t order = shared->last_order;
  long error = is_dirty || has_uncommitted_changes() ? await_disk() : 0;
  if (error == 0) flush_direct_writes(order);
  if (error == 0 && (commits || !is_dirty)) commit_journal(order);
  if (file != NULL) settle_pages(file, range, order, error);
  return error;
}

/*
 * As Linux does, each open file remembers the last error that it has reported, or that came before it was opened.
 * That is kept as its real F_SETSIG, which is shared by copies of the descriptor and has no other use here.
 */
static bool take_error_of(int fd, const struct file *file) {
  if (file == NULL || file->error_mark == 0 || RAW(fcntl, fd, F_GETSIG) == file->error_mark) return false;
  RAW(fcntl, fd, F_SETSIG, file->error_mark);
  return true;
}

void skip_earlier_errors(int fd) {
  struct stat status;
  if (shared->disk.has_errors && RAW(fstat, fd, &status) == 0) take_error_of(fd, file_with(&status));
}

static long sync_folder(void) {
  uint64_t order = shared->last_order;
  long error = await_disk();
  if (error < 0) return error;
  commit_journal(order);
  flush_direct_writes(order);
  return 0;
}

static long sync_descriptor(int fd, struct range range, bool is_data_only) {
  struct stat status;
  long error = fd >= MAX_DESCRIPTORS ? -EBADF : RAW(fstat, fd, &status);
  if (error < 0) return error;
  mark_file(MARK_SYNC, fd, NULL, 0);
  if (S_ISDIR(status.st_mode)) return RAW(fcntl, fd, F_GETFL) & O_PATH ? -EBADF : sync_folder();
  if (!S_ISREG(status.st_mode)) return -EINVAL;
  struct file *file = file_with(&status);
  if (file == NULL && is_in_memory(path_of(fd))) return 0;
  error = sync_file(file, range, is_data_only);
  /* A resume from a snapshot during the wait may have given the file another real inode. */
  RAW(fstat, fd, &status);
  return take_error_of(fd, file_with(&status)) ? -EIO : error;
}

long sync_range(int fd, struct range range, bool is_data_only) {
  report_sync_step(STEP_SYNCING, fd);
  long error = sync_descriptor(fd, range, is_data_only);
  if (error == 0) report_sync_step(STEP_SYNCED, fd);
  return error;
}

long sync_all(void) {
  EACH_FILE(file) scan_mappings(file, WHOLE_FILE);
  uint64_t order = shared->last_order;
  long error = await_disk();
  if (error == 0) commit_journal(order);
  EACH_FILE(file) settle_pages(file, WHOLE_FILE, order, error);
  return error;
}

/* It has no way to report an error. */
long sys_sync(void) {
  sync_all();
  return 0;
}

static long sync_mapping(struct file *file, struct range range) {
  long error = sync_file(file, range, true);
  if (file->error_mark_of_mappings == file->error_mark) return error;
  file->error_mark_of_mappings = file->error_mark;
  return -EIO;
}

long sys_msync(int64_t address, int64_t length, int flags) {
  if (flags & MS_SYNC && flags & MS_ASYNC) return -EINVAL;
  /* The kernel checks the arguments, and writes nothing. */
  long error = RAW(msync, address, length, flags & ~MS_SYNC);
  if (error < 0 || (flags & MS_SYNC) == 0) return error;
  for (struct range memory = {address, address + length}; memory.start < memory.end && error == 0;) {
    ask_supervisor(FILE_LOCATE, NULL, memory);
    struct location found = shared->disk.located;
    if (found.next_address == 0) return sync_all();
    if (found.slot >= 0) error = sync_mapping(&shared->disk.files[found.slot], found.range);
    memory.start = found.next_address;
  }
  return error;
}
