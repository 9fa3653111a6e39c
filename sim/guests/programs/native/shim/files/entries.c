/* Creates, removes and renames the entries of folders. Each is one real call in the private layer. */
#include "../shim.h"
#include <linux/fs.h>

static struct place place, other;

uint32_t real_mode(uint32_t mode) { return (mode & ACCESSPERMS) | (S_ISDIR(mode) ? S_IRWXU : S_IRUSR | S_IWUSR); }

static uint32_t current_umask(void) {
  long mask = RAW(umask, 0);
  RAW(umask, mask);
  return (uint32_t)mask;
}

struct node *adopt_entry(const char *real, int flags, const struct node *parent, uint32_t mode) {
  static struct statx status;
  uint32_t mask = S_ISLNK(mode) ? 0 : current_umask();
  mode &= ~mask;
  if (mask & S_IRWXU) RAW(fchmodat, AT_FDCWD, real, real_mode(mode));
  require(real_status(AT_FDCWD, real, flags, &status), "creating a file");
  struct node *node = new_node(&status);
  node->kind = NODE_PRIVATE;
  node->inode = ++TREE->last_inode;
  node->device = parent->device;
  node->user = own_credentials()->user.file;
  node->group = parent->mode & S_ISGID ? parent->group : own_credentials()->group.file;
  if (S_ISDIR(mode)) mode |= parent->mode & S_ISGID;
  else if (mode & S_IXGRP && !may_set_group_bit(node->group)) mode &= ~(uint32_t)S_ISGID;
  node->mode = mode;
  mark_modified(node);
  node->accessed = node->born = node->modified;
  return node;
}

long prepare_entry(struct place *entry) {
  long error = check_creation(entry);
  if (error < 0) return error;
  copy_up_parent(entry);
  return require_space(entry->real);
}

static long begin(int folder, const char *path, bool is_for_folder, struct place *entry) {
  long error = resolve(folder, path, NAMES_ENTRY, entry);
  if (error < 0) return error;
  if (entry->at.node != NULL) return -EEXIST;
  return entry->has_final_slash && !is_for_folder ? -ENOENT : prepare_entry(entry);
}

long begin_entry(int folder, const char *path, struct place *entry) { return begin(folder, path, false, entry); }

long open_parent(const char *real) {
  static char parent[MAX_PATH];
  size_t length = strlen(real);
  while (real[length] != '/') length--;
  memcpy(parent, real, length);
  parent[length] = '\0';
  return RAW(openat, AT_FDCWD, parent, O_PATH | O_CLOEXEC);
}

static void note_creation(const struct place *entry) {
  mark_modified(entry->at.parent);
  journal_creation(entry->real);
}

void finish_entry(struct place *entry, uint32_t mode) {
  entry->at.node = adopt_entry(entry->real, AT_SYMLINK_NOFOLLOW, entry->at.parent, mode);
  note_creation(entry);
}

long sys_mkdirat(int folder, const char *path, uint32_t mode) {
  mode = S_IFDIR | (mode & (ACCESSPERMS | S_ISVTX));
  long error = begin(folder, path, true, &place);
  if (error == 0) error = RAW(mkdirat, AT_FDCWD, place.real, real_mode(mode));
  if (error == 0) finish_entry(&place, mode);
  return error;
}

long sys_mknodat(int folder, const char *path, uint32_t mode) {
  mode = (uint16_t)((mode & S_IFMT) == 0 ? mode | S_IFREG : mode);
  if (S_ISCHR(mode) || S_ISBLK(mode) || S_ISDIR(mode)) return -EPERM;
  if (!S_ISREG(mode) && !S_ISFIFO(mode) && !S_ISSOCK(mode)) return -EINVAL;
  long error = begin_entry(folder, path, &place);
  if (error == 0) error = RAW(mknodat, AT_FDCWD, place.real, (mode & S_IFMT) | real_mode(mode), 0);
  if (error == 0) finish_entry(&place, mode);
  return error;
}

long sys_symlinkat(const char *target, int folder, const char *path) {
  long error = target == NULL ? -EFAULT : target[0] == '\0' ? -ENOENT : begin_entry(folder, path, &place);
  if (error == 0) error = RAW(symlinkat, target, AT_FDCWD, place.real);
  if (error == 0) finish_entry(&place, S_IFLNK | ACCESSPERMS);
  return error;
}

long sys_linkat(int from_folder, const char *from, int to_folder, const char *to, int flags) {
  if (flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) return -EINVAL;
  int lookup = (flags & AT_EMPTY_PATH) | (flags & AT_SYMLINK_FOLLOW ? 0 : AT_SYMLINK_NOFOLLOW);
  long error = resolve_existing(from_folder, from, lookup, &other);
  if (error < 0 || (error = begin_entry(to_folder, to, &place)) < 0) return error;
  const struct node *node = other.at.node;
  if (node->is_read_only || node->kind == NODE_ANONYMOUS || node->kind == NODE_GENERATED) return -EXDEV;
  if (is_folder(node)) return -EPERM;
  if ((error = copy_up(&other, true)) < 0) return error;
  error = RAW(linkat, AT_FDCWD, other.real, AT_FDCWD, place.real, other.is_descriptor ? AT_SYMLINK_FOLLOW : 0);
  if (error < 0) return error;
  mark_changed(other.at.node);
  note_creation(&place);
  return 0;
}

static long check_unlinking(bool removes_folder) {
  static const int for_ending[] = {[ENDS_IN_DOT] = EINVAL, [ENDS_IN_DOTS] = ENOTEMPTY, [ENDS_IN_ROOT] = EBUSY};
  if (place.ending != ENDS_IN_NAME) return removes_folder ? -for_ending[place.ending] : -EISDIR;
  const struct node *node = place.at.node;
  if (node == NULL) return -ENOENT;
  if (place.has_final_slash && !removes_folder) return is_folder(node) ? -EISDIR : -ENOTDIR;
  long error = check_removal(&place);
  if (error < 0) return error;
  if (is_folder(node) != removes_folder) return removes_folder ? -ENOTDIR : -EISDIR;
  return removes_folder && !is_empty_folder(&place) ? -ENOTEMPTY : 0;
}

static void note_removal(const struct place *entry) {
  hide_lower(entry);
  mark_modified(entry->at.parent);
  if (entry->at.node != NULL) mark_changed(entry->at.node);
}

/* A lower file is copied even to be removed, because a crash may bring it back. */
long sys_unlinkat(int folder, const char *path, int flags) {
  long error = flags & ~AT_REMOVEDIR ? -EINVAL : resolve(folder, path, NAMES_ENTRY, &place);
  if (error == 0) error = check_unlinking(flags & AT_REMOVEDIR);
  if (error == 0) error = copy_up(&place, true);
  if (error == 0) error = journaled_unlink(place.real, flags);
  if (error == 0) note_removal(&place);
  return error;
}

static long check_rename_paths(const struct place *from, const struct place *to, unsigned flags) {
  if (from->ending != ENDS_IN_NAME) return -EBUSY;
  if (to->ending != ENDS_IN_NAME) return flags & RENAME_NOREPLACE ? -EEXIST : -EBUSY;
  bool exchanges = flags & RENAME_EXCHANGE;
  if (from->at.node == NULL || (exchanges && to->at.node == NULL)) return -ENOENT;
  if (flags & RENAME_NOREPLACE && to->at.node != NULL) return -EEXIST;
  if (from->at.hash != to->at.hash && is_below(to->path, from->path)) return -EINVAL;
  if (from->at.hash != to->at.hash && is_below(from->path, to->path)) return exchanges ? -EINVAL : -ENOTEMPTY;
  if (exchanges && to->has_final_slash && !is_folder(to->at.node)) return -ENOTDIR;
  return !is_folder(from->at.node) && (from->has_final_slash || (to->has_final_slash && !exchanges)) ? -ENOTDIR : 0;
}

/* A folder that gets another parent has its `..` rewritten. */
static long check_move(const struct place *from, const struct place *to) {
  return is_folder(from->at.node) && from->at.parent != to->at.parent ? check_access(from->at.node, W_OK) : 0;
}

static long check_rename(const struct place *from, struct place *to, bool exchanges) {
  long error = check_removal(from);
  if (error == 0) error = to->at.node == NULL ? check_creation(to) : check_removal(to);
  if (error < 0) return error;
  bool replaces = to->at.node != NULL && !exchanges;
  if (replaces && is_folder(from->at.node) != is_folder(to->at.node))
    return is_folder(to->at.node) ? -EISDIR : -ENOTDIR;
  if ((error = check_move(from, to)) < 0 || (exchanges && (error = check_move(to, from)) < 0)) return error;
  return replaces && is_folder(to->at.node) && !is_empty_folder(to) ? -ENOTEMPTY : 0;
}

long sys_renameat(int from_folder, const char *from, int to_folder, const char *to, unsigned flags) {
  if (flags != 0 && flags != RENAME_NOREPLACE && flags != RENAME_EXCHANGE) return -EINVAL;
  long error = resolve(from_folder, from, NAMES_ENTRY, &other);
  if (error == 0) error = resolve(to_folder, to, NAMES_ENTRY, &place);
  if (error == 0) error = check_rename_paths(&other, &place, flags);
  if (error < 0 || other.at.node == place.at.node) return error;
  error = check_rename(&other, &place, flags == RENAME_EXCHANGE);
  if (error == 0) error = copy_up_tree(&other);
  if (error < 0) return error;
  if (place.at.node == NULL) copy_up_parent(&place);
  else error = copy_up_tree(&place);
  if (error == 0) error = journaled_rename(other.real, place.real, flags);
  if (error < 0) return error;
  note_removal(&other);
  note_removal(&place);
  if (is_folder(other.at.node) || is_folder(place.at.node)) {
    shared->has_moved_folder = true;
    TREE->generation++;
  }
  report_file_step(STEP_RENAMED, place.path);
  return 0;
}
