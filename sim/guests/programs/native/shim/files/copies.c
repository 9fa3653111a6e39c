/* Copies files from the lower layer to the private one. A program cannot tell, and a crash never undoes it. */
#include "../shim.h"
#include <dirent.h>
#include <sys/mman.h>

static struct statx created;

static const struct statx *status_of(const char *real) {
  require(real_status(AT_FDCWD, real, AT_SYMLINK_NOFOLLOW, &created), "copying a file");
  return &created;
}

static void copy_up_folder(struct place *place) {
  struct node *node = place->at.node;
  if (node->real_inode != 0) return;
  long error = RAW(mkdirat, AT_FDCWD, private_path(place, place->real), 0700);
  if (error != -EEXIST) require(error, "copying a folder");
  require(RAW(fchmodat, AT_FDCWD, place->real, real_mode(node->mode)), "copying a folder");
  attach_node(node, status_of(place->real));
  if (node->kind == NODE_LOWER) node->kind = NODE_PRIVATE;
}

void copy_up_parent(struct place *place) {
  static struct place folder;
  private_path(place, place->real);
  if (place->at.parent == NULL || place->at.parent->real_inode != 0) return;
  go_to_root(&folder);
  for (const char *name = place->path + 1, *end = name; *end != '\0'; end++) {
    if (*end != '/') continue;
    require(go_down(&folder, name, (size_t)(end - name)), "copying a folder");
    copy_up_folder(&folder);
    name = end + 1;
  }
}

static void copy_data(long from, long to) {
  for (int64_t offset = 0; require(RAW(sendfile, to, from, &offset, 1 << 30), "copying a file") > 0;) continue;
}

static long copy_file(const char *lower, const char *real, uint32_t mode, bool keeps_data) {
  long from = keeps_data ? RAW(openat, AT_FDCWD, lower, O_RDONLY | O_CLOEXEC) : 0;
  if (from < 0) return from;
  long to = require(RAW(openat, AT_FDCWD, real, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600), "copying a file");
  if (keeps_data) {
    copy_data(from, to);
    RAW(close, from);
  }
  require(RAW(fchmod, to, real_mode(mode)), "copying a file");
  return RAW(close, to);
}

static long copy_entry(const struct place *place, bool keeps_data) {
  static char lower[MAX_PATH], target[MAX_PATH];
  uint32_t mode = place->at.node->mode;
  lower_path(place, lower);
  if (S_ISREG(mode)) return copy_file(lower, place->real, mode, keeps_data);
  if (S_ISLNK(mode)) {
    target[require(RAW(readlinkat, AT_FDCWD, lower, target, sizeof target - 1), "copying a link")] = '\0';
    return RAW(symlinkat, target, AT_FDCWD, place->real);
  }
  if (!S_ISFIFO(mode) && !S_ISSOCK(mode)) return -EPERM;
  long error = RAW(mknodat, AT_FDCWD, place->real, mode & S_IFMT, 0);
  return error < 0 ? error : RAW(fchmodat, AT_FDCWD, place->real, real_mode(mode));
}

static struct node *copy_node(struct node *lower, const struct statx *status) {
  struct node *node = clone_node(lower, status);
  node->kind = NODE_PRIVATE;
  node->is_copied = false;
  lower->is_copied = true;
  return node;
}

long copy_up(struct place *place, bool keeps_data) {
  struct node *node = place->at.node;
  if (place->is_descriptor) {
    if (node->kind != NODE_LOWER) return 0;
    long error = place->fd < 0 ? -EROFS : make_private(place->fd);
    return error < 0 ? error : resolve_descriptor(place->fd, place);
  }
  copy_up_parent(place);
  if (is_folder(node)) copy_up_folder(place);
  if (node->kind != NODE_LOWER) return 0;
  long error = copy_entry(place, keeps_data);
  if (error < 0) return error;
  place->status = *status_of(place->real);
  place->at.node = copy_node(node, &place->status);
  return 0;
}

static bool contains_mount(const struct place *place) {
  for (const struct mount *mount = TREE->mounts; mount < TREE->mounts + TREE->mount_count; mount++)
    if (is_below(mount->path, place->path)) return true;
  return false;
}

static long copy_up_below(struct place *place, const struct listing *outer) {
  long error = copy_up(place, true);
  if (error < 0 || !is_folder(place->at.node) || !(place->at.has_lower || contains_mount(place))) return error;
  struct position folder = place->at;
  struct listing listing;
  error = list_folder(place, outer, &listing);
  for (size_t at = 0; error == 0 && at < listing.count; at++) {
    const char *name = listing.entries[at]->d_name;
    if (is_dots(name)) continue;
    error = go_down(place, name, strlen(name));
    if (error == 0 && place->at.node != NULL) error = copy_up_below(place, &listing);
    /* The folder is about to move, and a new one at its path must not show the mount. */
    if (error == 0 && mount_at(place->at.hash) != NULL && !is_folder(place->at.node)) hide_lower(place);
    go_back(place, &folder);
  }
  private_path(place, place->real);
  return error;
}

long copy_up_tree(struct place *place) { return copy_up_below(place, NULL); }

/* Copying all of these would slow down every run of a server that watches its whole project. */
static bool is_dependency(const char *path) {
  return contains(path, "/node_modules") || contains(path, "/site-packages") || contains(path, "/.git/");
}

long copy_up_entries(struct place *place) {
  enum { MAX_BYTES = 1 << 20 };
  bool copies_files = !place->at.node->is_read_only && !is_dependency(place->path);
  struct position folder = place->at;
  struct listing listing;
  long error = list_folder(place, NULL, &listing);
  for (size_t at = 0; error == 0 && at < listing.count; at++) {
    const char *name = listing.entries[at]->d_name;
    if (is_dots(name) || go_down(place, name, strlen(name)) < 0) continue;
    if (is_folder(place->at.node) || (place->at.node != NULL && copies_files && place->status.stx_size <= MAX_BYTES))
      copy_up(place, true);
    go_back(place, &folder);
  }
  private_path(place, place->real);
  return error;
}

/* For a file that has left its path, so that its copy cannot be found. */
static long copy_to_memory(int fd, struct node *lower) {
  long copy = RAW(memfd_create, "copy", MFD_CLOEXEC);
  if (copy < 0) return copy;
  copy_data(fd, copy);
  require(real_status((int)copy, "", AT_EMPTY_PATH, &created), "copying a file");
  copy_node(lower, &created);
  long reader = RAW(openat, AT_FDCWD, link_to((int)copy), O_RDONLY | O_CLOEXEC);
  RAW(close, copy);
  return reader;
}

long make_private(int fd) {
  static struct place place;
  struct node *node = node_at(fd, &place.status);
  if (node == NULL) return -EBADF;
  if (node->kind != NODE_LOWER) return 0;
  if (S_ISCHR(node->mode) || S_ISBLK(node->mode)) return -EPERM;
  long flags = RAW(fcntl, fd, F_GETFL), copy;
  char *path = path_of(fd);
  to_program_path(path);
  if (go_to(&place, path, strlen(path)) == 0 && place.at.node->inode == node->inode && copy_up(&place, true) == 0)
    copy = RAW(openat, AT_FDCWD, place.real, flags | O_CLOEXEC | (S_ISLNK(node->mode) ? O_NOFOLLOW : 0));
  else copy = flags & O_PATH ? -ESTALE : copy_to_memory(fd, node);
  if (copy < 0) return copy;
  long position = RAW(lseek, fd, 0, SEEK_CUR), descriptor_flags = RAW(fcntl, fd, F_GETFD);
  RAW(lseek, copy, position, SEEK_SET);
  require(RAW(dup3, copy, fd, descriptor_flags & FD_CLOEXEC ? O_CLOEXEC : 0), "dup3");
  return RAW(close, copy);
}

void before_read(int fd, const struct stat *status) {
  struct node *node = known_node(status->st_dev, status->st_ino);
  if (node == NULL) return;
  if (node->is_copied) make_private(fd);
  else mark_accessed(node);
}

/* A mapping cannot move to a later copy. Java maps its large library of modules in this way, and never changes it. */
void before_shared_mapping(int fd) {
  enum { MAX_BYTES = 16 << 20 };
  const struct node *node = fd < 0 ? NULL : node_at(fd, &created);
  if (node != NULL && !node->is_read_only && (node->is_copied || created.stx_size <= MAX_BYTES)) make_private(fd);
}
