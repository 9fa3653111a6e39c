/* Lists a folder's layers in the order of their names. A file system's own order differs between machines. */
#include "../shim.h"
#include <dirent.h>
#include <sys/mman.h>

#define LISTING_BYTES (128 << 20)
#define MAX_CURSORS 64
/* The position of a descriptor whose listing is complete. Any other counts the names that were passed. */
#define END_POSITION 0x7ffffffe
/* In `d_off`, it marks an entry that a lower folder has, and that needs no lookup unless something covers it. */
#define IS_PLAIN 1

/* Where a listing continues if entries have come or gone. Only one that did not fit in a buffer has a cursor. */
static struct cursor {
  int fd;
  long position;
  char last_name[256];
} cursors[MAX_CURSORS];

static char *memory, *top;

bool is_dots(const char *name) { return strcmp(name, ".") == 0 || strcmp(name, "..") == 0; }

static void reserve(size_t bytes) {
  if (bytes > (size_t)(memory + LISTING_BYTES - top))
    refuse(REFUSED_LIMIT, LISTING_BYTES, "bytes of names in a folder");
}

static void add_entry(const char *name, int type) {
  size_t bytes = (offsetof(struct dirent64, d_name) + strlen(name) + 1 + 7) & ~(size_t)7;
  reserve(sizeof(struct dirent64));
  struct dirent64 *entry = memset(top, 0, bytes);
  entry->d_reclen = (unsigned short)bytes;
  entry->d_type = (unsigned char)type;
  memcpy(entry->d_name, name, strlen(name));
  top += bytes;
}

static long add_real_entries(const char *real, int mark) {
  enum { CHUNK = 65536 };
  long fd = RAW(openat, AT_FDCWD, real, O_RDONLY | O_DIRECTORY | O_CLOEXEC), bytes;
  if (fd < 0) return fd == -ENOENT ? 0 : fd;
  do {
    reserve(CHUNK);
    bytes = RAW(getdents64, fd, top, CHUNK);
    for (const char *end = top + MAX(bytes, 0); top < end; top += ((struct dirent64 *)top)->d_reclen)
      ((struct dirent64 *)top)->d_off = mark;
  } while (bytes > 0);
  RAW(close, fd);
  return bytes;
}

static void add_mounts(const struct place *folder) {
  for (const struct mount *mount = TREE->mounts + 1; mount < TREE->mounts + TREE->mount_count; mount++) {
    if (mount->length <= folder->at.length || !is_below(mount->path, folder->path)) continue;
    const char *name = mount->path + folder->at.length + 1;
    if (!contains(name, "/")) add_entry(name, DT_UNKNOWN);
  }
}

static bool is_number(const char *name) { return name[0] >= '0' && name[0] <= '9'; }

/* Linux lists processes, threads and descriptors by their numbers, and `ps` prints them in that order. */
static int compare_names(const char *one, const char *other, bool is_proc) {
  int longer = is_proc && is_number(one) && is_number(other) ? (int)strlen(one) - (int)strlen(other) : 0;
  return longer != 0 ? longer : strcmp(one, other);
}

/* Shell sort. */
static void sort(struct dirent64 **entries, size_t count, bool is_proc) {
  for (size_t gap = count / 2; gap > 0; gap = gap == 2 ? 1 : gap * 5 / 11) {
    for (size_t at = gap; at < count; at++) {
      struct dirent64 *entry = entries[at];
      size_t to = at;
      for (; to >= gap && compare_names(entries[to - gap]->d_name, entry->d_name, is_proc) > 0; to -= gap)
        entries[to] = entries[to - gap];
      entries[to] = entry;
    }
  }
}

static uint64_t hash_of(const struct place *folder, const char *name) {
  return extend_hash(extend_hash(folder->at.hash, "/", 1), name, strlen(name));
}

static bool is_listed(const struct place *folder, const struct dirent64 *entry) {
  /* The first run creates this folder for its results, and the second must not differ. */
  if (strcmp(entry->d_name, ".splitbrain") == 0) return false;
  const struct mount *mount = mount_at(hash_of(folder, entry->d_name));
  return mount == NULL || (mount->flags & MOUNT_UNLISTED) == 0;
}

/* The pointers follow the entries. Of two with one name, the one that remains needs a lookup. */
static void index_entries(const struct place *folder, char *start, struct listing *listing) {
  struct dirent64 **entries = listing->entries = (struct dirent64 **)top;
  size_t count = 0;
  reserve((size_t)(top - start));
  for (struct dirent64 *entry; start < top; start += entry->d_reclen) {
    entry = (struct dirent64 *)start;
    if (is_listed(folder, entry)) entries[count++] = entry;
  }
  sort(entries, count, is_below(folder->path, "/proc"));
  listing->count = 0;
  for (size_t at = 0; at < count; at++) {
    struct dirent64 *previous = listing->count == 0 ? NULL : entries[listing->count - 1];
    if (previous != NULL && strcmp(previous->d_name, entries[at]->d_name) == 0) previous->d_off = 0;
    else entries[listing->count++] = entries[at];
  }
}

long list_folder(const struct place *folder, const struct listing *outer, struct listing *listing) {
  static char real[MAX_PATH];
  if (memory == NULL) {
    int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED;
    memory = (char *)require(RAW(mmap, LISTING_ADDRESS, LISTING_BYTES, PROT_READ | PROT_WRITE, flags, -1, 0), "mmap");
  }
  char *start = top = outer == NULL ? memory : (char *)(outer->entries + outer->count);
  bool is_generated = is_below(folder->path, "/proc");
  bool is_filtered = is_generated || folder->at.mount->flags & (MOUNT_PUBLIC | MOUNT_FOLDERS_ONLY);
  long error = folder->at.node->kind == NODE_PRIVATE ? add_real_entries(private_path(folder, real), 0) : 0;
  if (error == 0 && folder->at.has_lower)
    error = add_real_entries(lower_path(folder, real), is_filtered ? 0 : IS_PLAIN);
  if (is_generated) proc_list(folder->path, add_entry);
  add_entry(".", DT_DIR);
  add_entry("..", DT_DIR);
  add_mounts(folder);
  index_entries(folder, start, listing);
  return error;
}

/* Sets its inode and its type, and returns whether it exists. */
static bool complete(struct place *folder, struct dirent64 *entry) {
  const char *name = entry->d_name;
  const struct node *node = name[1] == '.' && folder->at.parent != NULL ? folder->at.parent : folder->at.node;
  if (!is_dots(name)) {
    uint64_t hash = hash_of(folder, name);
    entry->d_ino = inode_for_path(hash);
    if (entry->d_off == IS_PLAIN && entry->d_type != DT_UNKNOWN && find_name(hash) == NULL) return true;
    struct position position = folder->at;
    node = go_down(folder, name, strlen(name)) < 0 ? NULL : folder->at.node;
    go_back(folder, &position);
  }
  if (node == NULL) return false;
  entry->d_ino = node->inode;
  entry->d_type = IFTODT(node->mode);
  return true;
}

bool is_empty_folder(struct place *folder) {
  struct listing listing;
  if (list_folder(folder, NULL, &listing) < 0) return false;
  for (size_t at = 0; at < listing.count; at++)
    if (!is_dots(listing.entries[at]->d_name) && complete(folder, listing.entries[at])) return false;
  return true;
}

static size_t first_index(int fd, long position, const struct listing *listing, bool is_proc) {
  const struct cursor *cursor = &cursors[fd % MAX_CURSORS];
  if (position == 0 || cursor->fd != fd || cursor->position != position) return (size_t)position;
  size_t at = 0;
  while (at < listing->count && compare_names(listing->entries[at]->d_name, cursor->last_name, is_proc) <= 0) at++;
  return at;
}

static long copy_entries(int fd, struct place *folder, const struct listing *listing, size_t at, struct iovec buffer) {
  size_t bytes = 0;
  for (; at < listing->count; at++) {
    struct dirent64 *entry = listing->entries[at];
    if (!complete(folder, entry)) continue;
    if (bytes + entry->d_reclen > buffer.iov_len) break;
    entry->d_off = (int64_t)at + 1;
    /* The padding after the name is whatever an earlier listing left there. */
    memset((char *)buffer.iov_base + bytes, 0, entry->d_reclen);
    memcpy((char *)buffer.iov_base + bytes, entry, offsetof(struct dirent64, d_name) + strlen(entry->d_name));
    bytes += entry->d_reclen;
  }
  if (at < listing->count && bytes == 0) return -EINVAL;
  RAW(lseek, fd, at < listing->count ? at : END_POSITION, SEEK_SET);
  if (at >= listing->count) return (long)bytes;
  struct cursor *cursor = &cursors[fd % MAX_CURSORS];
  *cursor = (struct cursor){.fd = fd, .position = (long)at};
  append(cursor->last_name, sizeof cursor->last_name, listing->entries[at - 1]->d_name);
  return (long)bytes;
}

long sys_getdents(int fd, char *buffer, size_t size) {
  static struct place folder;
  long position = fd >= MAX_DESCRIPTORS ? -EBADF : RAW(lseek, fd, 0, SEEK_CUR);
  if (position < 0) return position == -ESPIPE ? -ENOTDIR : position;
  if (position == END_POSITION) return 0;
  long error = resolve_folder(fd, &folder);
  struct listing listing;
  if (error < 0 || (error = list_folder(&folder, NULL, &listing)) < 0) return error;
  mark_accessed(folder.at.node);
  size_t first = first_index(fd, position, &listing, is_below(folder.path, "/proc"));
  return copy_entries(fd, &folder, &listing, first, (struct iovec){buffer, size});
}

/* Before glibc 2.28, `readdir` used this on x86-64. Its entries are as long, and have the type in their last byte. */
long sys_old_getdents(int fd, char *buffer, size_t size) {
  long bytes = sys_getdents(fd, buffer, size);
  for (char *at = buffer; at < buffer + MAX(bytes, 0);) {
    unsigned short length;
    memcpy(&length, at + offsetof(struct dirent64, d_reclen), sizeof length);
    char *type = at + offsetof(struct dirent64, d_type), saved = *type;
    memmove(type, type + 1, (size_t)(at + length - type - 1));
    at += length;
    at[-1] = saved;
  }
  return bytes;
}
