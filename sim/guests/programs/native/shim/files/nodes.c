/* The tables of virtual inodes and of paths. */
#include "../shim.h"

#define PIPE_DEVICE 0xd
#define SOCKET_DEVICE 0x8
#define MEMORY_DEVICE 0x1
#define DAY 86400

long real_status(int folder, const char *real, int flags, struct statx *status) {
  return RAW(statx, folder, real, flags, STATX_BASIC_STATS | STATX_BTIME, status);
}

/* As in `struct stat`. */
static uint64_t device_of(const struct statx *status) {
  uint64_t major = status->stx_dev_major, minor = status->stx_dev_minor;
  return (minor & 0xff) | major << 8 | (minor & ~0xffULL) << 12;
}

static uint64_t birth_of(const struct statx *status) {
  if ((status->stx_mask & STATX_BTIME) == 0) return 0;
  return (uint64_t)status->stx_btime.tv_sec * SECOND + status->stx_btime.tv_nsec;
}

struct node *find_node(const struct statx *status) {
  struct node *node = known_node(device_of(status), status->stx_ino);
  if (node != NULL && node->real_birth == ANY_BIRTH) node->real_birth = birth_of(status);
  return node != NULL && node->real_birth == birth_of(status) ? node : NULL;
}

void attach_node(struct node *node, const struct statx *status) {
  index_node(node, device_of(status), status->stx_ino);
  node->real_birth = birth_of(status);
}

struct node *new_node(const struct statx *status) {
  struct node *node = status == NULL ? NULL : known_node(device_of(status), status->stx_ino);
  if (node != NULL) {
    free_attributes(node);
    *node = (struct node){node->real_device, node->real_inode, birth_of(status), node->next};
    return node;
  }
  if (TREE->node_count == MAX_NODES - 1) refuse(REFUSED_LIMIT, MAX_NODES, "files");
  node = &TREE->nodes[++TREE->node_count];
  *node = (struct node){0};
  if (status != NULL) attach_node(node, status);
  return node;
}

struct node *clone_node(const struct node *original, const struct statx *status) {
  struct node *node = new_node(status), copy = *original;
  copy.real_device = node->real_device;
  copy.real_inode = node->real_inode;
  copy.real_birth = node->real_birth;
  copy.next = node->next;
  *node = copy;
  return node;
}

static void describe_anonymous(struct node *node, uint32_t mode) {
  node->kind = NODE_ANONYMOUS;
  node->inode = ++TREE->last_inode;
  node->device = S_ISFIFO(mode) ? PIPE_DEVICE : S_ISSOCK(mode) ? SOCKET_DEVICE : MEMORY_DEVICE;
  node->mode = mode;
  node->user = own_credentials()->user.file;
  node->group = own_credentials()->group.file;
  mark_modified(node);
  node->accessed = node->born = node->modified;
}

struct node *node_at(int fd, struct statx *status) {
  if (fd >= MAX_DESCRIPTORS || real_status(fd, "", AT_EMPTY_PATH, status) < 0) return NULL;
  struct node *node = find_node(status);
  if (node != NULL) return node;
  /* Standard input is the only device that no program has opened. */
  static struct place null;
  if (S_ISCHR(status->stx_mode) && go_to(&null, "/dev/null", strlen("/dev/null")) == 0) node = find_node(status);
  if (node != NULL) return node;
  node = new_node(status);
  describe_anonymous(node, status->stx_mode);
  return node;
}

uint64_t shown_inode(uint64_t real_device, uint64_t real_inode) {
  struct node *node = known_node(real_device, real_inode);
  if (node != NULL) return node->inode;
  node = new_node(NULL);
  index_node(node, real_device, real_inode);
  describe_anonymous(node, S_IFSOCK | 0777);
  return node->inode;
}

/* It is above those of new files, and JavaScript can still represent it. */
uint64_t inode_for_path(uint64_t hash) { return (hash ^ hash >> 29) % (1ULL << 47) + (1ULL << 47); }

struct name *find_name(uint64_t hash) {
  for (int index = TREE->name_buckets[bucket_of(hash)]; index != 0; index = TREE->names[index].next)
    if (TREE->names[index].hash == hash) return &TREE->names[index];
  return NULL;
}

struct name *name_for(uint64_t hash) {
  struct name *name = find_name(hash);
  if (name != NULL) return name;
  if (TREE->name_count == MAX_NAMES - 1) refuse(REFUSED_LIMIT, MAX_NAMES, "folders");
  int *bucket = &TREE->name_buckets[bucket_of(hash)];
  name = &TREE->names[++TREE->name_count];
  *name = (struct name){.hash = hash, .next = *bucket};
  *bucket = TREE->name_count;
  return name;
}

const struct owner *find_owner(uint64_t hash) {
  for (int index = TREE->owner_buckets[bucket_of(hash)]; index != 0; index = TREE->owners[index].next)
    if (TREE->owners[index].hash == hash) return &TREE->owners[index];
  return NULL;
}

void mark_changed(struct node *node) { node->changed = timespec_of(shared->wall); }

void mark_modified(struct node *node) { node->modified = node->changed = timespec_of(shared->wall); }

static bool is_after(struct timespec a, struct timespec b) {
  return a.tv_sec != b.tv_sec ? a.tv_sec > b.tv_sec : a.tv_nsec > b.tv_nsec;
}

/* As with `relatime`, Linux's default. */
void mark_accessed(struct node *node) {
  struct timespec now = timespec_of(shared->wall);
  bool is_recent = is_after(node->accessed, node->modified) && is_after(node->accessed, node->changed) &&
                   node->accessed.tv_sec > now.tv_sec - DAY;
  if (!is_recent && !node->is_read_only) node->accessed = now;
}
