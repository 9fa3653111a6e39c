/* Looks up one name in the private layer and then in the lower one. */
#include "../shim.h"

/* A day before every run begins. */
#define FIXED_TIME 1735603200
#define MAX_NAME 255
/* The rest of a real path's length is for its mount's source, so that no limit depends on that. */
#define MAX_PROGRAM_PATH (MAX_PATH - MAX_MOUNT_PATH)

const struct mount *mount_at(uint64_t hash) {
  for (int at = 0; at < TREE->mount_count; at++)
    if (TREE->mount_hashes[at] == hash) return &TREE->mounts[at];
  return NULL;
}

static char *join(char *real, const char *folder, const char *rest) {
  char *end = real;
  while (*folder != '\0') *end++ = *folder++;
  while (*rest != '\0') *end++ = *rest++;
  if (end == real) *end++ = '/';
  *end = '\0';
  return real;
}

char *private_path(const struct place *place, char *real) { return join(real, shared->writable_folder, place->path); }

char *lower_path(const struct place *place, char *real) {
  return join(real, place->at.mount->source, place->path + place->at.mount->length);
}

void set_real_path(struct place *place) {
  if (place->at.node != NULL && place->at.node->kind == NODE_LOWER) lower_path(place, place->real);
  else private_path(place, place->real);
}

static uint32_t initial_mode(uint32_t flags, uint32_t mode) {
  if (flags & MOUNT_FIXED_MODES && !S_ISLNK(mode)) return (mode & S_IFMT) | (mode & S_IXUSR ? 0755 : 0644);
  return flags & MOUNT_PROJECT && S_ISDIR(mode) ? mode | S_IRWXU : mode;
}

/* For a file that was there when the run began. */
static struct node *describe(struct node *node, const struct place *place, enum node_kind kind, uint32_t mode) {
  const struct mount *mount = place->at.mount;
  const struct owner *owner = find_owner(place->at.hash);
  node->kind = kind;
  node->is_read_only = mount->flags & MOUNT_READ_ONLY;
  node->is_unchecked = mount->flags & MOUNT_UNCHECKED;
  node->inode = inode_for_path(place->at.hash);
  node->device = mount->device;
  node->mode = owner == NULL || S_ISLNK(mode) ? initial_mode(mount->flags, mode) : (mode & S_IFMT) | owner->mode;
  node->user = owner == NULL ? mount->user : owner->user;
  node->group = owner == NULL ? mount->group : owner->group;
  node->modified = (struct timespec){FIXED_TIME, 0};
  /* Python and Java compare the times of installed files with those in their caches. */
  bool is_installed = mount->flags & MOUNT_KEEPS_TIMES || contains(place->path, "/site-packages/");
  if (kind == NODE_LOWER && S_ISREG(mode) && is_installed)
    node->modified = (struct timespec){place->status.stx_mtime.tv_sec, place->status.stx_mtime.tv_nsec};
  node->accessed = node->changed = node->born = node->modified;
  return node;
}

static struct node *folder_node(const struct place *place, enum node_kind kind, uint32_t mode) {
  struct name *name = name_for(place->at.hash);
  if (name->lower_folder == 0) name->lower_folder = (int)(describe(new_node(NULL), place, kind, mode) - TREE->nodes);
  return &TREE->nodes[name->lower_folder];
}

/* Sets `has_lower`, and returns whether the lower layer shows anything at this path. */
static bool find_lower(struct place *place, struct statx *status) {
  uint32_t flags = place->at.mount->flags;
  if (real_status(AT_FDCWD, lower_path(place, place->real), AT_SYMLINK_NOFOLLOW, status) < 0) return false;
  uint32_t needed = S_ISDIR(status->stx_mode) ? S_IROTH | S_IXOTH : S_IROTH;
  bool is_visible = (flags & MOUNT_PUBLIC) == 0 || (status->stx_mode & needed) == needed;
  place->at.has_lower = S_ISDIR(status->stx_mode) && is_visible;
  return S_ISDIR(status->stx_mode) || (is_visible && (flags & MOUNT_FOLDERS_ONLY) == 0);
}

static struct node *lower_node(struct place *place) {
  if (!find_lower(place, &place->status)) return NULL;
  uint32_t mode = place->status.stx_mode;
  if (S_ISDIR(mode)) return folder_node(place, NODE_LOWER, mode);
  struct node *node = find_node(&place->status);
  if (node == NULL) node = new_node(&place->status);
  /* The machine's root contains the private layer. */
  if (node->kind != NODE_LOWER) return NULL;
  /* One real file may have several paths. Each is a file of its own here. */
  return node->inode == inode_for_path(place->at.hash) ? node : describe(node, place, NODE_LOWER, mode);
}

/* Other instances change what is here, as the same user. `TEST_DIR` in `../../../services/commands/shared-folder.ts`.
 */
static bool is_shared(const struct place *place) { return is_below(place->path, "/run/splitbrain-test"); }

static struct node *private_node(struct place *place, bool shows_lower) {
  if (real_status(AT_FDCWD, private_path(place, place->real), AT_SYMLINK_NOFOLLOW, &place->status) < 0) return NULL;
  static struct statx lower;
  uint32_t mode = place->status.stx_mode;
  if (S_ISDIR(mode) && shows_lower && find_lower(place, &lower) && S_ISDIR(lower.stx_mode)) mode = lower.stx_mode;
  struct node *node = find_node(&place->status);
  if (node != NULL) return node;
  node = describe(new_node(&place->status), place, NODE_PRIVATE, mode);
  if (!is_shared(place)) return node;
  node->user = own_credentials()->user.effective;
  node->group = own_credentials()->group.effective;
  return node;
}

/* Returns whether /proc's generator decides about this path. */
static bool find_generated(struct place *place) {
  long mode = is_below(place->path, "/proc") ? proc_mode(place->path) : 0;
  if (mode <= 0) return mode < 0;
  static struct node file;
  place->status = (struct statx){.stx_nlink = 1};
  if (S_ISDIR(mode)) place->at.node = folder_node(place, NODE_GENERATED, (uint32_t)mode);
  else place->at.node = describe(memset(&file, 0, sizeof file), place, NODE_GENERATED, (uint32_t)mode);
  place->at.node->mode = (uint32_t)mode;
  place->at.has_lower = S_ISDIR(mode);
  describe_process_file(place->path, place->at.node);
  return true;
}

static void look_up(struct place *place, bool is_parent_private) {
  struct position *at = &place->at;
  struct name *name = find_name(at->hash);
  if (name != NULL && name->generation == TREE->generation) {
    at->node = &TREE->nodes[name->node];
    at->mount = &TREE->mounts[name->mount];
    at->has_lower = name->has_lower;
    return;
  }
  const struct mount *mount = mount_at(at->hash);
  if (mount != NULL && mount->flags & MOUNT_ALIAS) mount = NULL;
  if (mount != NULL) at->mount = mount;
  bool shows_lower = mount == NULL ? at->has_lower : (mount->flags & MOUNT_EMPTY) == 0;
  if (name != NULL && name->is_hidden) shows_lower = false;
  at->node = NULL;
  at->has_lower = false;
  if (find_generated(place)) return;
  if (is_parent_private) at->node = private_node(place, shows_lower);
  if (at->node == NULL && shows_lower) at->node = lower_node(place);
  if (!is_folder(at->node) || is_shared(place)) return;
  name = name_for(at->hash);
  name->generation = TREE->generation;
  name->node = (int)(at->node - TREE->nodes);
  name->mount = (int)(at->mount - TREE->mounts);
  name->has_lower = at->has_lower;
}

void go_to_root(struct place *place) {
  place->at = (struct position){.hash = ROOT_HASH, .mount = TREE->mounts};
  place->path[0] = '\0';
  look_up(place, true);
}

long go_down(struct place *place, const char *name, size_t length) {
  struct position *at = &place->at;
  if (!is_folder(at->node)) return at->node == NULL ? -ENOENT : -ENOTDIR;
  if (length > MAX_NAME || at->length + 1 + length >= MAX_PROGRAM_PATH) return -ENAMETOOLONG;
  char *end = place->path + at->length;
  *end = '/';
  memmove(end + 1, name, length);
  end[1 + length] = '\0';
  at->hash = extend_hash(at->hash, end, 1 + length);
  at->length += 1 + length;
  at->parent = at->node;
  look_up(place, at->parent->kind != NODE_LOWER);
  return 0;
}

void go_back(struct place *place, const struct position *position) {
  place->at = *position;
  place->path[position->length] = '\0';
}

long go_to(struct place *place, const char *path, size_t length) {
  static char copy[MAX_PATH];
  memcpy(copy, path, length);
  go_to_root(place);
  for (size_t start = 1, end; start < length; start = end + 1) {
    for (end = start; end < length && copy[end] != '/';) end++;
    long error = go_down(place, copy + start, end - start);
    if (error < 0) return error;
  }
  return place->at.node == NULL ? -ENOENT : 0;
}

void hide_lower(const struct place *place) {
  static char real[MAX_PATH];
  struct name *name = find_name(place->at.hash);
  if (name != NULL) name->generation = 0;
  uint32_t flags = place->at.mount->flags;
  if (flags & MOUNT_EMPTY || RAW(newfstatat, AT_FDCWD, lower_path(place, real), &(struct stat){0}, AT_SYMLINK_NOFOLLOW))
    return;
  name = name_for(place->at.hash);
  name->is_hidden = true;
  name->is_in_volume = flags & MOUNT_VOLUME;
}
