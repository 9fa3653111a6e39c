/*
 * The channel for assertions. It looks like a regular file, because Antithesis's SDKs truncate it, but each write goes
 * to the simulator at once. So a crash cannot undo it, a full disk cannot refuse it, and no process overwrites another.
 */
#include "../shim.h"
#include <sys/mman.h>

/* `CHANNEL_FOLDER` in `../../channel.ts`. */
#define FOLDER "/proc/splitbrain/"
#define OWN_NAME "assertions"
#define SDK_NAME "assertions-of-sdk"

static bool ends_with(const char *text, const char *suffix) {
  return strlen(text) >= strlen(suffix) && strcmp(text + strlen(text) - strlen(suffix), suffix) == 0;
}

/* Programs may put logs of their own in ANTITHESIS_OUTPUT_DIR. Nothing reads those. */
static long open_channel(const char *name, int flags) {
  while (*name == '/') name++;
  const char *kind = strcmp(name, "assertions") == 0 ? OWN_NAME : strcmp(name, "sdk.jsonl") == 0 ? SDK_NAME : "output";
  return within_limit(RAW(memfd_create, kind, flags & O_CLOEXEC ? MFD_CLOEXEC : 0));
}

long open_and_report(int folder, const char *path, int flags, int mode) {
  long fd = sys_openat(folder, path, flags, mode);
  if ((flags & O_ACCMODE) == O_RDONLY || flags & O_PATH || fd == -EFAULT || path == NULL) return fd;
  if (fd < 0) return starts_with(path, FOLDER) ? open_channel(path + strlen(FOLDER), flags) : fd;
  if (!ends_with(path, ".xml")) return fd;
  /* It may be a test's JUnit report. */
  const char *real = path_of((int)fd);
  notify((struct message){.kind = RECORD_XML, .length = (uint32_t)strlen(real)}, real, -1);
  return fd;
}

static bool names_fault_point(const char *bytes, size_t length) {
  static const char key[] = "\"faultPoint\"";
  size_t matched = 0;
  for (size_t at = 0; at < length && key[matched] != '\0'; at++)
    matched = bytes[at] == key[matched] ? matched + 1 : bytes[at] == key[0];
  return key[matched] == '\0';
}

/* After a fault point the thread stands still until the simulator has decided whether a fault ends it there. */
static void send_record(const char *bytes, size_t length, bool is_sdk) {
  struct task *task = current_task();
  struct message record = {.kind = RECORD_ASSERT, .id = (uint32_t)current_process()->id, .values = {is_sdk}};
  bool waits = names_fault_point(bytes, length);
  for (size_t done = 0; done < length; done += record.length) {
    record.length = (uint32_t)MIN(length - done, MAX_NOTICE_BYTES);
    if (waits && done + record.length == length) record.values[1] = (uint32_t)task->id;
    notify(record, bytes + done, -1);
  }
  if (!waits) return;
  task->wait = WAIT_SYNC;
  while (task->wait == WAIT_SYNC) suspend(NEVER);
}

bool is_channel(int fd, const struct stat *status) {
  return S_ISREG(status->st_mode) && status->st_nlink == 0 && status->st_size == 0 &&
         starts_with(path_of(fd), "/memfd:" OWN_NAME);
}

long write_channel(int fd, const struct iovec *parts, int count) {
  bool is_sdk = starts_with(path_of(fd), "/memfd:" SDK_NAME);
  for (int at = 0; at < count; at++) send_record(parts[at].iov_base, parts[at].iov_len, is_sdk);
  return (long)total_length(parts, (size_t)count);
}
