/* Reports which thread sends, receives or changes a file. See `../common/marks.h`. */
#include "marks.h"
#include <linux/futex.h>

/* `NOTE_FD` in `../../stacks/node-hook.ts`. No program can have it. */
#define NOTE_FD 4242
/* A shorter wait is a runtime's own, or the cost of computing. */
#define SHORTEST_SLEEP MILLISECOND
#define SHORTEST_STALL (20 * MILLISECOND)

static struct {
  struct mark header;
  char bytes[MAX_PATH + MARK_BYTES];
} record;

static void send_mark(enum mark_kind kind, size_t length) {
  struct marks *marks = &shared->marks;
  record.header.steady = shared->steady;
  record.header.index = marks->count++;
  record.header.calls = shared->system_calls;
  uint32_t size = (uint32_t)(sizeof record.header + length), process = (uint32_t)current_process()->id;
  notify((struct message){RECORD_MARK, (uint32_t)current_task()->id, size, {process, kind}}, &record, -1);
  for (uint32_t at = 0; at < marks->wanted_count; at++)
    if (marks->wanted[at] == record.header.index) return report_stack();
}

/* Returns how many bytes it has copied. */
static size_t copy_start(char *to, const struct iovec *parts, size_t skip, size_t count) {
  size_t done = 0;
  for (count = parts == NULL ? 0 : MIN(count, MARK_BYTES); done < count; parts++) {
    size_t skipped = MIN(skip, parts->iov_len), step = MIN(count - done, parts->iov_len - skipped);
    if (step > 0) memcpy(to + done, (const char *)parts->iov_base + skipped, step);
    skip -= skipped;
    done += step;
  }
  return done;
}

static void begin_with_socket(const struct socket *socket, size_t count) {
  record.header = (struct mark){.bytes = (uint32_t)count, .socket = socket->id, .port = socket->local.port};
  record.header.peer_address = socket->peer.address;
  record.header.peer_port = socket->peer.port;
  record.bytes[0] = '\0';
}

void mark_connection(const struct socket *socket) {
  if (!shared->marks.is_on) return;
  begin_with_socket(socket, 0);
  send_mark(MARK_CONNECT, 1);
}

void mark_transfer(const struct socket *socket, const struct iovec *parts, size_t skip, size_t count) {
  if (!shared->marks.is_on || count == 0) return;
  begin_with_socket(socket, count);
  send_mark(parts == NULL ? MARK_RECEIVE : MARK_SEND, 1 + copy_start(record.bytes + 1, parts, skip, count));
}

/* Returns the length with the zero byte. */
static size_t begin_with_path(const char *real, size_t count) {
  record.header = (struct mark){.bytes = (uint32_t)count};
  record.bytes[0] = '\0';
  append(record.bytes, MAX_PATH, real);
  to_program_path(record.bytes);
  return strlen(record.bytes) + 1;
}

void mark_file(enum mark_kind kind, int fd, const struct iovec *parts, size_t count) {
  if (!shared->marks.is_on) return;
  const char *real = path_of(fd);
  if (is_always_durable(real)) return;
  size_t length = begin_with_path(real, count);
  send_mark(kind, length + copy_start(record.bytes + length, parts, 0, count));
}

void mark_path(enum mark_kind kind, const char *path, const char *to) {
  static char target[MAX_PATH];
  if (!shared->marks.is_on || is_always_durable(path)) return;
  target[0] = '\0';
  append(target, sizeof target, to);
  to_program_path(target);
  size_t length = begin_with_path(path, 0), more = MIN(strlen(target), MARK_BYTES);
  memcpy(record.bytes + length, target, more);
  send_mark(kind, length + more);
}

struct wait_start start_of_wait(void) {
  return (struct wait_start){shared->steady, shared->marks.count};
}

static void mark_wait(enum mark_kind kind, struct wait_start start) {
  record.header = (struct mark){.bytes = (uint32_t)MIN((shared->steady - start.steady) / 1000, UINT32_MAX)};
  record.bytes[0] = '\0';
  send_mark(kind, 1);
}

void mark_descheduling(struct wait_start start) {
  if (!shared->marks.is_on) return;
  if (shared->marks.count != start.marks || shared->steady - start.steady >= SHORTEST_STALL)
    mark_wait(MARK_DESCHEDULED, start);
}

void mark_sleep(const struct call *call, struct wait_start start) {
  if (!shared->marks.is_on || shared->steady - start.steady < SHORTEST_SLEEP) return;
  bool is_select = call->number == SYS_pselect6;
#ifdef __x86_64__
  is_select |= call->number == SYS_select;
#endif
  bool is_empty_select = is_select && (int)call->arguments[0] == 0;
  int command = (int)call->arguments[1] & FUTEX_CMD_MASK;
  bool is_blocked = call->number == SYS_futex && (command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET) &&
                    shared->steady - start.steady >= SHORTEST_STALL;
  if (call->number == SYS_nanosleep || call->number == SYS_clock_nanosleep || is_empty_select || is_blocked)
    mark_wait(MARK_SLEEP, start);
}

bool intercept(const struct call *call) {
  if (is_copy()) {
    set_result(call, dispatch_in_copy(call));
    return true;
  }
  shared->marks.contexts[shared->current] = call->context;
  if (!shared->marks.is_on || call->number != SYS_write || (int)call->arguments[0] != NOTE_FD) return false;
  send_part(PART_NOTE, (const void *)call->arguments[1], (size_t)call->arguments[2]);
  set_result(call, call->arguments[2]);
  return true;
}
