/*
 * Writes and syncs. A write goes to the real file at once, after what it replaces has been saved in an undo record.
 * A sync frees the records, and a crash applies them. Creating, renaming, removing and truncating are durable at once.
 */
#include "shim.h"
#include <sys/mman.h>

/* Stores to a mapped file cannot be seen, so all of it is saved after each sync. A larger one loses nothing. */
#define MAX_MAPPED_BYTES (4 << 20)

static struct file *find_file(const struct stat *status) {
  EACH_FILE(file)
    if (file->is_used && file->inode == status->st_ino && file->device == status->st_dev) return file;
  return NULL;
}

/* Linux also writes pages back when too many are dirty. */
static void write_back_all(void) {
  EACH_FILE(file) forget_undos(file, UINT64_MAX, NEVER);
}

static struct file *unused_file(void) {
  if (shared->file_count < MAX_FILES) return &shared->files[shared->file_count++];
  EACH_FILE(file)
    if (file->newest == 0 && !file->is_mapped) return file;
  write_back_all();
  return shared->files;
}

/* Closing an O_PATH descriptor does not release the program's locks on the file. */
static struct file *track_file(int fd, const struct stat *status) {
  struct file *file = find_file(status);
  if (file != NULL) return file;
  file = unused_file();
  *file = (struct file){.device = status->st_dev, .inode = status->st_ino, .is_used = true};
  long handle = require(RAW(openat, AT_FDCWD, link_to(fd), O_PATH | O_CLOEXEC), "tracking a file");
  notify((struct message){.kind = NOTICE_FILE, .id = (uint32_t)(file - shared->files)}, NULL, (int)handle);
  RAW(close, handle);
  return file;
}

/* Record 0 is never used, because 0 ends a list. */
static int add_undo(struct file *file, int64_t offset, int length) {
  if (shared->free_undo == 0 && shared->undo_count == MAX_UNDOS - 1) write_back_all();
  int index = shared->free_undo != 0 ? shared->free_undo : ++shared->undo_count;
  if (index == shared->free_undo) shared->free_undo = shared->undos[index].older;
  shared->undos[index] = (struct undo){file->newest, length, offset, shared->steady, ++shared->last_order};
  return file->newest = index;
}

static void save_data(struct file *file, int fd, int64_t start, int64_t end) {
  if (start >= end) return;
  bool is_readable = (RAW(fcntl, fd, F_GETFL) & O_ACCMODE) != O_WRONLY;
  long reader = is_readable ? fd : RAW(openat, AT_FDCWD, link_to(fd), O_RDONLY | O_CLOEXEC);
  /* A file that its owner may not read keeps its overwritten data in a crash. */
  if (reader < 0) return;
  for (; start < end; start += PAGE) {
    int length = (int)MIN(PAGE, end - start);
    require(RAW(pread64, reader, shared->undo_pages[add_undo(file, start, length)], length, start), "saving a page");
  }
  if (!is_readable) RAW(close, reader);
}

/* Waits for the simulated disk. Returns the order of the last write that the sync covers, or an error. */
static long await_disk(void) {
  struct task *task = current_task();
  long order = (long)shared->last_order;
  task->wait = WAIT_SYNC;
  notify((struct message){RECORD_SYNC, (uint32_t)task->id, 0, {(uint32_t)current_process()->id}}, NULL, -1);
  while (task->wait == WAIT_SYNC) suspend(NEVER);
  return task->sync_error != 0 ? -task->sync_error : order;
}

long sys_fsync(int fd) {
  struct stat status;
  long result = RAW(fstat, fd, &status);
  if (result < 0) return result;
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return -EINVAL;
  struct file *file = find_file(&status);
  if (S_ISREG(status.st_mode) && (file == NULL || (file->newest == 0 && !file->is_mapped))) return 0;
  if ((result = await_disk()) < 0) return result;
  if ((file = find_file(&status)) == NULL) return 0;
  forget_undos(file, (uint64_t)result, -1);
  if (file->is_mapped && file->newest == 0 && RAW(fstat, fd, &status) == 0 && status.st_size <= MAX_MAPPED_BYTES)
    save_data(file, fd, 0, status.st_size);
  return 0;
}

/* There is no descriptor with which to save a mapped file again, so it loses nothing more until its next `fsync`. */
long sync_files(bool only_mapped) {
  long order = await_disk();
  if (order < 0) return order;
  EACH_FILE(file)
    if (file->is_mapped || !only_mapped) forget_undos(file, (uint64_t)order, -1);
  return 0;
}

long write_file(int fd, const struct stat *status, struct iovec *parts, int count, int64_t offset) {
  long flags = RAW(fcntl, fd, F_GETFL);
  if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  int64_t start = flags & O_APPEND ? status->st_size : offset != -1 ? offset : RAW(lseek, fd, 0, SEEK_CUR);
  if (start < 0) return -EINVAL;
  int64_t end = start + (int64_t)total_length(parts, (size_t)count);
  if (status->st_nlink > 0 && end > start) {
    if (end > status->st_size && shared->is_disk_full) return -ENOSPC;
    struct file *file = track_file(fd, status);
    save_data(file, fd, start, MIN(end, status->st_size));
    if (end > status->st_size) add_undo(file, status->st_size, 0);
  }
  long written = offset == -1 ? RAW(writev, fd, parts, count) : RAW(pwritev, fd, parts, count, offset);
  if (written <= 0) return written;
  stamp(fd, NULL);
  long error = flags & O_DSYNC ? sys_fsync(fd) : 0;
  return error < 0 ? error : written;
}

/* No record may bring back what was cut off. */
static void truncate_undos(struct file *file, int64_t size) {
  for (int index = file->newest; index != 0; index = shared->undos[index].older) {
    struct undo *undo = &shared->undos[index];
    if (undo->length == 0) undo->offset = MIN(undo->offset, size);
    else if (undo->offset >= size) undo->length = -1;
    else if (undo->length > 0) undo->length = (int)MIN(undo->length, size - undo->offset);
  }
}

long sys_ftruncate(int fd, int64_t size) {
  struct stat status;
  long error = RAW(fstat, fd, &status);
  if (error < 0 || (error = RAW(ftruncate, fd, size)) < 0) return error;
  struct file *file = find_file(&status);
  if (file != NULL) truncate_undos(file, size);
  stamp(fd, NULL);
  return 0;
}

/* Space is only promised: etcd allocates 64 MB for each log file. */
long sys_fallocate(const struct call *call) {
  int fd = (int)call->arguments[0], mode = (int)call->arguments[1];
  int64_t end = call->arguments[2] + call->arguments[3];
  struct stat status;
  long error = RAW(fstat, fd, &status);
  if (error < 0) return error;
  if (mode & ~FALLOC_FL_KEEP_SIZE) return -EOPNOTSUPP;
  if (end <= status.st_size) return 0;
  return shared->is_disk_full && status.st_nlink > 0 ? -ENOSPC : mode != 0 ? 0 : sys_ftruncate(fd, end);
}

long sys_mmap(const struct call *call) {
  long address = pass_through(call);
  int fd = (int)call->arguments[4];
  struct stat status;
  if (is_error(address) || (call->arguments[2] & PROT_WRITE) == 0 || call->arguments[3] & MAP_ANONYMOUS) return address;
  if (RAW(fstat, fd, &status) < 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0) return address;
  /* Shared memory is gone after any restart. */
  if (starts_with(path_of(fd) + strlen(shared->writable_folder), "/shm/")) return address;
  struct file *file = track_file(fd, &status);
  if (!file->is_mapped && status.st_size <= MAX_MAPPED_BYTES) save_data(file, fd, 0, status.st_size);
  file->is_mapped = true;
  return address;
}
