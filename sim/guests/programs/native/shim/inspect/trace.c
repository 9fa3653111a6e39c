/* Reports each call and its result, as `strace` does. It uses no randomness and no virtual time, so the run is the
 * same. */
#include "../shim.h"
#include <netinet/in.h>
#include <sys/un.h>

#define SHOWN_BYTES 48
#define SHOWN_PATH_BYTES 256

/* The name, a zero byte, and the arguments. */
static struct {
  struct traced_call header;
  char text[4096];
} line;
static size_t length;

static void put_letter(char letter) {
  if (length < sizeof line.text) line.text[length++] = letter;
}

static void put(const char *text) {
  while (*text != '\0') put_letter(*text++);
}

static void put_digits(uint64_t number, unsigned base) {
  if (number >= base) put_digits(number / base, base);
  put_letter("0123456789abcdef"[number % base]);
}

static void put_signed(int64_t number) {
  if (number < 0) put("-");
  put_digits(number < 0 ? -(uint64_t)number : (uint64_t)number, 10);
}

static void put_prefixed(const char *prefix, uint64_t number, unsigned base) {
  if (number != 0) put(prefix);
  put_digits(number, base);
}

static void put_quoted(const char *bytes, size_t count, size_t limit) {
  put("\"");
  for (size_t at = 0; at < MIN(count, limit); at++) {
    unsigned char byte = (unsigned char)bytes[at];
    if (byte == '"' || byte == '\\') put("\\");
    if (byte == '\n') put("\\n");
    else if (byte == '\r') put("\\r");
    else if (byte >= ' ' && byte <= '~') put_letter((char)byte);
    else {
      put(byte < 16 ? "\\x0" : "\\x");
      put_digits(byte, 16);
    }
  }
  put(count > limit ? "\"..." : "\"");
}

static void put_time(const struct timespec *time) {
  put("{");
  put_signed(time->tv_sec);
  put(", ");
  put_signed(time->tv_nsec);
  put("}");
}

static void put_address(const struct sockaddr *address, size_t size) {
  size_t path_offset = offsetof(struct sockaddr_un, sun_path);
  if (size >= sizeof(struct sockaddr_in) && address->sa_family == AF_INET) {
    const struct sockaddr_in *inet = (const void *)address;
    for (int at = 0; at < 4; at++) {
      put_digits(((const unsigned char *)&inet->sin_addr)[at], 10);
      put(at < 3 ? "." : ":");
    }
    put_digits(__builtin_bswap16(inet->sin_port), 10);
  } else if (size >= sizeof(struct sockaddr_in6) && address->sa_family == AF_INET6) {
    const struct sockaddr_in6 *inet = (const void *)address;
    for (int at = 0; at < 8; at++) {
      put(at == 0 ? "[" : ":");
      put_digits(__builtin_bswap16(inet->sin6_addr.s6_addr16[at]), 16);
    }
    put("]:");
    put_digits(__builtin_bswap16(inet->sin6_port), 10);
  } else if (size > path_offset && size <= sizeof(struct sockaddr_un) && address->sa_family == AF_UNIX) {
    const char *path = (const char *)address + path_offset;
    size_t count = 1;
    while (count < size - path_offset && path[count] != '\0') count++;
    put_quoted(path, count, SHOWN_PATH_BYTES);
  } else put("_");
}

/* `next` is the following argument, which has the size of a buffer or of a list. */
static void put_pointer(char kind, const void *pointer, long next, long result) {
  const struct iovec *part = pointer;
  bool has_part = (kind == 'W' || (kind == 'R' && result > 0)) && (int)next > 0;
  if (kind == 's') put_quoted(pointer, strlen(pointer), SHOWN_PATH_BYTES);
  else if (kind == 't') put_time(pointer);
  else if (kind == 'a') put_address(pointer, (socklen_t)next);
  else if (kind == 'w') put_quoted(pointer, (size_t)next, SHOWN_BYTES);
  else if (kind == 'r' && result >= 0) put_quoted(pointer, MIN((size_t)result, (size_t)next), SHOWN_BYTES);
  else if (has_part && part->iov_base != NULL)
    put_quoted(part->iov_base, kind == 'W' ? part->iov_len : MIN(part->iov_len, (size_t)result), SHOWN_BYTES);
  else put("_");
}

static void put_arguments(const struct call *call, const char *shown, long result) {
  for (int at = 0; shown[at] != '\0'; at++) {
    long value = call->arguments[at];
    if (at > 0) put(", ");
    if (shown[at] == 'd') put_signed((int)value);
    else if (shown[at] == 'l') put_signed(value);
    else if (shown[at] == 'x') put_prefixed("0x", (uint32_t)value, 16);
    else if (shown[at] == 'p') put_prefixed("0x", (uint64_t)value, 16);
    else if (shown[at] == 'o') put_prefixed("0", (uint32_t)value & 0177777, 8);
    else if (shown[at] != '-' && value == 0) put("NULL");
    else if (shown[at] == '-' || result == -EFAULT || (uintptr_t)value < PAGE) put("_");
    else put_pointer(shown[at], (const void *)value, at < 5 ? call->arguments[at + 1] : 0, result);
  }
}

struct row {
  const char *name, *shown;
};

/* clang-format off */
static struct row row_of(long number) {
  switch (number) {
#define SUPPORTED(name, shown, ...) case SYS_##name: return (struct row){#name, shown};
#define PARTLY(name, shown, ...) case SYS_##name: return (struct row){#name, shown};
#define FAILS(name, ...) case SYS_##name: return (struct row){#name, ""};
#define STOPS(name, ...) case SYS_##name: return (struct row){#name, ""};
#include "../rows.h"
  default: return (struct row){"", ""};
  }
}
/* clang-format on */

const char *name_of_call(long number) { return row_of(number).name; }

static void begin_line(const char *name) {
  length = 0;
  put(name);
}

static void send_line(enum call_phase phase, long result) {
  line.header = (struct traced_call){shared->steady, result};
  struct message record = {RECORD_CALL, (uint32_t)current_task()->id, (uint32_t)(sizeof line.header + length)};
  record.values[0] = (uint32_t)current_process()->id;
  record.values[1] = phase;
  notify(record, &line, -1);
}

static void send_call(const struct call *call, enum call_phase phase, long result) {
  struct row row = row_of(call->number);
  begin_line(row.name);
  if (length == 0) put_prefixed("syscall_", (uint64_t)call->number, 10);
  put_letter('\0');
  put_arguments(call, row.shown, result);
  send_line(phase, result);
}

void trace_unfinished(void) {
  struct task *task = current_task();
  if (task->traced_call != NULL) send_call(task->traced_call, CALL_UNFINISHED, -1);
  task->traced_call = NULL;
}

long dispatch_traced(const struct call *call) {
  current_task()->traced_call = call;
  /* If these succeed, they do not return. */
  if (call->number == SYS_execve || call->number == SYS_execveat) trace_unfinished();
  if (call->number == SYS_exit || call->number == SYS_exit_group) trace_unfinished();
  /* A handler may replace arguments, such as a path by the real one. */
  struct call copy = *call;
  long result = dispatch(&copy);
  current_task()->traced_call = NULL;
  send_call(call, CALL_RETURNED, result);
  return result;
}

void trace_signal(int signal) {
  begin_line("");
  send_line(CALL_SIGNALED, signal);
}
