/* Changes to the contents of files. See `../common/disk.h`. */
#include "../threads/carriers.h"
#include "../inspect/marks.h"
#include "../process/resources.h"
#include <sys/mman.h>
#include <unistd.h>

bool is_in_memory(const char *real) {
  if (!is_below(real, shared->writable_folder)) return true;
  const char *path = real + strlen(shared->writable_folder);
  return starts_with(path, "/dev/shm/");
}

/* Python never syncs its cache and cannot start with a torn one, but an image usually has it already. */
bool is_always_durable(const char *real) {
  if (is_in_memory(real)) return true;
  const char *path = real + strlen(shared->writable_folder);
  size_t length = strlen(path);
  return contains(path, "/__pycache__/") || (length >= 12 && strcmp(path + length - 12, "/__pycache__") == 0);
}

struct file *file_with(const struct stat *status) {
  return find_file(status->st_dev, status->st_ino);
}

static struct file *unused_file(void) {
  struct disk *disk = &shared->disk;
  if (disk->file_count < MAX_FILES) return &disk->files[disk->file_count++];
  for (int attempt = 0; attempt < 2; attempt++) {
    EACH_FILE(file)
      if (file->newest == 0 && file->grown_order == 0 && !file->is_mapped) return file;
    write_back_all();
  }
  /* This one loses nothing until it is written or mapped again. */
  EACH_UNDO(undo, disk->files) undo->is_dropped = false;
  write_back_all();
  return disk->files;
}

/* NULL for a file that loses nothing. Closing an O_PATH descriptor does not release the program's locks on the file. */
static struct file *track_file(int fd, const struct stat *status) {
  struct file *file = file_with(status);
  /* The simulator may have changed it, for example to configure a server. */
  if (file != NULL && file->newest == 0 && file->grown_order == 0) file->disk_size = status->st_size;
  if (file != NULL || is_always_durable(path_of(fd))) return file;
  file = unused_file();
  *file = (struct file){.device = status->st_dev, .inode = status->st_ino, .disk_size = status->st_size};
  long handle = require(RAW(openat, AT_FDCWD, link_to(fd), O_PATH | O_CLOEXEC), "tracking a file");
  notify((struct message){NOTICE_FILE, (uint32_t)(file - shared->disk.files), 0, {FILE_TRACKED}}, NULL, (int)handle);
  RAW(close, handle);
  return file;
}

void ask_supervisor(enum file_notice notice, const struct file *file, struct range range) {
  struct task *self = current_task();
  uint32_t slot = file == NULL ? MAX_FILES : (uint32_t)(file - shared->disk.files);
  leave_carrier();
  notify((struct message){NOTICE_FILE, slot, sizeof range, {notice}}, &range, -1);
  await_turn(self);
}

void scan_mappings(const struct file *file, struct range range) {
  if (file != NULL && file->is_mapped) ask_supervisor(FILE_SCAN, file, range);
}

static void update_mappings(const struct file *file, struct range range) {
  if (file != NULL && file->is_mapped) ask_supervisor(FILE_CHANGED, file, range);
}

static void save_overwritten(struct file *file, int fd, long flags, struct range range) {
  if (range.start >= range.end) return;
  if ((flags & O_ACCMODE) != O_WRONLY) {
    require(save_data(file, fd, range), "saving a page");
    return;
  }
  /* Closing a second descriptor would release the process's record locks. */
  long reader = may_hold_record_locks() ? -1 : RAW(openat, AT_FDCWD, link_to(fd), O_RDONLY | O_CLOEXEC);
  if (reader < 0) return ask_supervisor(FILE_SAVE, file, range);
  require(save_data(file, (int)reader, range), "saving a page");
  RAW(close, reader);
}

static void save_undos(struct file *file, int fd, long flags, struct range range, int64_t size) {
  scan_mappings(file, range);
  save_overwritten(file, fd, flags, (struct range){range.start, MIN(range.end, size)});
  file->may_have_holes |= range.start > size;
  for (range.start = MAX(range.start, size); range.start < range.end;) {
    struct undo *undo = add_undo(file, range, shared->steady);
    undo->is_append = true;
    range.start += undo->length;
  }
}

static bool lacks_space(int fd, const struct stat *status, struct range range) {
  if (!shared->is_disk_full || is_in_memory(path_of(fd))) return false;
  if (range.end > status->st_size) return true;
  const struct file *file = file_with(status);
  if (file == NULL || !file->may_have_holes) return false;
  long position = RAW(lseek, fd, 0, SEEK_CUR), hole = RAW(lseek, fd, range.start, SEEK_HOLE);
  RAW(lseek, fd, position, SEEK_SET);
  return hole >= 0 && hole < range.end;
}

/* No record may bring back bytes from `size` on, or make the file longer. */
static void truncate_undos(struct file *file, int64_t size) {
  EACH_UNDO(undo, file) undo->length = (int)MAX(0, MIN(undo->length, size - undo->offset));
  file->disk_size = MIN(file->disk_size, size);
}

long get_status_flags(int fd) {
  long flags = RAW(fcntl, fd, F_GETFL);
  return flags >= 0 && flags & DIRECT_MARK ? (flags & ~DIRECT_MARK) | O_DIRECT : flags;
}

long set_status_flags(int fd, long flags) {
  long plain = flags & ~(O_ASYNC | O_DIRECT | DIRECT_MARK);
  /* Only the real owner may set the mark, but the program can write to no other file. */
  if (flags & O_DIRECT && RAW(fcntl, fd, F_SETFL, plain | DIRECT_MARK) == 0) return 0;
  return RAW(fcntl, fd, F_SETFL, plain);
}

long write_file(int fd, const struct stat *status, struct iovec *parts, int count, int64_t offset, int more_flags) {
  if (is_channel(fd, status)) return write_channel(fd, parts, count);
  if (is_comm(fd, status)) return write_comm(fd, parts, count);
  long flags = RAW(fcntl, fd, F_GETFL);
  if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  flags |= more_flags;
  struct range range = {.start = flags & O_APPEND ? status->st_size
                                 : offset != -1   ? offset
                                                  : RAW(lseek, fd, 0, SEEK_CUR)};
  size_t length = MIN(total_length(parts, (size_t)count), INT32_MAX);
  if (range.start < 0 || __builtin_add_overflow(range.start, length, &range.end)) return -EINVAL;
  if (length > 0 && range.end > file_size_limit()) {
    if (range.start >= file_size_limit()) return exceed_file_size();
    struct iovec part = rest_of(parts, (size_t)count, 0);
    part.iov_len = MIN(part.iov_len, (size_t)(file_size_limit() - range.start));
    return write_file(fd, status, &part, 1, offset, more_flags);
  }
  if (length > 0 && lacks_space(fd, status, range)) return -ENOSPC;
  struct file *file = length > 0 ? track_file(fd, status) : NULL;
  if (file != NULL) save_undos(file, fd, flags, range, status->st_size);
  if (file != NULL && flags & DIRECT_MARK) file->direct_order = shared->last_order;
  long written = RAW(pwritev2, fd, parts, count, offset, 0, more_flags & O_APPEND ? RWF_APPEND : 0);
  if (file != NULL && written < (long)length)
    truncate_undos(file, written > 0 ? MAX(status->st_size, range.start + written) : status->st_size);
  update_mappings(file, range);
  if (written <= 0) return written;
  mark_file(MARK_WRITE, fd, parts, (size_t)written);
  stamp(fd);
  long error = flags & O_DSYNC ? sync_range(fd, range, (flags & O_SYNC) != O_SYNC) : 0;
  return error < 0 ? error : written;
}

static bool is_path_only(int fd) { return RAW(fcntl, fd, F_GETFL) & O_PATH; }

static long set_size(int fd, int64_t size) {
  return is_path_only(fd) ? RAW(truncate, link_to(fd), size) : RAW(ftruncate, fd, size);
}

static long grow(int fd, const struct stat *status, int64_t size, bool has_holes) {
  long error = set_size(fd, size);
  if (error < 0) return error;
  struct file *file = track_file(fd, status);
  if (file == NULL) return 0;
  uint64_t order = add_to_journal();
  /* A commit between two growths makes both durable. */
  if (file->grown_order == 0) file->grown_order = order;
  file->grown_size = size;
  file->may_have_holes |= has_holes;
  return 0;
}

/* The journal is committed at once. That is the worst moment for a program that replaces a file in place. */
static long shrink(int fd, const struct stat *status, int64_t size) {
  scan_mappings(file_with(status), WHOLE_FILE);
  long error = set_size(fd, size);
  if (error < 0) return error;
  struct file *file = track_file(fd, status);
  if (file == NULL) return 0;
  if (status->st_size > 0) mark_file(MARK_TRUNCATE, fd, NULL, 0);
  commit_journal(shared->last_order);
  truncate_undos(file, size);
  update_mappings(file, WHOLE_FILE);
  if (size > 0) return 0;
  file->emptied_by = current_process()->id;
  shared->disk.has_emptied_files = true;
  return 0;
}

static long resize(int fd, int64_t size) {
  struct stat status;
  long error = RAW(fstat, fd, &status);
  if (error < 0) return error;
  if (size > MAX(status.st_size, file_size_limit())) return exceed_file_size();
  if (size > status.st_size) error = grow(fd, &status, size, true);
  else if (size < status.st_size || size == 0) error = shrink(fd, &status, size);
  else error = set_size(fd, size);
  if (error == 0) stamp(fd);
  return error;
}

long sys_ftruncate(int fd, int64_t size) {
  return size < 0 ? -EINVAL : fd >= MAX_DESCRIPTORS || is_path_only(fd) ? -EBADF : resize(fd, size);
}

long truncate_path(const char *real, int64_t size) {
  long fd = RAW(openat, AT_FDCWD, real, O_PATH | O_CLOEXEC);
  if (fd < 0) return fd;
  long error = resize((int)fd, size);
  RAW(close, fd);
  return error;
}

/* ext4's `auto_da_alloc` writes a file that was emptied and is closed before it commits the journal again. */
void flush_if_emptied(int fd) {
  struct stat status;
  if (!shared->disk.has_emptied_files || RAW(fstat, fd, &status) < 0 || !S_ISREG(status.st_mode)) return;
  struct file *file = file_with(&status);
  /* A shell closes one copy of the descriptor before anything is written. */
  if (file != NULL && file->emptied_by != 0 && status.st_size > 0) flush_with_commit(file);
}

/* Durable at once, like a truncation. */
static long erase(int fd, const struct stat *status, struct range range, bool leaves_hole) {
  struct file *file = track_file(fd, status);
  scan_mappings(file, range);
  long error = RAW(fallocate, fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, range.start, range.end - range.start);
  if (error < 0) return error;
  stamp(fd);
  if (file == NULL) return 0;
  commit_journal(shared->last_order);
  EACH_UNDO(undo, file) {
    int64_t start = MAX(range.start, undo->offset), end = MIN(range.end, undo->offset + undo->length);
    if (!undo->is_append && start < end) memset(saved_bytes(undo) + (start - undo->offset), 0, (size_t)(end - start));
  }
  update_mappings(file, range);
  file->may_have_holes = leaves_hole;
  return 0;
}

/* Space is only promised: etcd allocates 64 MB for each log file. */
static long allocate(int fd, const struct stat *status, struct range range, int mode) {
  if (lacks_space(fd, status, range)) return -ENOSPC;
  long error = mode & FALLOC_FL_ZERO_RANGE ? erase(fd, status, range, false) : 0;
  if (error < 0) return error;
  /* The real file has holes where space was promised, and a full disk must not refuse writes there. */
  struct file *file = file_with(status);
  if (file != NULL) file->may_have_holes = false;
  if (range.end <= status->st_size || mode & FALLOC_FL_KEEP_SIZE) return 0;
  error = grow(fd, status, range.end, false);
  if (error == 0) stamp(fd);
  return error;
}

long sys_fallocate(int fd, int mode, int64_t offset, int64_t length) {
  struct stat status;
  long error = RAW(fstat, fd, &status);
  if (error < 0) return error;
  if (offset < 0 || length <= 0) return -EINVAL;
  bool punches = mode == (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE);
  if (!punches && mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE)) return -EOPNOTSUPP;
  if ((RAW(fcntl, fd, F_GETFL) & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (!S_ISREG(status.st_mode)) return S_ISFIFO(status.st_mode) ? -ESPIPE : -ENODEV;
  struct range range = {.start = offset};
  if (__builtin_add_overflow(offset, length, &range.end)) return -EFBIG;
  if (!punches && range.end > MAX(status.st_size, file_size_limit())) return exceed_file_size();
  return punches ? erase(fd, &status, range, true) : allocate(fd, &status, range, mode);
}

long sys_mmap(const struct call *call) {
  int fd = (int)call->arguments[4];
  if ((call->arguments[3] & MAP_ANONYMOUS) == 0) before_shared_mapping(fd);
  long address = pass_through(call);
  struct stat status;
  if (is_error(address) || (call->arguments[2] & PROT_WRITE) == 0 || call->arguments[3] & MAP_ANONYMOUS) return address;
  if (RAW(fstat, fd, &status) < 0 || !S_ISREG(status.st_mode)) return address;
  struct file *file = track_file(fd, &status);
  if (file == NULL || file->is_mapped) return address;
  file->is_mapped = true;
  file->error_mark_of_mappings = file->error_mark;
  update_mappings(file, WHOLE_FILE);
  return address;
}
