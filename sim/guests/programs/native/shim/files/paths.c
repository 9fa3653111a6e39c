/* Resolves a program's paths, as path_resolution(7) describes. The kernel never follows a link or `..` for us. */
#include "../proc/proc.h"

#define MAX_LINKS 40

static char *copy_text(char *buffer, const char *text) { return memmove(buffer, text, strlen(text) + 1); }

void to_program_path(char *path) {
  if (path[0] != '/') return;
  const char *seen = "", *source = shared->writable_folder;
  if (!is_below(path, source)) {
    source = NULL;
    for (const struct mount *mount = TREE->mounts; mount < TREE->mounts + TREE->mount_count; mount++) {
      if (mount->flags & (MOUNT_EMPTY | MOUNT_ALIAS) || !is_below(path, mount->source)) continue;
      if (source != NULL && strlen(source) >= strlen(mount->source)) continue;
      seen = mount->path;
      source = mount->source;
    }
  }
  if (source == NULL) return;
  static char buffer[MAX_PATH];
  append(copy_text(buffer, seen), sizeof buffer, path + strlen(source));
  copy_text(path, buffer[0] == '\0' ? "/" : buffer);
}

const char *link_to(int fd) {
  static char link[32];
  copy_text(link, fd == AT_FDCWD ? "/proc/self/cwd" : "/proc/self/fd/");
  if (fd != AT_FDCWD) append_number(link, sizeof link, (unsigned long)fd);
  return link;
}

char *path_of(int fd) {
  static char path[MAX_PATH];
  long length = RAW(readlinkat, AT_FDCWD, link_to(fd), path, sizeof path - 1);
  path[MAX(length, 0)] = '\0';
  return path;
}

/* A job runs again when a file that it looked at has changed. */
static void report_input(const struct place *place) {
  static char real[MAX_PATH];
  if (!shared->reports_inputs || place->is_descriptor || place->at.mount->flags & MOUNT_EMPTY) return;
  lower_path(place, real);
  notify((struct message){.kind = RECORD_INPUT, .length = (uint32_t)strlen(real)}, real, -1);
}

long resolve_descriptor(int fd, struct place *place) {
  place->at = (struct position){.node = node_at(fd, &place->status)};
  if (place->at.node == NULL) return -EBADF;
  if (place->at.node->is_copied && make_private(fd) == 0) place->at.node = node_at(fd, &place->status);
  place->is_descriptor = true;
  place->fd = fd;
  place->path[0] = '\0';
  copy_text(place->real, link_to(fd));
  return 0;
}

static const char *parse_number(const char *text, int *number) {
  for (*number = 0; *text >= '0' && *text <= '9' && *number < 1 << 24; text++) *number = 10 * *number + (*text - '0');
  return text;
}

void describe_process_file(const char *path, struct node *node) {
  int id = 0;
  if (starts_with(path, "/proc/")) parse_number(path + strlen("/proc/"), &id);
  const struct process *process = id == 0 ? NULL : subject_with(id).process;
  node->user = process == NULL ? 0 : process->credentials.user.effective;
  node->group = process == NULL ? 0 : process->credentials.group.effective;
}

/* For /proc/PID/fd/N and /proc/PID/task/TID/fd/N, sets `place->real` to the kernel's link. */
static bool is_descriptor_link(struct place *place) {
  int id, fd;
  if (place->at.node->kind != NODE_GENERATED || !starts_with(place->path, "/proc/")) return false;
  const char *rest = parse_number(place->path + strlen("/proc/"), &id);
  if (starts_with(rest, "/task/")) rest = parse_number(rest + strlen("/task/"), &id);
  /* Process 1 has the standard streams of the first process. */
  const struct task *task = subject_with(id == 1 ? first_process_id() : id).task;
  if (task == NULL || !starts_with(rest, "/fd/")) return false;
  parse_number(rest + strlen("/fd/"), &fd);
  append_number(copy_text(place->real, "/proc/"), MAX_PATH, (unsigned long)task->real_id);
  append(place->real, MAX_PATH, "/fd/");
  append_number(place->real, MAX_PATH, (unsigned long)fd);
  return fd < MAX_DESCRIPTORS;
}

/* Moves from a descriptor's link to its file. */
static long enter_descriptor(struct place *place) {
  long fd = RAW(openat, AT_FDCWD, place->real, O_PATH | O_CLOEXEC);
  if (fd < 0) return fd;
  place->at = (struct position){.node = node_at((int)fd, &place->status)};
  RAW(close, fd);
  place->is_descriptor = true;
  place->fd = -1;
  return place->at.node == NULL ? -EMFILE : 0;
}

static long read_real_link(int folder, const char *real, char *target) {
  long length = RAW(readlinkat, folder, real, target, MAX_PATH - 1);
  target[MAX(length, 0)] = '\0';
  return MIN(length, 0);
}

/* The project is somewhere else on the machine, so `../../shared` would miss what it names there. */
static void redirect_outward_link(const struct place *place, char *target) {
  static char real[MAX_PATH];
  size_t length = strlen(lower_path(place, real));
  const char *rest = target;
  for (bool is_first = true; length > 0 && (is_first || is_below(rest, "..")); is_first = false) {
    while (real[--length] != '/') continue;
    if (!is_first) rest += rest[2] == '/' ? 3 : 2;
  }
  if (rest == target || length >= strlen(place->at.mount->source)) return;
  real[length + 1] = '\0';
  if (append(real, sizeof real, rest)) copy_text(target, real);
}

static long read_link(struct place *place, char *target) {
  if (place->is_descriptor) return place->fd < 0 ? -ELOOP : read_real_link(place->fd, "", target);
  if (is_descriptor_link(place)) {
    long error = read_real_link(AT_FDCWD, place->real, target);
    to_program_path(target);
    return error;
  }
  if (place->at.node->kind == NODE_GENERATED) return proc_link(place->path, target);
  set_real_path(place);
  long error = read_real_link(AT_FDCWD, place->real, target);
  if (place->at.node->kind == NODE_LOWER && place->at.mount->flags & MOUNT_PROJECT)
    redirect_outward_link(place, target);
  return error;
}

/* What remains of the path that is being resolved. It lies at the buffer's end, so a link's target fits in front. */
static char pending[4 * MAX_PATH], *rest;

static long prepend(const char *text) {
  size_t length = strlen(text);
  if (length > (size_t)(rest - pending)) return -ENAMETOOLONG;
  rest = memcpy(rest - length, text, length);
  return 0;
}

static long go_to_own_root(struct place *place) {
  const char *root = own_credentials()->root;
  return go_to(place, root, strlen(root));
}

static long follow_link(struct place *place, const struct position *folder) {
  static char target[MAX_PATH];
  report_input(place);
  long error = read_link(place, target);
  if (error < 0) return error;
  if (is_descriptor_link(place) && (target[0] != '/' || contains(target, " (deleted)"))) return enter_descriptor(place);
  if (target[0] != '/') go_back(place, folder);
  else if (place->at.node->kind == NODE_GENERATED) go_to_root(place);
  else error = go_to_own_root(place);
  return error < 0 ? error : prepend(target);
}

static long go_up(struct place *place) {
  if (strcmp(place->path, own_credentials()->root) == 0) return 0;
  size_t length = place->at.length;
  while (length > 0 && place->path[--length] != '/') continue;
  return go_to(place, place->path, length);
}

/* Takes the next name off the path. Returns 1 if it was a link that is now part of the path. */
static long take_step(struct place *place, int flags) {
  const char *name = rest;
  while (*rest != '\0' && *rest != '/') rest++;
  size_t length = (size_t)(rest - name);
  const char *next = rest;
  while (*next == '/') next++;
  bool is_last = *next == '\0';
  if (is_last) place->has_final_slash = next > rest;
  /* A folder without a path has been removed. */
  if (place->at.node == NULL || (place->is_descriptor && is_folder(place->at.node))) return -ENOENT;
  long error = is_folder(place->at.node) ? check_access(place->at.node, X_OK) : -ENOTDIR;
  if (error < 0) return error;
  bool has_only_dots = name[0] == '.' && length <= 2 && name[length - 1] == '.';
  place->ending = !has_only_dots ? ENDS_IN_NAME : length == 1 ? ENDS_IN_DOT : ENDS_IN_DOTS;
  if (has_only_dots) return length == 1 ? 0 : go_up(place);
  if (is_last && place->has_final_slash && flags & CREATES_FILE) return -EISDIR;

  struct position folder = place->at;
  if ((error = go_down(place, name, length)) < 0) return error;
  const struct mount *mount = mount_at(place->at.hash);
  if (mount != NULL && mount->flags & MOUNT_ALIAS) return go_to(place, mount->source, strlen(mount->source));
  if (place->at.node == NULL || !S_ISLNK(place->at.node->mode)) return 0;
  if (is_last && (flags & NAMES_ENTRY || (flags & AT_SYMLINK_NOFOLLOW && !place->has_final_slash))) return 0;
  error = follow_link(place, &folder);
  return error < 0 ? error : 1;
}

/* Every folder that a program has opened or entered is in the private layer. */
static long go_to_private(const char *real, struct place *place) {
  if (!is_below(real, shared->writable_folder)) return real[0] == '\0' ? -EBADF : -ENOTDIR;
  real += strlen(shared->writable_folder);
  long error = go_to(place, real, strlen(real));
  return error == 0 && !is_folder(place->at.node) ? -ENOTDIR : error;
}

long resolve_folder(int folder, struct place *place) {
  static char current[MAX_PATH];
  if (folder != AT_FDCWD && (folder < 0 || folder >= MAX_DESCRIPTORS)) return -EBADF;
  bool is_current = folder == AT_FDCWD && RAW(getcwd, current, sizeof current) > 0;
  return go_to_private(is_current ? current : path_of(folder), place);
}

static long go_to_parent_of_removed(int folder, struct place *place) {
  long parent = RAW(openat, folder, "..", O_PATH | O_CLOEXEC);
  if (parent < 0) return parent;
  long error = go_to_private(path_of((int)parent), place);
  RAW(close, parent);
  place->ending = ENDS_IN_DOTS;
  return error;
}

static long walk(int flags, struct place *place) {
  for (int links = 0;;) {
    while (*rest == '/') rest++;
    if (*rest == '\0') return 0;
    long result = take_step(place, flags);
    if (result < 0) return result;
    if ((links += (int)result) > MAX_LINKS) return -ELOOP;
  }
}

long resolve(int folder, const char *path, int flags, struct place *place) {
  place->is_descriptor = place->has_final_slash = false;
  place->ending = ENDS_IN_ROOT;
  if (path == NULL) return -EFAULT;
  if (path[0] == '\0') return flags & AT_EMPTY_PATH ? resolve_descriptor(folder, place) : -ENOENT;
  if (strlen(path) >= MAX_PATH) return -ENAMETOOLONG;
  long error = path[0] == '/' ? go_to_own_root(place) : resolve_folder(folder, place);
  if (error == -ENOENT && strcmp(path, ".") == 0 && (flags & NAMES_ENTRY) == 0) {
    /* The folder has been removed. */
    error = resolve_descriptor(folder, place);
    return error == 0 && !is_folder(place->at.node) ? -ENOTDIR : error;
  }
  if (error == -ENOENT && is_below(path, "..")) {
    error = go_to_parent_of_removed(folder, place);
    path += strlen("..");
  }
  if (error < 0) return error;
  rest = pending + sizeof pending - 1;
  prepend(path);
  error = walk(flags, place);
  report_input(place);
  if (error < 0) return error;
  if (!place->is_descriptor) set_real_path(place);
  bool needs_folder = place->has_final_slash && (flags & NAMES_ENTRY) == 0;
  return needs_folder && place->at.node != NULL && !is_folder(place->at.node) ? -ENOTDIR : 0;
}

long resolve_existing(int folder, const char *path, int flags, struct place *place) {
  long error = resolve(folder, path, flags, place);
  return error == 0 && place->at.node == NULL ? -ENOENT : error;
}

long sys_getcwd(char *buffer, size_t size) {
  static char path[MAX_PATH];
  long error = RAW(getcwd, path, sizeof path);
  if (error < 0) return error;
  to_program_path(path);
  const char *root = own_credentials()->root, *seen = is_below(path, root) ? path + strlen(root) : "(unreachable)";
  if (seen[0] == '\0') seen = "/";
  size_t bytes = strlen(seen) + 1;
  if (bytes > size) return -ERANGE;
  memcpy(buffer, seen, bytes);
  return (long)bytes;
}

/* The kernel names a pipe or a socket by its real inode, as in `pipe:[7]`. */
static void show_inode_in(char *target, struct place *link) {
  if (!starts_with(target, "pipe:[") && !starts_with(target, "socket:[")) return;
  if (!is_descriptor_link(link) || enter_descriptor(link) < 0) return;
  copy_text(target, target[0] == 'p' ? "pipe:[" : "socket:[");
  append_number(target, MAX_PATH, link->at.node->inode);
  append(target, MAX_PATH, "]");
}

long sys_readlinkat(int folder, const char *path, char *buffer, size_t size) {
  static struct place place;
  static char target[MAX_PATH];
  if ((int)size <= 0) return -EINVAL;
  long error = resolve_existing(folder, path, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH, &place);
  if (error < 0) return error;
  if (!S_ISLNK(place.at.node->mode)) return path[0] == '\0' ? -ENOENT : -EINVAL;
  if ((error = read_link(&place, target)) < 0) return error;
  show_inode_in(target, &place);
  size_t length = MIN(size, strlen(target));
  memcpy(buffer, target, length);
  return (long)length;
}
