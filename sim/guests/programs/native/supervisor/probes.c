/*
 * Further processes without a parent, as `docker exec` starts them: health checks, `exec` faults and the commands of
 * `splitbrain debug`. The simulator numbers them.
 */
#include "supervisor.h"
#include <signal.h>

#define MAX_PROBES 64

static struct probe {
  /* `process` is 0 if the slot is free. */
  uint32_t number;
  int process;
  /* Our ends of the pipes, by the process's descriptor, or -1. */
  int ends[3];
} probes[MAX_PROBES];
static int running;

#define EACH_PROBE(one) \
  for (struct probe *one = probes; running > 0 && one < probes + MAX_PROBES; one++) \
    if (one->process != 0)

bool has_probes(void) { return running > 0; }

static void close_end(struct probe *probe, int stream) {
  if (probe->ends[stream] >= 0) check(close(probe->ends[stream]), "close");
  probe->ends[stream] = -1;
}

static void close_ends(struct probe *probe) {
  for (int stream = 0; stream < 3; stream++) close_end(probe, stream);
}

static void forget(struct probe *probe) {
  close_ends(probe);
  probe->process = 0;
  running--;
}

void forget_probes(void) { EACH_PROBE(probe) forget(probe); }

/* Returns the process's end. */
static int open_pipe(struct probe *probe, int stream) {
  int pair[2], ours = stream == STDIN_FILENO ? 1 : 0;
  check(pipe2(pair, O_CLOEXEC), "pipe");
  check(fcntl(probe->ends[stream] = pair[ours], F_SETFL, O_NONBLOCK), "fcntl");
  return pair[1 - ours];
}

static void report_end(uint32_t number, int status) {
  add_record((struct message){RECORD_PROBED, number, 0, {(uint32_t)status}}, NULL);
}

void start_probe(const struct message *operation, char *texts) {
  struct probe *probe = probes;
  while (probe < probes + MAX_PROBES && probe->process != 0) probe++;
  if (probe == probes + MAX_PROBES || !is_machine_up()) return report_end(operation->id, SIGKILL);
  *probe = (struct probe){.number = operation->id, .ends = {-1, -1, -1}};
  bool has_input = operation->values[1], has_errors = operation->values[2];
  int streams[3];
  streams[1] = open_pipe(probe, STDOUT_FILENO);
  streams[0] = has_input ? open_pipe(probe, STDIN_FILENO) : (int)check(open("/dev/null", O_RDONLY | O_CLOEXEC), "open");
  streams[2] =
      has_errors ? open_pipe(probe, STDERR_FILENO) : (int)check(fcntl(streams[1], F_DUPFD_CLOEXEC, 3), "fcntl");
  probe->process = start_process(texts, texts + operation->length, operation->values[0], streams);
  if (probe->process != 0) {
    running++;
    return;
  }
  close_ends(probe);
  report_end(probe->number, SIGKILL);
}

void signal_probe(uint32_t number, int signal, bool is_for_session) {
  EACH_PROBE(probe) {
    if (probe->number != number) continue;
    EACH_PROCESS(process) {
      bool is_target = is_for_session ? process->session == probe->process : process->id == probe->process;
      if (is_target && process->state == PROCESS_ALIVE)
        signal_process(process, signal, (struct origin){.code = SI_USER});
    }
  }
}

void write_probe(uint32_t number, const char *bytes, size_t length) {
  EACH_PROBE(probe) {
    if (probe->number != number || probe->ends[STDIN_FILENO] < 0) continue;
    if (length == 0) return close_end(probe, STDIN_FILENO);
    ssize_t count = write(probe->ends[STDIN_FILENO], bytes, length);
    if (count < 0 && errno == EAGAIN) count = 0;
    /* It has closed its input, so nothing will read the rest. */
    if (count < 0 && errno == EPIPE) count = (ssize_t)length;
    add_record((struct message){RECORD_PROBE_TOOK, number, 0, {(uint32_t)check(count, "writing input")}}, NULL);
  }
}

static bool collect(const struct probe *probe, int stream) {
  static char text[65536];
  ssize_t length = probe->ends[stream] < 0 ? 0 : read(probe->ends[stream], text, sizeof text);
  if (length > 0)
    add_record((struct message){RECORD_PROBE_OUTPUT, probe->number, (uint32_t)length, {(uint32_t)stream}}, text);
  return length > 0;
}

void collect_probes(void) {
  EACH_PROBE(probe) {
    collect(probe, STDOUT_FILENO);
    collect(probe, STDERR_FILENO);
  }
}

/* A thread that waits for a pipe has added it to READY_FD, whose entries the kernel lists with their inodes. */
static bool is_awaited(int fd) {
  struct stat status;
  check(fstat(fd, &status), "fstat");
  char path[64], wanted[64], line[256];
  snprintf(path, sizeof path, "/proc/self/fdinfo/%d", READY_FD);
  snprintf(wanted, sizeof wanted, " ino:%lx sdev:%lx\n", (unsigned long)status.st_ino, (unsigned long)status.st_dev);
  FILE *entries = fopen(path, "re");
  if (entries == NULL) fail(path);
  bool is_found = false;
  while (!is_found && fgets(line, sizeof line, entries) != NULL) is_found = strstr(line, wanted) != NULL;
  fclose(entries);
  return is_found;
}

void report_waiting_probes(void) {
  EACH_PROBE(probe) {
    int input = probe->ends[STDIN_FILENO];
    if (input >= 0) add_record((struct message){RECORD_PROBE_WAITS, probe->number, 0, {is_awaited(input)}}, NULL);
  }
}

void end_probe(int process, int status) {
  EACH_PROBE(probe) {
    if (probe->process != process) continue;
    while (collect(probe, STDOUT_FILENO) || collect(probe, STDERR_FILENO)) continue;
    report_end(probe->number, status);
    forget(probe);
  }
}

void list_processes(void) {
  EACH_PROCESS(process) {
    if (process->state != PROCESS_ALIVE) continue;
    struct message record = {RECORD_PROCESS, (uint32_t)process->id, (uint32_t)strlen(process->executable)};
    record.values[0] = (uint32_t)process->parent;
    record.values[1] = (uint32_t)process->real_id;
    add_record(record, process->executable);
  }
}
