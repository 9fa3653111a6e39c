/* Collects the records of one reply, and sends them to the simulator in one write. */
#include "supervisor.h"

static char *reply;
static size_t length, capacity, traced_bytes;

void *resize(void *memory, size_t size) {
  void *resized = realloc(memory, size);
  if (resized == NULL) shut_down();
  return resized;
}

void add_record(struct message record, const void *bytes) {
  size_t end = length + sizeof record + record.length;
  if (end > capacity) reply = resize(reply, capacity = 2 * end);
  memcpy(reply + length, &record, sizeof record);
  if (record.length > 0) memcpy(reply + length + sizeof record, bytes, record.length);
  if (record.kind == RECORD_CALL || record.kind == RECORD_MARK || record.kind == RECORD_STACK)
    traced_bytes += end - length;
  length = end;
}

/* The size of a reply can end a request early, so a trace must not count. */
size_t reply_bytes(void) { return length - traced_bytes; }

void send_reply(int64_t deadline) {
  uint32_t calls = shared == NULL ? 0 : shared->system_calls, missing = shared == NULL ? 0 : shared->missing_calls;
  add_record((struct message){RECORD_DONE, calls, sizeof deadline, {missing}}, &deadline);
  for (size_t sent = 0; sent < length;) {
    ssize_t count = write(STDOUT_FILENO, reply + sent, length - sent);
    if (count < 0) shut_down();
    sent += (size_t)count;
  }
  length = traced_bytes = 0;
}

void report_busy(void) {
  const struct message record = {.kind = RECORD_BUSY};
  if (write(STDOUT_FILENO, &record, sizeof record) != sizeof record) shut_down();
}

void fail(const char *what) {
  char text[MAX_PATH];
  snprintf(text, sizeof text, "%s: %s", what, strerror(errno));
  add_record((struct message){.kind = RECORD_FAILED, .length = (uint32_t)strlen(text)}, text);
  send_reply(NEVER);
  shut_down();
}

void fail_assertion(const char *text) {
  char bytes[MAX_PATH] = "";
  snprintf(bytes + 1, sizeof bytes - 1, "%s", text);
  add_record((struct message){RECORD_REFUSED, REFUSED_ASSERTION, 1 + (uint32_t)strlen(bytes + 1)}, bytes);
  send_reply(NEVER);
  shut_down();
}

long check(long result, const char *what) {
  if (result < 0) fail(what);
  return result;
}
