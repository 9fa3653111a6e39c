/* A program's standard streams. Usually its input is empty, and both outputs share one pipe. */
#include "supervisor.h"

/* Our ends of the pipes, by the program's descriptor. */
static int ends[3] = {-1, -1, -1};
/* Input for which the pipe had no room. */
static char *backlog;
static size_t backlog_bytes;

void close_streams(void) {
  for (int stream = 0; stream < 3; stream++) {
    if (ends[stream] >= 0) check(close(ends[stream]), "close");
    ends[stream] = -1;
  }
  backlog_bytes = 0;
}

/* Returns the program's end. */
static int open_pipe(int stream) {
  int pair[2], ours = stream == STDIN_FILENO ? 1 : 0;
  check(pipe2(pair, O_CLOEXEC), "pipe");
  check(fcntl(ends[stream] = pair[ours], F_SETFL, O_NONBLOCK), "fcntl");
  return pair[1 - ours];
}

void open_streams(enum streams streams, int theirs[3]) {
  bool are_separate = streams != SHARED_OUTPUT;
  theirs[2] = open_pipe(STDERR_FILENO);
  theirs[1] = are_separate ? open_pipe(STDOUT_FILENO) : (int)check(fcntl(theirs[2], F_DUPFD_CLOEXEC, 3), "fcntl");
  bool has_input = streams == INPUT_AND_OUTPUTS || shared->settings.is_stdin_open;
  theirs[0] = has_input ? open_pipe(STDIN_FILENO) : (int)check(open("/dev/null", O_RDONLY | O_CLOEXEC), "open");
}

static void write_backlog(void) {
  if (backlog_bytes == 0) return;
  ssize_t count = write(ends[STDIN_FILENO], backlog, backlog_bytes);
  if (count < 0 && errno == EAGAIN) return;
  /* The program has closed its input, so nothing will read the rest. */
  if (count < 0 && errno == EPIPE) count = (ssize_t)backlog_bytes;
  backlog_bytes -= (size_t)check(count, "writing a program's input");
  memmove(backlog, backlog + count, backlog_bytes);
}

void add_stdin(const char *bytes, size_t length) {
  if (ends[STDIN_FILENO] < 0 || length == 0) return;
  backlog = resize(backlog, backlog_bytes + length);
  memcpy(backlog + backlog_bytes, bytes, length);
  backlog_bytes += length;
  write_backlog();
}

static bool collect(int stream, enum record kind) {
  static char text[65536];
  ssize_t length = ends[stream] < 0 ? 0 : read(ends[stream], text, sizeof text);
  if (length < 0 && errno != EAGAIN) fail("reading a program's output");
  if (length > 0) add_record((struct message){.kind = kind, .length = (uint32_t)length}, text);
  return length > 0;
}

bool collect_output(void) {
  write_backlog();
  bool has_logged = collect(STDERR_FILENO, RECORD_OUTPUT);
  return collect(STDOUT_FILENO, RECORD_STDOUT) || has_logged;
}

void keep_streams(void) {
  for (int stream = 0; stream < 3; stream++) keep_descriptor(&ends[stream], -1);
  if (backlog_bytes > 0) decline("input that waits for room");
}
