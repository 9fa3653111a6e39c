/* The shim's side of the disk, and its calls on files and pipes. */
#pragma once

/* Not every file system allows O_DIRECT, so the real open file has this flag in its place. */
#define DIRECT_MARK O_NOATIME

/* disk.c */
/* F_GETFL and F_SETFL, which translate that flag. */
long get_status_flags(int fd);
long set_status_flags(int fd, long flags);
/* Whether a real path is in /dev/shm, or is no file of the instance at all, such as that of a memfd. */
bool is_in_memory(const char *real);
bool is_always_durable(const char *real);
/* NULL if the file has not been changed. */
struct file *file_with(const struct stat *status);
/* Returns when the supervisor has handled it. No other thread runs meanwhile. */
void ask_supervisor(enum file_notice notice, const struct file *file, struct range range);
/* Notes the stores to its mappings, if it has any. `file` may be NULL. */
void scan_mappings(const struct file *file, struct range range);
/* `more_flags` are flags of `open` that apply to this write alone. */
long write_file(int fd, const struct stat *status, struct iovec *parts, int count, int64_t offset, int more_flags);
/* Called before a descriptor is closed. */
void flush_if_emptied(int fd);
long sys_ftruncate(int fd, int64_t size);
/* It releases none of the process's locks on the file, as opening and closing it would. */
long truncate_path(const char *real, int64_t size);
long sys_fallocate(int fd, int mode, int64_t offset, int64_t length);
long sys_mmap(const struct call *call);

/* sync.c */
struct file_wait *own_wait(void);
/* Called for each file that is opened, so that it does not report a sync that failed before. */
void skip_earlier_errors(int fd);
long sync_range(int fd, struct range range, bool is_data_only);
long sync_all(void);
long sys_sync(void);
long sys_msync(int64_t address, int64_t length, int flags);

/* journal.c. Every change to a name goes through these. Paths are real, absolute and without links. */
/* Called before a creation. */
long require_space(const char *real);
void journal_creation(const char *real);
long journaled_unlink(const char *real, int flags);
/* The two are different files. */
long journaled_rename(const char *from, const char *to, unsigned flags);

/* locks.c */
bool may_hold_record_locks(void);
/* Called after anything that may have released a lock. */
void wake_lock_waiters(void);
long sys_flock(int fd, int operation);
/* The commands of `fcntl` that get or set a lock. */
long lock_records(int fd, int command, struct flock *lock);

/* pipes.c */
/* Reads without waiting, and leaves the data in the pipe. */
long peek_pipe(int fd, void *buffer, size_t size);
long open_named_pipe(const char *real, int flags);

/* splice.c */
long sys_sendfile(int to, int from, int64_t *offset, size_t count);
long sys_copy_file_range(int from, int64_t *from_offset, int to, int64_t *to_offset, size_t count, int flags);
long sys_splice(int from, int64_t *from_offset, int to, int64_t *to_offset, size_t count, unsigned flags);
long sys_tee(int from, int to, size_t count, unsigned flags);
long sys_vmsplice(int fd, const struct iovec *parts, size_t count, unsigned flags);

/* inotify.c */
/* Called with what a read returned. It changes nothing unless that is from an inotify instance. */
void renumber_cookies(int fd, const struct iovec *parts, int count, size_t bytes);

/* transfer.c */
long sys_preadv2(int fd, struct iovec *parts, int count, int64_t offset, int flags);
long sys_pwritev2(int fd, struct iovec *parts, int count, int64_t offset, int flags);
