/* What a program learns about files: their times, their owners and the free space. */
#include "shim.h"
#include <sys/statfs.h>

/* A virtual time is stored this much later, which distinguishes it from a real one. */
#define STORED_OFFSET (200 * 365 * 86400LL)
#define LATEST_REAL_TIME (150 * 365 * 86400LL)
/* A day before every run begins. */
#define FIXED_TIME 1735603200

struct timespec stored_time(struct timespec time) {
  return (struct timespec){time.tv_sec + STORED_OFFSET, time.tv_nsec};
}

void stamp(int fd, const char *path) {
  /* Only the owner can set a time. If that fails, the file shows the fixed time. */
  RAW(utimensat, fd, path, ((struct timespec[]){{0, UTIME_OMIT}, stored_time(timespec_of(shared->wall))}), 0);
}

/* Installed files keep their times, because Python and Java compare them with those in their caches. */
static bool is_installed(const char *path, const char *real) {
  return path != NULL && path[0] == '/' && (strcmp(path, real) == 0 || contains(path, "/site-packages/"));
}

static struct timespec shown_time(struct timespec time, bool keeps_real_time) {
  if (time.tv_sec > LATEST_REAL_TIME) return (struct timespec){time.tv_sec - STORED_OFFSET, time.tv_nsec};
  return keeps_real_time ? time : (struct timespec){FIXED_TIME, 0};
}

/* Whatever the real user owns belongs to the simulated one. Under root that includes the system's files. */
static uint32_t shown_owner(uint32_t owner) { return owner == (uint32_t)shared->real_user ? USER_ID : 0; }

long sys_fstatat(int folder, const char *path, struct stat *status, int flags) {
  const char *real = real_path(folder, path, 0);
  long error = RAW(newfstatat, folder, real, status, flags);
  if (error < 0) return error;
  status->st_mtim = shown_time(status->st_mtim, S_ISREG(status->st_mode) && is_installed(path, real));
  status->st_atim = status->st_ctim = status->st_mtim;
  status->st_gid = status->st_uid = shown_owner(status->st_uid);
  status->st_blksize = PAGE;
  /* MariaDB never syncs a log that is on the same device as /dev/shm. */
  if (path != NULL && strcmp(path, "/dev/shm") == 0) status->st_dev ^= 1;
  if (S_ISDIR(status->st_mode)) status->st_size = PAGE;
  status->st_blocks = (status->st_size + PAGE - 1) / PAGE * (PAGE / 512);
  return 0;
}

long sys_statx(int folder, const char *path, int flags, struct statx *status) {
  /* Rust probes with null pointers. */
  if (status == NULL) return -EFAULT;
  struct stat plain;
  long error = sys_fstatat(folder, path == NULL ? "" : path, &plain, flags & ~AT_STATX_SYNC_TYPE);
  if (error < 0) return error;
  struct statx_timestamp time = {.tv_sec = plain.st_mtim.tv_sec, .tv_nsec = (uint32_t)plain.st_mtim.tv_nsec};
  *status = (struct statx){.stx_mask = STATX_BASIC_STATS | STATX_BTIME, .stx_blksize = PAGE, .stx_ino = plain.st_ino};
  status->stx_nlink = (uint32_t)plain.st_nlink, status->stx_mode = (uint16_t)plain.st_mode;
  status->stx_uid = plain.st_uid, status->stx_gid = plain.st_gid;
  status->stx_size = (uint64_t)plain.st_size, status->stx_blocks = (uint64_t)plain.st_blocks;
  status->stx_atime = status->stx_btime = status->stx_ctime = status->stx_mtime = time;
  /* The kernel's encoding of device numbers. */
  status->stx_dev_major = plain.st_dev >> 8 & 0xfff;
  status->stx_dev_minor = (uint32_t)((plain.st_dev & 0xff) | (plain.st_dev >> 12 & 0xfff00));
  status->stx_rdev_major = plain.st_rdev >> 8 & 0xfff, status->stx_rdev_minor = plain.st_rdev & 0xff;
  return 0;
}

/* An ext4 file system of 64 GiB that is half full. */
long sys_statfs(const struct call *call, bool has_path) {
  struct statfs *status = (struct statfs *)call->arguments[1];
  long error =
      has_path ? RAW(statfs, real_path(AT_FDCWD, (const char *)call->arguments[0], 0), status) : pass_through(call);
  if (error < 0) return error;
  enum { EXT4 = 0xef53, BLOCKS = 1 << 24, VALID_FLAGS = 0x20 };
  unsigned long free = shared->is_disk_full ? 0 : BLOCKS / 2;
  *status = (struct statfs){.f_type = EXT4, .f_bsize = PAGE, .f_frsize = PAGE, .f_blocks = BLOCKS, .f_bfree = free};
  status->f_bavail = free, status->f_files = BLOCKS / 4, status->f_ffree = BLOCKS / 8;
  status->f_namelen = 255, status->f_flags = VALID_FLAGS;
  return 0;
}
