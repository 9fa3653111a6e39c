/* What a program learns about files and about the free space. */
#include "../shim.h"
#include <sys/statfs.h>

#define STATUS_FLAGS (AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT | AT_STATX_SYNC_TYPE)

static struct place place;

static long find(int folder, const char *path, int flags) {
  if (flags & ~STATUS_FLAGS) return -EINVAL;
  return resolve_existing(folder, path == NULL && flags & AT_EMPTY_PATH ? "" : path, flags, &place);
}

static int64_t shown_size(void) {
  if (place.at.node->kind == NODE_GENERATED) return 0;
  return is_folder(place.at.node) ? PAGE : (int64_t)place.status.stx_size;
}

/* File systems count a folder's links in different ways. On ext4, 1 means that the number is unknown. */
static uint32_t shown_links(void) {
  if (is_folder(place.at.node)) return !place.is_descriptor || place.status.stx_nlink > 0;
  return place.at.node->kind == NODE_PRIVATE ? place.status.stx_nlink : 1;
}

static bool is_device(const struct node *node) { return S_ISCHR(node->mode) || S_ISBLK(node->mode); }

static int64_t blocks_for(int64_t size) { return (size + PAGE - 1) / PAGE * (PAGE / 512); }

long sys_fstatat(int folder, const char *path, struct stat *status, int flags) {
  long error = find(folder, path, flags);
  if (error < 0) return error;
  if (status == NULL) return -EFAULT;
  const struct node *node = place.at.node;
  *status = (struct stat){
      .st_dev = node->device,
      .st_ino = node->inode,
      .st_mode = node->mode,
      .st_nlink = shown_links(),
      .st_uid = node->user,
      .st_gid = node->group,
      .st_rdev = is_device(node) ? place.status.stx_rdev_major << 8 | place.status.stx_rdev_minor : 0,
      .st_size = shown_size(),
      .st_blksize = PAGE,
      .st_blocks = blocks_for(shown_size()),
      .st_atim = node->accessed,
      .st_mtim = node->modified,
      .st_ctim = node->changed,
  };
  return 0;
}

static struct statx_timestamp timestamp_of(struct timespec time) {
  return (struct statx_timestamp){.tv_sec = time.tv_sec, .tv_nsec = (uint32_t)time.tv_nsec};
}

long sys_statx(int folder, const char *path, int flags, struct statx *status) {
  /* Rust probes with null pointers. */
  long error = status == NULL ? -EFAULT : find(folder, path, flags);
  if (error < 0) return error;
  const struct node *node = place.at.node;
  *status = (struct statx){
      .stx_mask = STATX_BASIC_STATS | STATX_BTIME,
      .stx_dev_major = node->device >> 8,
      .stx_dev_minor = node->device & 0xff,
      .stx_ino = node->inode,
      .stx_mode = (uint16_t)node->mode,
      .stx_nlink = shown_links(),
      .stx_uid = node->user,
      .stx_gid = node->group,
      .stx_rdev_major = is_device(node) ? place.status.stx_rdev_major : 0,
      .stx_rdev_minor = is_device(node) ? place.status.stx_rdev_minor : 0,
      .stx_size = (uint64_t)shown_size(),
      .stx_blksize = PAGE,
      .stx_blocks = (uint64_t)blocks_for(shown_size()),
      .stx_atime = timestamp_of(node->accessed),
      .stx_btime = timestamp_of(node->born),
      .stx_ctime = timestamp_of(node->changed),
      .stx_mtime = timestamp_of(node->modified),
  };
  return 0;
}

/* An ext4 file system of 64 GiB that is half full. */
long sys_statfs(const struct call *call, bool has_path) {
  long first = call->arguments[0];
  if (!has_path && (int)first < 0) return -EBADF;
  long error = has_path ? find(AT_FDCWD, (const char *)first, 0) : find((int)first, "", AT_EMPTY_PATH);
  if (error < 0) return error;
  enum { EXT4 = 0xef53, PROC = 0x9fa0, BLOCKS = 1 << 24, VALID_FLAGS = 0x20 };
  unsigned long free = shared->is_disk_full ? 0 : BLOCKS / 2;
  *(struct statfs *)call->arguments[1] = (struct statfs){
      .f_type = place.at.node->kind == NODE_GENERATED ? PROC : EXT4,
      .f_bsize = PAGE,
      .f_frsize = PAGE,
      .f_blocks = BLOCKS,
      .f_bfree = free,
      .f_bavail = free,
      .f_files = BLOCKS / 4,
      .f_ffree = BLOCKS / 8,
      .f_namelen = 255,
      .f_flags = VALID_FLAGS,
  };
  return 0;
}
