/* Freezes and thaws processes, with the memory that `fork` does not copy. */
#include "snapshot.h"
#include <signal.h>
#include <sys/mman.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>

#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED)
#define MAX_STASH_BYTES (1ULL << 40)

static bool is_word_used[MAX_FROZEN];
/* By slot, during a resume. */
static int old_real_ids[MAX_PROCESSES];

void prepare_threads(void) {
#ifndef __x86_64__
  decline("this processor");
#endif
  if (shared->has_unusual_clone) decline("a process that shares its memory or descriptors");
  EACH_PROCESS(process) {
    if (process->state != PROCESS_ALIVE) continue;
    if (process->vfork_parent != 0 || find_task(process->id) == NULL) decline("a vfork, or an ended main thread");
  }
  if (shared->task_count == 0) decline("no process");
  EACH_TASK(task)
    if (task->id != 0 && task->is_runnable) decline("a runnable thread");
  EACH_TASK(task)
    if (task->id != 0 && command((struct remote){&task->turn, process_of(task)->real_id}, COMMAND_PREPARE, 0, 0, 0))
      decline("a signal that is pending in the kernel");
}

static bool has_object(const struct area *area, enum kind kind) {
  FOR(object, objects)
  if (object->kind == kind && object->status.st_ino == area->inode && object->status.st_dev == area->device)
    return true;
  return false;
}

/* 0 if another area has the same memory. */
static uintptr_t place_for(const struct area *area) {
  uintptr_t next = STASH_ADDRESS;
  FOR(other, areas) {
    if (other->stash == 0) continue;
    next = other->stash + other->bytes;
    bool is_same_file = other->inode == area->inode && other->device == area->device;
    if (is_same_file && other->offset <= area->offset && other->offset + other->bytes >= area->offset + area->bytes)
      return 0;
  }
  if (next + area->bytes > STASH_ADDRESS + MAX_STASH_BYTES) decline("too much shared memory");
  return next;
}

/* A file with a removed name may still have another, as a named semaphore does. That shows only once files are saved.
 */
static void classify_shared(struct area *area, const char *path, bool is_swapped) {
  if (!is_deleted(path)) {
    if (is_private(path)) area->path = copy_text(path);
    return;
  }
  if (has_object(area, UNNAMED)) return;
  if (is_swapped) decline("shared memory that is swapped out");
  if (is_private(path)) area->path = copy_text(path);
  else if (area->may_write) area->stash = place_for(area);
}

static void pin(const char *path) {
  struct stat status;
  must(stat(path, &status), path);
  FOR(other, pins)
  if (other->status.st_ino == status.st_ino) return;
  struct pin added = {lift(open(path, O_PATH), path), status};
  *ADD(pins) = added;
}

/* Returns the path. */
static const char *read_area(const char *line, struct area *area, bool *is_shared) {
  unsigned long start = 0, end = 0, offset = 0, inode = 0;
  unsigned major = 0, minor = 0;
  char modes[5] = "";
  int name = 0;
  sscanf(line, "%lx-%lx %4s %lx %x:%x %lu %n", &start, &end, modes, &offset, &major, &minor, &inode, &name);
  *area = (struct area){
      .start = start, .bytes = end - start, .offset = offset, .device = makedev(major, minor), .inode = inode};
  area->access = (modes[0] == 'r') * PROT_READ | (modes[1] == 'w') * PROT_WRITE | (modes[2] == 'x') * PROT_EXEC;
  *is_shared = modes[3] == 's';
  return line + name;
}

void describe_memory(int process) {
  struct area area = {0};
  const char *path = "";
  bool is_shared = false, is_swapped = false;
  EACH_LINE(line, read_text("/proc/%d/smaps", shared->processes[process].real_id, 0)) {
    if (line[0] == '\0') continue;
    if (line[0] < 'A' || line[0] > 'Z') path = read_area(line, &area, &is_shared);
    if (strncmp(line, "Anonymous:", 10) == 0) now->bytes += 1024 * strtoull(line + 10, NULL, 10);
    if (strncmp(line, "Swap:", 5) == 0) is_swapped = atol(line + 5) != 0;
    if (strncmp(line, "VmFlags:", 8) != 0 || area.start == SHARED_ADDRESS || area.start >= MAPPINGS_TOP) continue;
    area.process = process;
    area.may_write = strstr(line, " mw") != NULL;
    area.advice = strstr(line, " dc") != NULL ? MADV_DONTFORK : strstr(line, " wf") != NULL ? MADV_WIPEONFORK : 0;
    if (is_shared) classify_shared(&area, path, is_swapped);
    else if (is_private(path) && !is_deleted(path)) pin(path);
    if (area.advice != 0 || area.stash != 0 || area.path != NULL) *ADD(areas) = area;
  }
}

bool is_mapped_shared(uint64_t inode) {
  FOR(area, areas)
  if (area->path != NULL && area->inode == inode && area->may_write) return true;
  return false;
}

void settle_mappings(void) {
  FOR(area, areas) {
    if (area->path == NULL || !is_deleted(area->path) || entry_with(area->inode) != NULL) continue;
    area->path = NULL;
    if (area->may_write) area->stash = place_for(area);
  }
  /* Saving has changed their times. */
  FOR(pin, pins) must(fstat(pin->fd, &pin->status), "fstat");
}

void check_pins(void) {
  FOR(pin, pins) {
    struct stat status;
    must(fstat(pin->fd, &status), "fstat");
    if (memcmp(&status.st_mtim, &pin->status.st_mtim, sizeof status.st_mtim) != 0) decline("a mapped file has changed");
  }
}

static void advise(int process, bool is_lifted) {
  FOR(area, areas) {
    if (area->process != process || area->advice == 0) continue;
    int opposite = area->advice == MADV_DONTFORK ? MADV_DOFORK : MADV_KEEPONFORK;
    QUEUE(madvise, area->start, area->bytes, is_lifted ? opposite : area->advice);
    flush_calls(main_thread(process));
  }
}

static struct remote remote_of(const struct frozen *frozen) {
  return (struct remote){&MAILBOX->frozen[frozen->word], frozen->real_id};
}

/* Only resident pages are copied, and the kernel may have dropped those of a file on a disk. */
static void stash(struct remote remote, const struct area *area) {
  enum { POPULATE_READ = 22 };
  QUEUE(mmap, area->stash, area->bytes, PROT_READ | PROT_WRITE, ANONYMOUS, -1, 0);
  QUEUE(madvise, area->stash, area->bytes, MADV_DONTFORK);
  QUEUE(mprotect, area->start, area->bytes, PROT_READ | PROT_WRITE);
  if (area->device == now->entries[0].was.device) QUEUE(madvise, area->start, area->bytes, POPULATE_READ);
  flush_calls(remote);
  now->bytes += (uint64_t)command(remote, COMMAND_COPY, area->stash, area->start, area->bytes);
}

static void unstash(struct remote remote, const struct area *area) {
  QUEUE(mprotect, area->start, area->bytes, PROT_READ | PROT_WRITE);
  QUEUE(madvise, area->start, area->bytes, MADV_REMOVE);
  flush_calls(remote);
  command(remote, COMMAND_COPY, area->start, area->stash, area->bytes);
  QUEUE(mprotect, area->start, area->bytes, area->access);
  flush_calls(remote);
}

void freeze(int process) {
  char link[32];
  snprintf(link, sizeof link, "/proc/%d/cwd", shared->processes[process].real_id);
  struct frozen frozen = {.process = process, .folder = copy_text(read_link(link))};
  if (is_deleted(frozen.folder)) decline("a removed working folder");
  while (frozen.word < MAX_FROZEN && is_word_used[frozen.word]) frozen.word++;
  if (frozen.word == MAX_FROZEN) decline("too many frozen processes");
  advise(process, true);
  frozen.real_id = (int)command(main_thread(process), COMMAND_FREEZE, (uintptr_t)frozen.word, 0, 0);
  is_word_used[frozen.word] = true;
  *ADD(frozen) = frozen;
  advise(process, false);
  FOR(area, areas) {
    if (area->process != process) continue;
    if (area->stash != 0) stash(remote_of(&frozen), area);
    /* The mapping would keep its description open, and with it an `flock`. */
    if (area->path != NULL) QUEUE(mmap, area->start, area->bytes, PROT_NONE, ANONYMOUS, -1, 0);
    flush_calls(remote_of(&frozen));
  }
}

/* The process has no descriptors yet, so it gets this one as 0. */
static void map_again(const struct area *area) {
  int fd = open_again(area->path, area->inode, area->may_write ? O_RDWR : O_RDONLY);
  give_descriptor(fd, false);
  close(fd);
  QUEUE(mmap, area->start, area->bytes, area->access, MAP_SHARED | MAP_FIXED, 0, area->offset);
  QUEUE(close, 0);
  flush_calls(main_thread(area->process));
}

/* A thread's wait for a file is known by its real id. */
static void revive_threads(int process) {
  static bool has_wait[MAX_TASKS];
  const struct process *owner = &shared->processes[process];
  EACH_TASK(task) has_wait[task - shared->tasks] = shared->disk.waits[task - shared->tasks].real_id == task->real_id;
  find_task(owner->id)->real_id = owner->real_id;
  command(main_thread(process), COMMAND_REVIVE, 0, 0, 0);
  EACH_TASK(task)
    if (belongs_to(task, owner))
      shared->disk.waits[task - shared->tasks].real_id = has_wait[task - shared->tasks] ? task->real_id : 0;
}

void thaw(const struct frozen *frozen) {
  struct process *process = &shared->processes[frozen->process];
  FOR(area, areas)
  if (area->process == frozen->process && area->stash != 0) unstash(remote_of(frozen), area);
  old_real_ids[frozen->process] = process->real_id;
  process->real_id = (int)command(remote_of(frozen), COMMAND_THAW, (uintptr_t)real_group(), 0, 0);
  adopt_process(process->real_id);
  FOR(area, areas)
  if (area->process == frozen->process && area->path != NULL) map_again(area);
  advise(frozen->process, false);
  QUEUE(chdir, lend(frozen->folder, strlen(frozen->folder) + 1));
  hand_over_descriptors(frozen->process, old_real_ids[frozen->process]);
  revive_threads(frozen->process);
}

int moved_id(int real_id) {
  FOR(frozen, frozen)
  if (old_real_ids[frozen->process] == real_id) return shared->processes[frozen->process].real_id;
  return real_id;
}

void end_frozen(const struct frozen *frozen) {
  kill(frozen->real_id, SIGKILL);
  waitpid(frozen->real_id, NULL, __WALL);
  is_word_used[frozen->word] = false;
  MAILBOX->frozen[frozen->word] = 0;
}
