/* A health check: a second process without a parent, as `docker exec` starts one. At most one runs at a time. */
#include "supervisor.h"
#include <signal.h>

static int probe_id, output = -1;
/* The end of what it has written to both of its outputs. */
static char tail[1024];
static size_t tail_bytes;

void forget_probe(void) {
  if (output >= 0) check(close(output), "close");
  output = -1;
  probe_id = 0;
  tail_bytes = 0;
}

void start_probe(const struct message *operation, char *texts) {
  ASSERT(probe_id == 0);
  if (shared->task_count == 0) return;
  int pair[2];
  check(pipe2(pair, O_CLOEXEC), "pipe");
  output = pair[0];
  check(fcntl(output, F_SETFL, O_NONBLOCK), "fcntl");
  int streams[3] = {(int)check(open("/dev/null", O_RDONLY | O_CLOEXEC), "open"), pair[1],
                    (int)check(fcntl(pair[1], F_DUPFD_CLOEXEC, 3), "fcntl")};
  probe_id = start_process(texts, texts + operation->length, operation->values[0], streams);
  if (probe_id == 0) end_probe(0, SIGKILL);
}

void kill_probe(void) {
  struct process *process = probe_id == 0 ? NULL : find_process(probe_id);
  if (process != NULL) signal_process(process, SIGKILL, (struct origin){.code = SI_USER});
}

void collect_probe(void) {
  static char text[sizeof tail + 65536];
  for (ssize_t count; output >= 0 && (count = read(output, text + sizeof tail, sizeof text - sizeof tail)) > 0;) {
    memcpy(text + sizeof tail - tail_bytes, tail, tail_bytes);
    tail_bytes = MIN(sizeof tail, tail_bytes + (size_t)count);
    memcpy(tail, text + sizeof tail + count - tail_bytes, tail_bytes);
  }
}

void end_probe(int id, int status) {
  if (id != probe_id) return;
  collect_probe();
  add_record((struct message){.kind = RECORD_PROBED, .id = (uint32_t)status, .length = (uint32_t)tail_bytes}, tail);
  forget_probe();
}
