/* The operations on snapshots, and what their parts share. See `snapshot.h`. */
#include "snapshot.h"
#include <setjmp.h>

/* `MAX_SNAPSHOTS` in `../../snapshots/store.ts`. */
#define MAX_SNAPSHOTS 64

static struct snapshot snapshots[MAX_SNAPSHOTS];
struct snapshot *now;
static jmp_buf declined;
static char reason[256];

void decline(const char *why) {
  snprintf(reason, sizeof reason, "%s", why);
  longjmp(declined, 1);
}

long must(long result, const char *what) {
  if (result >= 0) return result;
  snprintf(reason, sizeof reason, "%.150s: %s", what, strerror(errno));
  longjmp(declined, 1);
}

/* The capacity is the next power of two. */
void *add_element(void *list, int *count, size_t size) {
  char **elements = list;
  if (*count == 0 || (*count & (*count - 1)) == 0) *elements = resize(*elements, (size_t)MAX(1, 2 * *count) * size);
  return memset(*elements + (size_t)(*count)++ * size, 0, size);
}

void *allocate(size_t size) {
  void *memory = memset(resize(NULL, size + 1), 0, size + 1);
  *ADD(allocations) = memory;
  now->bytes += size;
  return memory;
}

char *copy_text(const char *text) { return strcpy(allocate(strlen(text)), text); }

char *read_text(const char *format, int first, int second) {
  static char *text;
  static size_t capacity;
  char path[64];
  snprintf(path, sizeof path, format, first, second);
  int fd = (int)must(open(path, O_RDONLY | O_CLOEXEC), path);
  size_t length = 0;
  ssize_t count = 0;
  do {
    length += (size_t)count;
    if (length + 2 * PAGE > capacity) text = resize(text, capacity = 2 * capacity + 4 * PAGE);
    count = read(fd, text + length, capacity - length - 1);
  } while (count > 0);
  close(fd);
  must(count, path);
  text[length] = '\0';
  return text;
}

char *read_link(const char *path) {
  static char target[MAX_PATH];
  target[must(readlink(path, target, sizeof target - 1), path)] = '\0';
  return target;
}

int lift(long fd, const char *what) {
  int high = fcntl((int)must(fd, what), F_DUPFD_CLOEXEC, DESCRIPTOR_LIMIT);
  close((int)fd);
  return (int)must(high, "a spare descriptor");
}

bool is_deleted(const char *path) {
  return strlen(path) > strlen(DELETED) && strcmp(path + strlen(path) - strlen(DELETED), DELETED) == 0;
}

static void drop(void) {
  FOR(frozen, frozen) end_frozen(frozen);
  FOR(entry, entries) release_content(entry->content);
  FOR(pin, pins) close(pin->fd);
  FOR(object, objects) {
    release_content(object->content);
    if (object->held >= 0) close(object->held);
  }
  FOR(allocation, allocations) free(*allocation);
  void *lists[] = {now->entries, now->objects, now->slots, now->interests, now->locks,      now->areas,
                   now->pins,    now->frozen,  now->moves, now->kept,      now->allocations};
  for (int at = 0; at < COUNT(lists); at++) free(lists[at]);
  *now = (struct snapshot){0};
}

void drop_snapshots(void) {
  for (now = snapshots; now < snapshots + MAX_SNAPSHOTS; now++) drop();
}

#define EACH_LIVING(slot) \
  for (int slot = 0; slot < shared->process_count; slot++) \
    if (shared->processes[slot].state == PROCESS_ALIVE)

/* What is most likely to decline comes first. */
static void save(void) {
  prepare_threads();
  begin_keeping(false);
  keep_shared();
  keep_tables();
  EACH_LIVING(process) collect_descriptors(process);
  describe_objects();
  EACH_LIVING(process) describe_memory(process);
  close_objects();
  save_files();
  EACH_LIVING(process) freeze(process);
}

static void resume(void) {
  kill_processes();
  forget_files();
  check_pins();
  now->moves_count = 0;
  restore_files();
  begin_keeping(true);
  keep_shared();
  create_objects();
  restore_interests();
  apply_moves();
  keep_tables();
  FOR(frozen, frozen) thaw(frozen);
  restore_peers();
}

void prepare_snapshots(void) { prepare_carrier(); }

void serve_snapshot(const struct message *operation) {
  ASSERT(operation->id < MAX_SNAPSHOTS);
  now = &snapshots[operation->id];
  reason[0] = '\0';
  if (operation->kind != OP_RESUME) drop();
  if (setjmp(declined) == 0) {
    if (operation->kind == OP_SAVE) save();
    if (operation->kind == OP_RESUME) resume();
  }
  close_objects();
  if (reason[0] != '\0') {
    if (operation->kind == OP_RESUME) kill_processes();
    empty_carrier();
    drop();
  }
  uint32_t kilobytes = (uint32_t)MIN(now->bytes >> 10, UINT32_MAX);
  add_record((struct message){RECORD_RESULT, reason[0] != '\0', (uint32_t)strlen(reason), {kilobytes}}, reason);
}
