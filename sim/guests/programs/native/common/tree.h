/*
 * An instance's files and users, as part of `struct shared`.
 *
 * A program sees one root folder with two layers. The lower layer is a list of mounts of real files: the machine or an
 * image, and the project. It is never written. The private layer is the real folder `disk`, at the same paths. It gets
 * a copy of a file before the first change, and a folder when that is opened or gets an entry.
 *
 * Real files provide names, types and contents. Everything else about a file is in its `struct node`, so it does not
 * depend on the real user, file system or clock.
 */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>
#include <time.h>

#define MAX_MOUNTS 256
#define MAX_MOUNT_PATH 1024
#define MAX_NODES (1 << 20)
#define MAX_NAMES (1 << 20)
#define MAX_OWNERS (1 << 20)
#define MAX_ATTRIBUTES 16384
#define MAX_GROUPS 64
#define BUCKETS 16384
#define TREE (&shared->tree)

/* `../../view.ts` has the same list. */
enum mount_flag {
  /* It has no lower layer. */
  MOUNT_EMPTY = 1 << 0,
  MOUNT_READ_ONLY = 1 << 1,
  /* Every user may read what the real user can, whatever the modes say. */
  MOUNT_UNCHECKED = 1 << 2,
  /* Its files keep their real modification times. */
  MOUNT_KEEPS_TIMES = 1 << 3,
  /* Its parent does not list it, because its name differs between machines. */
  MOUNT_UNLISTED = 1 << 4,
  /* A walk continues at `source`, which is a program's path. */
  MOUNT_ALIAS = 1 << 5,
  /* It shows only what every real user may read. Other folders are empty. */
  MOUNT_PUBLIC = 1 << 6,
  MOUNT_FOLDERS_ONLY = 1 << 7,
  /* Its folders are writable, and a relative link that leaves it leads where it does on the machine. */
  MOUNT_PROJECT = 1 << 8,
  /* We wrote its files, under the real user's umask. */
  MOUNT_FIXED_MODES = 1 << 9,
  /* Its changes survive a change of the root. */
  MOUNT_VOLUME = 1 << 10,
};

/* Paths have no final slash, so the root's is empty. */
struct mount {
  uint32_t flags, user, group, device;
  size_t length;
  char path[MAX_MOUNT_PATH], source[MAX_MOUNT_PATH];
};

/* NODE_ANONYMOUS is for what has no path, such as a pipe, and NODE_GENERATED for the files of /proc. */
enum node_kind { NODE_LOWER, NODE_PRIVATE, NODE_ANONYMOUS, NODE_GENERATED };

#define ANY_BIRTH UINT64_MAX

/* A virtual inode. In every table here, index 0 is unused and ends a list. */
struct node {
  /* The time of birth tells apart two real files that had the same inode. */
  uint64_t real_device, real_inode, real_birth;
  int next, first_attribute;
  enum node_kind kind;
  /* `is_copied` marks a lower file that has a private copy, to which its descriptors must move. */
  bool is_read_only, is_unchecked, is_copied, is_watched;
  uint64_t inode;
  uint32_t device, mode, user, group;
  struct timespec accessed, modified, changed, born;
};

/* What is known about a path. */
struct name {
  uint64_t hash;
  int next;
  /* Its entry in the lower layer was removed or renamed. */
  bool is_hidden, is_in_volume;
  /* A lower folder is never opened, so its node belongs to its path. */
  int lower_folder;
  /* The result of the last lookup, if that found a folder. It is valid while `generation` is the tree's. */
  uint32_t generation;
  int node, mount;
  bool has_lower;
};

/* The owner and the mode with which a path starts. */
struct owner {
  uint64_t hash;
  int next;
  uint32_t user, group, mode;
};

/* An extended attribute. ext4 keeps those of a file in one block. */
struct xattr {
  int next, size;
  char name[256], value[4096];
};

/* `file` is the id for access to files. */
struct ids {
  uint32_t real, effective, saved, file;
};

/* See credentials(7) and capabilities(7). The threads of a process share them. */
struct credentials {
  struct ids user, group;
  int group_count;
  uint32_t groups[MAX_GROUPS];
  uint64_t permitted, effective, inheritable, bounding, ambient;
  uint32_t secure_bits;
  bool has_no_new_privileges;
  /* What `chroot` has made the root. It is no credential, but is inherited in the same way. */
  char root[256];
};

struct tree {
  /* How the first process starts. Only the ids and the groups are set. */
  struct credentials first_user;
  char first_folder[4096];

  int mount_count, node_count, name_count, owner_count, attribute_count, free_attribute;
  uint32_t generation;
  uint64_t last_inode;
  uint64_t mount_hashes[MAX_MOUNTS];
  int node_buckets[BUCKETS], name_buckets[BUCKETS], owner_buckets[BUCKETS];
  /* The first is the root. Of two at one path, the earlier one counts. */
  struct mount mounts[MAX_MOUNTS];
  struct node nodes[MAX_NODES];
  struct name names[MAX_NAMES];
  struct owner owners[MAX_OWNERS];
  struct xattr xattrs[MAX_ATTRIBUTES];
};

/* FNV-1a, which continues from the hash of a path's parent. Paths with equal hashes count as equal. */
#define ROOT_HASH 0xcbf29ce484222325
static inline uint64_t extend_hash(uint64_t hash, const char *text, size_t length) {
  for (size_t at = 0; at < length; at++) hash = (hash ^ (unsigned char)text[at]) * 0x100000001b3;
  return hash;
}

static inline size_t bucket_of(uint64_t key) { return (key * 0x9e3779b97f4a7c15 >> 32) % BUCKETS; }

/* tree.c */
/* The node of a real file that has been opened or looked up, or NULL. */
struct node *known_node(uint64_t real_device, uint64_t real_inode);
void index_node(struct node *node, uint64_t real_device, uint64_t real_inode);
/* A real file has been replaced by a copy, which is to keep its virtual inode. */
void move_inode(const struct stat *from, const struct stat *to);
