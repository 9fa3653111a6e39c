/* The folder of each process in /proc. Most of its files have the same text for all. */
#include "shim.h"
#include <dirent.h>

static const char *const real_files[] = {"cmdline", "environ"};
static char real[MAX_PATH];
static const struct task *named;

/* What follows /proc/PID or /proc/PID/task/TID, or NULL. Sets `named`. */
static const char *after_id(const char *path, const char *prefix) {
  int id = 0;
  if (!starts_with(path, prefix)) return NULL;
  for (path += strlen(prefix); *path >= '0' && *path <= '9' && id < 1 << 24; path++) id = 10 * id + (*path - '0');
  if (id == 0 || !is_below(path, "") || (named = find_task(id)) == NULL) return NULL;
  return starts_with(path, "/task/") ? after_id(path, "/task/") : path;
}

static const char *real_file(const char *rest) {
  bool is_real = is_below(rest, "/fd");
  for (int at = 0; at < COUNT(real_files); at++) is_real |= strcmp(rest + 1, real_files[at]) == 0;
  real[0] = '\0';
  append(real, sizeof real, is_real ? "/proc/" : shared->private_folder);
  if (is_real) append_number(real, sizeof real, (unsigned long)named->real_id);
  else append(real, sizeof real, "/machine/proc/self");
  append(real, sizeof real, rest);
  return real;
}

long proc_mode(const char *path) {
  if (strcmp(path, "/proc/self") == 0) return S_IFLNK | 0777;
  const char *rest = after_id(path, "/proc/");
  if (rest == NULL) return starts_with(path, "/proc/") && path[6] >= '0' && path[6] <= '9' ? -ENOENT : 0;
  if (rest[0] == '\0' || strcmp(rest, "/fd") == 0 || strcmp(rest, "/task") == 0) return S_IFDIR | 0555;
  if (strcmp(rest, "/exe") == 0 || strcmp(rest, "/cwd") == 0) return S_IFLNK | 0777;
  if (strcmp(rest, "/maps") == 0) return S_IFREG | 0444;
  if (RAW(newfstatat, AT_FDCWD, real_file(rest), &(struct stat){0}, AT_SYMLINK_NOFOLLOW) < 0) return -ENOENT;
  return is_below(rest, "/fd") ? S_IFLNK | 0777 : S_IFREG | 0444;
}

long proc_open(const char *path, int flags) {
  const char *rest = after_id(path, "/proc/");
  return strcmp(rest, "/maps") == 0 ? open_memory_map(flags)
                                    : RAW(openat, AT_FDCWD, real_file(rest), flags & O_CLOEXEC);
}

long proc_link(const char *path, char *target) {
  const char *rest = after_id(path, "/proc/");
  target[0] = '\0';
  if (rest == NULL) append_number(target, MAX_PATH, (unsigned long)current_process()->id);
  else append(target, MAX_PATH, strcmp(rest, "/exe") == 0 ? process_of(named)->executable : path_of(AT_FDCWD));
  to_program_path(target);
  return 0;
}

static void add_number(void (*add)(const char *name, int type), int number) {
  char name[16] = "";
  append_number(name, sizeof name, (unsigned long)number);
  add(name, DT_UNKNOWN);
}

void proc_list(const char *path, void (*add)(const char *name, int type)) {
  const char *rest = after_id(path, "/proc/");
  if (rest != NULL && strcmp(rest, "/fd") == 0)
    for (int fd = 0; fd < MAX_DESCRIPTORS; fd++) add_number(add, fd);
  if (rest != NULL && strcmp(rest, "/task") == 0)
    EACH_TASK(task) {
      if (belongs_to(task, process_of(named))) add_number(add, task->id);
    }
}
