/* Holds the files that programs have written, and writes them back in time. See `../common/disk.h`. */
#include "supervisor.h"

/* Linux's `dirty_expire_centisecs` and `dirty_writeback_centisecs`. */
#define DIRTY_AGE (30 * SECOND)
#define WRITE_BACK_INTERVAL (5 * SECOND)

/* For each slot of `files`, a descriptor + 1. It follows renames, and keeps the inode from being reused. */
static int handles[MAX_FILES];
/* When a program may last have run. */
static int64_t last_request;
/* Of writing back. */
static int64_t last_round;

static void release(const struct file *file) {
  int *handle = &handles[file - shared->disk.files];
  if (*handle != 0) check(close(*handle - 1), "close");
  *handle = 0;
  release_shadow(file);
}

int handle_of(const struct file *file) { return handles[file - shared->disk.files] - 1; }

const char *link_of(int fd) {
  static char link[32];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return link;
}

int reopen(int handle, int flags) { return (int)check(open(link_of(handle), flags | O_CLOEXEC), "opening a file"); }

static void save_for_writer(struct file *file, struct range range) {
  int reader = reopen(handle_of(file), O_RDONLY);
  errno = (int)-save_data(file, reader, range);
  if (errno != 0) fail("saving a page");
  check(close(reader), "close");
}

static void let_go(uint32_t slot) {
  forget_name_changes(shared->disk.committed_order);
  if (slot == MAX_FILES) return;
  struct file *file = &shared->disk.files[slot];
  EACH_UNDO(undo, file) undo->is_dropped = false;
  forget_undos(file, WHOLE_FILE, UINT64_MAX, NEVER);
  release(file);
  *file = (struct file){0};
}

void on_file_notice(const struct message *notice, const char *bytes, int fd) {
  struct file *file = shared->disk.files + notice->id;
  enum file_notice kind = notice->values[0];
  if (kind == FILE_TRACKED) {
    release(file);
    handles[notice->id] = fd + 1;
    return;
  }
  if (kind <= NAMES_EXCHANGED) return add_name_change(kind, bytes, notice->length, fd);
  struct range range;
  memcpy(&range, bytes, sizeof range);
  if (kind == FILE_GONE) let_go(notice->id);
  else if (kind == FILE_SAVE) save_for_writer(file, range);
  else if (kind == FILE_SCAN) scan_file(file, range, shared->steady);
  else if (kind == FILE_CHANGED) refresh_shadow(file, range);
  else shared->disk.located = locate_mapping(current_task()->real_id, range);
  give_turn(current_task());
}

void finish_sync(int id, int error, bool drops_pages) {
  struct task *task = find_task(id);
  if (task == NULL || task->wait != WAIT_SYNC) return;
  task->wait = WAIT_OTHER;
  task->sync_error = error;
  task->is_runnable = true;
  shared->disk.waits[task - shared->tasks].sync_drops_pages = drops_pages;
}

/* The end of a process closes its files. */
void flush_emptied_files(void) {
  if (!shared->disk.has_emptied_files) return;
  shared->disk.has_emptied_files = false;
  EACH_FILE(file) {
    if (file->emptied_by == 0) continue;
    const struct process *process = find_process(file->emptied_by);
    if (process != NULL && process->state == PROCESS_ALIVE) shared->disk.has_emptied_files = true;
    else flush_with_commit(file);
  }
}

void scan_all_files(void) {
  EACH_FILE(file) {
    if (!file->is_mapped) continue;
    scan_file(file, WHOLE_FILE, last_request);
    /* Nothing can bring it back. */
    struct stat status;
    if (has_uncommitted_changes() || fstat(handle_of(file), &status) < 0 || status.st_nlink > 0) continue;
    file->is_mapped = false;
    release_shadow(file);
  }
}

/* Stores are looked for in each round, so the time of the last request is in the same round as theirs. */
void write_back(int64_t now) {
  if (now >= shared->disk.commit_deadline) commit_journal(shared->last_order);
  forget_name_changes(shared->disk.committed_order);
  int64_t round = now - now % WRITE_BACK_INTERVAL;
  if (round != last_round) {
    scan_all_files();
    EACH_FILE(file) forget_undos(file, WHOLE_FILE, 0, round - DIRTY_AGE);
  }
  last_round = round;
  last_request = now;
}

void flush_disk(void) {
  scan_all_files();
  write_back_all();
}

void forget_files(void) {
  EACH_FILE(file) release(file);
  forget_name_changes(UINT64_MAX);
  memset(&shared->disk, 0, offsetof(struct disk, cookies));
}

void keep_disk(void) {
  KEEP(last_request);
  KEEP(last_round);
  EACH_FILE(file) {
    int handle = handle_of(file);
    keep_descriptor(&handle, -1);
    handles[file - shared->disk.files] = handle + 1;
  }
}
