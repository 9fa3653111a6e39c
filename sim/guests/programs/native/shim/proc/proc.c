/* The names in /proc: which exist, what they are, and what generates them. Every path here is canonical. */
#include "proc.h"
#include <dirent.h>
#include <sys/mman.h>

#define FOLDER (S_IFDIR | 0555)
#define TEXT (S_IFREG | 0444)
#define WRITABLE_TEXT (S_IFREG | 0644)
#define LINK (S_IFLNK | 0777)

/* A file has one of the functions, or a fixed text. The text of a link is its target. */
struct entry {
  const char *name;
  int mode;
  void (*generate)(const struct subject *);
  const char *text;
  void (*describe_machine)(void);
};

#define MOUNTS "/dev/sda / ext4 rw 0 0\n"

/* By their paths below /proc. Their folders are in `machine-files.ts`. */
static const struct entry MACHINE_ENTRIES[] = {
    {"self", LINK},
    {"thread-self", LINK},
    {"mounts", TEXT, NULL, MOUNTS},
    {"stat", TEXT, .describe_machine = emit_machine_stat},
    {"uptime", TEXT, .describe_machine = emit_uptime},
    {"loadavg", TEXT, .describe_machine = emit_loadavg},
    {"net/tcp", TEXT, .describe_machine = emit_tcp},
    {"net/tcp6", TEXT, .describe_machine = emit_tcp6},
    {"net/udp", TEXT, .describe_machine = emit_udp},
    {"net/udp6", TEXT, .describe_machine = emit_udp6},
    {"net/unix", TEXT, .describe_machine = emit_unix},
    {"sys/kernel/hostname", TEXT, .describe_machine = emit_host_name},
    {"sys/kernel/random/uuid", TEXT, .describe_machine = emit_uuid},
};

/* In the folder of a process or a thread. */
static const struct entry OWN_ENTRIES[] = {
    {"cgroup", TEXT, NULL, "0::/\n"},
    {"children", TEXT, emit_children},
    {"cmdline", TEXT, emit_cmdline},
    {"comm", WRITABLE_TEXT, emit_comm},
    {"cwd", LINK},
    {"environ", TEXT, emit_environ},
    {"exe", LINK},
    {"fd", FOLDER},
    {"fdinfo", FOLDER},
    {"io", TEXT, NULL,
     "rchar: 0\nwchar: 0\nsyscr: 0\nsyscw: 0\nread_bytes: 0\nwrite_bytes: 0\ncancelled_write_bytes: 0\n"},
    {"limits", TEXT, emit_limits},
    {"maps", TEXT, emit_maps},
    {"mountinfo", TEXT, NULL, "1 0 8:0 / / rw - ext4 /dev/sda rw\n"},
    {"mounts", TEXT, NULL, MOUNTS},
    {"net", LINK, NULL, "/proc/net"},
    {"oom_score_adj", WRITABLE_TEXT, NULL, "0\n"},
    {"root", LINK, NULL, "/"},
    {"stat", TEXT, emit_stat},
    {"statm", TEXT, emit_statm},
    {"status", TEXT, emit_status},
    {"task", FOLDER},
};

static const struct entry OWN_FOLDER = {"", FOLDER}, DESCRIPTOR = {"fd/N", LINK}, DESCRIPTOR_INFO = {"fdinfo/N", TEXT};
static const struct process INIT = {
    .state = PROCESS_ALIVE, .id = 1, .group = 1, .session = 1, .attributes.comm = "init"};

struct found {
  const struct entry *entry;
  struct subject subject;
  int fd;
};

static bool is_named(const struct found *found, const char *name) { return strcmp(found->entry->name, name) == 0; }

/* Takes a component that is a number, and its slash. Otherwise returns -1. */
static int take_number(const char **path) {
  const char *end = *path;
  int number = 0;
  for (; *end >= '0' && *end <= '9' && number < 1 << 24; end++) number = 10 * number + (*end - '0');
  if (end == *path || (*end != '/' && *end != '\0') || (**path == '0' && end > *path + 1)) return -1;
  *path = *end == '/' ? end + 1 : end;
  return number;
}

static bool take_prefix(const char **path, const char *prefix) {
  if (!starts_with(*path, prefix)) return false;
  *path += strlen(prefix);
  return true;
}

struct subject subject_with(int id) {
  if (id == INIT.id && id != first_process_id()) return (struct subject){&INIT, NULL, id};
  const struct task *task = find_task(id);
  if (task != NULL) return (struct subject){process_of(task), task, id};
  /* The main thread has ended. */
  const struct process *process = find_process(id);
  EACH_TASK(other)
    if (belongs_to(other, process)) task = other;
  return (struct subject){process, task, id};
}

/* Process 1 has the standard streams of the first process, so /proc/1/fd/1 is the log, as in a container. */
static bool has_descriptor(struct subject subject, int fd) {
  if (subject.process == &INIT && fd <= 2) subject = subject_with(FIRST_PROCESS_ID);
  if (subject.task == NULL || fd < 0 || fd >= MAX_DESCRIPTORS) return false;
  char name[16] = "fd/";
  append_number(name, sizeof name, (unsigned long)fd);
  return RAW(readlinkat, AT_FDCWD, real_proc_path(&subject, name), name, sizeof name) >= 0;
}

static const struct entry *entry_in(const struct entry *entries, int count, const char *name) {
  for (int at = 0; at < count; at++)
    if (strcmp(entries[at].name, name) == 0) return &entries[at];
  return NULL;
}

static const struct entry *own_entry(const char *path, struct found *found) {
  if (path[0] == '\0') return &OWN_FOLDER;
  if (found->subject.is_thread && strcmp(path, "task") == 0) return NULL;
  bool is_link = take_prefix(&path, "fd/");
  if (!is_link && !take_prefix(&path, "fdinfo/")) return entry_in(OWN_ENTRIES, COUNT(OWN_ENTRIES), path);
  found->fd = take_number(&path);
  if (path[0] != '\0' || !has_descriptor(found->subject, found->fd)) return NULL;
  return is_link ? &DESCRIPTOR : &DESCRIPTOR_INFO;
}

/* Returns the mode, 0 if the path is not generated, or -ENOENT. */
static long look_up(const char *path, struct found *found) {
  *found = (struct found){0};
  if (!take_prefix(&path, "/proc/")) return 0;
  int id = take_number(&path);
  if (id < 0) {
    found->entry = entry_in(MACHINE_ENTRIES, COUNT(MACHINE_ENTRIES), path);
    return found->entry == NULL ? 0 : found->entry->mode;
  }
  found->subject = subject_with(id);
  const struct process *process = found->subject.process;
  if (take_prefix(&path, "task/")) {
    found->subject = subject_with(take_number(&path));
    found->subject.is_thread = true;
  }
  if (process == NULL || found->subject.process != process) return -ENOENT;
  found->entry = own_entry(path, found);
  return found->entry == NULL ? -ENOENT : found->entry->mode;
}

long proc_mode(const char *path) { return look_up(path, &(struct found){0}); }

long proc_open(const char *path, int flags) {
  struct found found;
  long mode = look_up(path, &found);
  if (mode <= 0 || !S_ISREG(mode)) return -ENOENT;
  bool writes = (flags & O_ACCMODE) != O_RDONLY;
  if (writes && mode != WRITABLE_TEXT) return -EACCES;
  long fd = RAW(memfd_create, path, flags & O_CLOEXEC ? MFD_CLOEXEC : 0);
  if (fd < 0) return fd;
  begin_text((int)fd);
  if (found.entry == &DESCRIPTOR_INFO) emit_fdinfo(&found.subject, found.fd);
  else if (found.entry->generate != NULL) found.entry->generate(&found.subject);
  else if (found.entry->describe_machine != NULL) found.entry->describe_machine();
  else emit("%s", found.entry->text);
  end_text();
  RAW(lseek, fd, 0, SEEK_SET);
  return fd;
}

/* The thread whose `comm` a descriptor was opened for, or NULL. The copy in memory has the path for its name. */
static struct task *named_by(int fd) {
  const char *path = path_of(fd);
  if (!take_prefix(&path, "/memfd:/proc/")) return NULL;
  int id = take_number(&path);
  if (take_prefix(&path, "task/")) id = take_number(&path);
  struct task *task = starts_with(path, "comm ") ? find_task(id) : NULL;
  return task != NULL && belongs_to(task, current_process()) ? task : NULL;
}

bool is_comm(int fd, const struct stat *status) {
  return status->st_nlink == 0 && status->st_size > 0 && status->st_size <= COMM_BYTES && named_by(fd) != NULL;
}

long write_comm(int fd, const struct iovec *parts, int count) {
  for (int at = 0; at < count; at++) name_task(named_by(fd), parts[at].iov_base, parts[at].iov_len);
  return (long)total_length(parts, (size_t)count);
}

static long own_link(const struct found *found, char *target) {
  if (found->subject.task == NULL) return -ENOENT;
  if (is_named(found, "exe")) append(target, MAX_PATH, found->subject.process->executable);
  else {
    long length = RAW(readlinkat, AT_FDCWD, real_proc_path(&found->subject, "cwd"), target, MAX_PATH - 1);
    if (length < 0) return length;
    target[length] = '\0';
  }
  to_program_path(target);
  return 0;
}

long proc_link(const char *path, char *target) {
  struct found found;
  long mode = look_up(path, &found);
  if (mode <= 0 || !S_ISLNK(mode)) return -ENOENT;
  target[0] = '\0';
  if (found.entry->text != NULL) append(target, MAX_PATH, found.entry->text);
  else if (found.subject.process != NULL) return own_link(&found, target);
  else append_number(target, MAX_PATH, (unsigned long)current_process()->id);
  if (is_named(&found, "thread-self")) {
    append(target, MAX_PATH, "/task/");
    append_number(target, MAX_PATH, (unsigned long)current_task()->id);
  }
  return 0;
}

static void add_number(add_entry *add, int number, int type) {
  char name[16] = "";
  append_number(name, sizeof name, (unsigned long)number);
  add(name, type);
}

void list_descriptors(const struct subject *subject, add_entry *add, int type) {
  for (int fd = 0; subject->process == &INIT && fd <= 2; fd++)
    if (has_descriptor(*subject, fd)) add_number(add, fd, type);
  if (subject->task == NULL) return;
  long folder = RAW(openat, AT_FDCWD, real_proc_path(subject, "fd"), O_RDONLY | O_CLOEXEC);
  if (folder < 0) return;
  static _Alignas(struct dirent64) char entries[PAGE];
  for (long bytes; (bytes = RAW(getdents64, folder, entries, sizeof entries)) > 0;) {
    for (long at = 0; at < bytes; at += ((struct dirent64 *)(entries + at))->d_reclen) {
      const char *name = entries + at + offsetof(struct dirent64, d_name);
      int fd = take_number(&name);
      bool is_ours = fd >= MAX_DESCRIPTORS || (fd == folder && subject->process == current_process());
      if (fd >= 0 && !is_ours) add_number(add, fd, type);
    }
  }
  RAW(close, folder);
}

static void list_threads(const struct process *process, add_entry *add) {
  add_number(add, process->id, DT_DIR);
  EACH_TASK(task)
    if (belongs_to(task, process) && task->id != process->id) add_number(add, task->id, DT_DIR);
}

static void list_machine(const char *folder, add_entry *add) {
  if (folder[0] == '\0') {
    if (first_process_id() != INIT.id) add_number(add, INIT.id, DT_DIR);
    EACH_PROCESS(process)
      if (process->state != PROCESS_FREE) add_number(add, process->id, DT_DIR);
  }
  for (const struct entry *entry = MACHINE_ENTRIES; entry < MACHINE_ENTRIES + COUNT(MACHINE_ENTRIES); entry++) {
    const char *name = entry->name;
    if (folder[0] != '\0' && !(take_prefix(&name, folder + 1) && take_prefix(&name, "/"))) continue;
    if (!contains(name, "/")) add(name, IFTODT(entry->mode));
  }
}

void proc_list(const char *path, add_entry *add) {
  struct found found;
  long mode = look_up(path, &found);
  if (mode == 0 && is_below(path, "/proc")) list_machine(path + strlen("/proc"), add);
  if (mode != FOLDER) return;
  if (is_named(&found, "task")) list_threads(found.subject.process, add);
  else if (found.entry != &OWN_FOLDER) list_descriptors(&found.subject, add, is_named(&found, "fd") ? DT_LNK : DT_REG);
  for (int at = 0; found.entry == &OWN_FOLDER && at < COUNT(OWN_ENTRIES); at++)
    if (!found.subject.is_thread || strcmp(OWN_ENTRIES[at].name, "task") != 0)
      add(OWN_ENTRIES[at].name, IFTODT(OWN_ENTRIES[at].mode));
}
