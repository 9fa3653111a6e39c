/* Starts and ends a program's processes, and waits while they have the turn. */
#include "supervisor.h"
#include <poll.h>
#include <signal.h>
#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>

static int control = -1, exits = -1;
/* The real process group of the running program, or 0. */
static pid_t group;
/* It has been started, and must have the next turn, because it has yet to install its filter. */
static struct task *starting;
/* The machine was started without a program, so that probes can look at its files. */
static bool is_idle_machine;

static void move_to(long fd, int target, const char *what) {
  check(dup2((int)check(fd, what), target), "dup2");
  check(close((int)fd), "close");
}

void prepare_processes(void) {
  move_to(openat(BUILD_FD, "shim", O_RDONLY), SHIM_FD, "opening the shim");
  move_to(openat(BUILD_FD, "vdso.so", O_RDONLY), VDSO_FD, "opening the vDSO");
  check(close(BUILD_FD), "close");
  move_to(epoll_create1(0), READY_FD, "epoll_create1");
  sigset_t child;
  sigemptyset(&child);
  sigaddset(&child, SIGCHLD);
  exits = (int)check(signalfd(-1, &child, SFD_CLOEXEC | SFD_NONBLOCK), "signalfd");
}

static void end_processes(void) {
  if (group != 0 && kill(-group, SIGKILL) < 0 && errno != ESRCH) fail("kill");
  /* Frozen copies are children too, in groups of their own. */
  while (group != 0 && waitpid(-group, NULL, __WALL) > 0) continue;
  group = 0;
  starting = NULL;
  is_idle_machine = false;
  shared->task_count = shared->process_count = shared->timer_count = shared->queued_count = 0;
  close_pidfds();
}

void kill_processes(void) {
  end_processes();
  close_sockets();
  close_streams();
  forget_probes();
  if (control >= 0) check(close(control), "close");
  control = -1;
}

void keep_processes(void) {
  if (is_idle_machine || has_probes()) decline("a health check or a command in progress");
  keep_descriptor(&control, -1);
  keep_numbered_descriptor(CONTROL_FD);
  keep_numbered_descriptor(READY_FD);
}

pid_t real_group(void) { return group; }

void adopt_process(pid_t real_id) {
  if (group == 0) group = real_id;
}

/* Runs in the child, which must not report errors to the simulator. The shim takes the path as its first argument. */
static _Noreturn void execute_shim(const int streams[3], char **arguments, char **environment) {
  if (setpgid(0, group) < 0 || dup2(streams[0], 0) < 0 || dup2(streams[1], 1) < 0 || dup2(streams[2], 2) < 0) _exit(70);
  for (int signal = 1; signal <= SIGNALS; signal++) RAW(rt_sigaction, signal, &(struct action){0}, NULL, 8);
  umask(022);
  drop_privileges();
  RAW(execveat, SHIM_FD, "", arguments, environment, AT_EMPTY_PATH);
  _exit(70);
}

/*
 * A carrier must be able to change its TLS base without a system call, and to load any thread's registers. The kernel
 * makes room for AMX's tiles only in the real threads that have used them.
 */
static bool supports_carriers(void) {
#ifdef __x86_64__
  enum { HAS_FSGSBASE = 1 << 1, GET_SUPPORTED_STATES = 0x1021, HAS_TILES = 1 << 18 };
  uint64_t states = 0;
  RAW(arch_prctl, GET_SUPPORTED_STATES, &states);
  return (getauxval(AT_HWCAP2) & HAS_FSGSBASE) != 0 && (states & HAS_TILES) == 0;
#else
  return false;
#endif
}

static void reset_machine(const struct message *operation, const char *host_name) {
  snprintf(shared->host_name, sizeof shared->host_name, "%s", host_name);
  shared->address = operation->id;
  shared->may_preempt = operation->values[1];
  shared->reports_inputs = operation->values[2];
  shared->has_carriers = operation->values[4] && supports_carriers();
  shared->boot_seed = next_random(&shared->random);
  /* A restarted program uses other ports. */
  shared->network.last_port = (uint32_t)random_below(1 << 16);
  shared->last_id = first_process_id() - 1;
  shared->cycles = shared->system_calls = shared->missing_calls = 0;
  shared->idle_polls = 0;
  shared->has_unusual_clone = shared->has_watched_files = false;
  shared->restored_peer_count = 0;
  shared->work = shared->unlocks = shared->calls_until_delay = shared->current = 0;
  shared->pauses = 0;
  shared->stall = (struct stall){0};
  shared->reports_file_steps = false;
  shared->pause_end = -SECOND;
  shared->traces_calls = shared->marks.is_on = false;
  shared->marks.count = 0;
}

static void set_limits(struct limit limits[RESOURCES]) {
  for (int resource = 0; resource < RESOURCES; resource++) limits[resource] = (struct limit){UINT64_MAX, UINT64_MAX};
  limits[RLIMIT_NOFILE] = (struct limit){MAX_DESCRIPTORS, MAX_DESCRIPTORS};
  limits[RLIMIT_SIGPENDING] = (struct limit){MAX_QUEUED_SIGNALS, MAX_QUEUED_SIGNALS};
  limits[RLIMIT_NICE] = limits[RLIMIT_RTPRIO] = (struct limit){0, 0};
  limits[RLIMIT_STACK].soft = STACK_BYTES;
  limits[RLIMIT_CORE].soft = 0;
  EACH(given_limit, given, settings.limits, settings.limit_count) limits[given->resource] = given->limit;
}

static void fork_shim(struct task *task, char *texts, const char *limit, uint32_t count, const int streams[3]) {
  /* The arguments, a null pointer, the environment, and another null pointer. */
  char **list = resize(NULL, (size_t)(limit - texts + 2) * sizeof *list), **end = list;
  for (char *text = texts; text < limit; text += strlen(text) + 1) {
    *end++ = text;
    if (end == list + count) *end++ = NULL;
  }
  *end = NULL;
  starting = task;
  shared->current = (int)(task - shared->tasks);
  shared->has_filter = false;
  pid_t child = (pid_t)check(fork(), "fork");
  if (child == 0) execute_shim(streams, list, list + count + 1);
  if (group == 0) group = child;
  /* Both set the group, because either may come first. Once the child has executed the shim, this call is refused. */
  if (setpgid(child, group) < 0 && errno != EACCES) fail("setpgid");
  process_of(task)->real_id = task->real_id = child;
  free(list);
}

int start_process(char *texts, const char *limit, uint32_t argument_count, const int streams[3]) {
  struct process *process = new_process();
  struct task *task = process == NULL ? NULL : new_task(process, process->id);
  if (task != NULL) {
    /* In a container, a parent outside it has the id 0, and the runtime has used the ids after 1. */
    process->parent = shared->settings.init == INIT_IS_FIRST ? 0 : 1;
    shared->last_id = MAX(shared->last_id, FIRST_PROCESS_ID);
    process->group = process->session = process->id;
    set_limits(process->attributes.limits);
    fork_shim(task, texts, limit, argument_count, streams);
  } else if (process != NULL) {
    process->state = PROCESS_FREE;
  }
  for (int stream = 0; stream < 3; stream++) check(close(streams[stream]), "close");
  return task == NULL ? 0 : task->id;
}

void start_program(const struct message *operation, char *texts) {
  kill_processes();
  reset_machine(operation, texts);
  int pair[2], streams[3];
  check(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair), "socketpair");
  control = pair[0];
  move_to(pair[1], CONTROL_FD, "socketpair");
  is_idle_machine = texts[strlen(texts) + 1] == '\0';
  if (is_idle_machine) {
    shared->last_id = FIRST_PROCESS_ID;
    return;
  }
  open_streams((enum streams)operation->values[3], streams);
  start_process(texts + strlen(texts) + 1, texts + operation->length, operation->values[0], streams);
}

bool is_machine_up(void) { return shared->task_count > 0 || is_idle_machine; }

/* `sh -c` does not pass on a signal, and would end at once. */
void signal_program(int signal, bool skips_shell, int id) {
  struct process *first = find_process(id == 0 ? first_process_id() : id);
  if (first == NULL) return;
  bool is_sent = false;
  EACH_PROCESS(child) {
    if (!skips_shell || first->executions > 1 || child->state != PROCESS_ALIVE || child->parent != first->id) continue;
    signal_process(child, signal, (struct origin){.code = SI_USER});
    is_sent = true;
  }
  if (!is_sent) signal_process(first, signal, (struct origin){.code = SI_USER});
}

/* Returns whether the turn is back with the supervisor. */
static bool read_notices(void) {
  static struct {
    struct message header;
    char bytes[MAX_NOTICE_BYTES];
  } notice;
  for (;;) {
    char rights[CMSG_SPACE(sizeof(int))] __attribute__((aligned(8)));
    struct msghdr envelope = {.msg_iov = &(struct iovec){&notice, sizeof notice}, .msg_iovlen = 1};
    envelope.msg_control = rights;
    envelope.msg_controllen = sizeof rights;
    ssize_t length = recvmsg(control, &envelope, MSG_DONTWAIT | MSG_CMSG_CLOEXEC);
    if (length < 0 && errno == EAGAIN) return false;
    check(length, "reading a notice");
    errno = EMFILE;
    if (envelope.msg_flags & MSG_CTRUNC) fail("receiving a descriptor");
    int fd = -1;
    if (CMSG_FIRSTHDR(&envelope) != NULL) memcpy(&fd, CMSG_DATA(CMSG_FIRSTHDR(&envelope)), sizeof fd);
    if (notice.header.kind == NOTICE_IDLE) return true;
    if (notice.header.kind == NOTICE_SOCKET) adopt_socket(notice.header.id, fd);
    else if (notice.header.kind == NOTICE_PIDFD) adopt_pidfd(notice.header.id, fd);
    else if (notice.header.kind == NOTICE_FILE) on_file_notice(&notice.header, notice.bytes, fd);
    else add_record(notice.header, notice.bytes);
    if (notice.header.kind != RECORD_REFUSED) continue;
    end_processes();
    return true;
  }
}

static void trace_exit(const struct process *process, int status) {
  struct traced_call exit = {shared->steady, status};
  uint32_t id = (uint32_t)process->id;
  add_record((struct message){RECORD_CALL, id, sizeof exit, {id, CALL_EXITED}}, &exit);
}

/* Its last output comes first, because that may say why. */
static void report_killed(const struct process *process, int signal) {
  while (collect_output()) continue;
  uint32_t length = (uint32_t)strnlen(process->name, sizeof process->name);
  add_record((struct message){.kind = RECORD_KILLED, .id = (uint32_t)signal, .length = length}, process->name);
}

/* As in a container, the end of the first process is the end of all. */
static void on_exit_of(struct process *process, int status) {
  if (WIFSIGNALED(status)) report_killed(process, WTERMSIG(status));
  if (shared->traces_calls) trace_exit(process, status);
  if (process->id != first_process_id()) {
    end_probe(process->id, status);
    signal_pidfds(process->id);
    end_process(process, status);
    return;
  }
  uint32_t others = 0;
  EACH_PROCESS(other) others += other->state == PROCESS_ALIVE && other != process;
  end_processes();
  while (collect_output()) continue;
  collect_sockets();
  add_record((struct message){RECORD_EXITED, (uint32_t)status, 0, {others}}, NULL);
}

/* Returns whether a process has ended. Only the one that has the turn can, unless something else killed it. */
static bool reap(void) {
  struct signalfd_siginfo ignored;
  if (read(exits, &ignored, sizeof ignored) < 0 && errno != EAGAIN) fail("signalfd");
  int status;
  pid_t real_id = waitpid(-group, &status, WNOHANG | __WALL);
  if (real_id <= 0) return false;
  /* It may have sent these just before it ended. */
  if (read_notices() && group == 0) return true;
  if (current_process()->real_id == real_id) {
    on_exit_of(current_process(), status);
    return true;
  }
  const struct process *killed = current_process();
  EACH_PROCESS(process)
    if (process->state == PROCESS_ALIVE && process->real_id == real_id) killed = process;
  report_refusal(REFUSED_KILLED, WIFSIGNALED(status) ? WTERMSIG(status) : 0, killed);
  end_processes();
  return true;
}

static void await_turn(struct watchdog *watchdog, uint32_t cpu_limit_ms) {
  for (;;) {
    /* Without any event, `poll` still reports that the simulator has closed standard input. */
    struct pollfd sources[] = {{STDIN_FILENO, 0, 0}, {control, POLLIN, 0}, {exits, POLLIN, 0}};
    if (check(poll(sources, COUNT(sources), watchdog_interval_ms()), "poll") == 0) look_for_spin(watchdog);
    if (sources[0].revents != 0) shut_down();
    if (sources[1].revents != 0 && read_notices()) return;
    if (sources[2].revents != 0 && reap()) return;
    /* There is no limit while a debugger may hold a thread. */
    if (cpu_limit_ms == 0 || !finds_stall(watchdog, cpu_limit_ms)) continue;
    end_processes();
    return;
  }
}

void run_until_idle(uint32_t cpu_limit_ms) {
  struct watchdog watchdog = {0};
  for (struct task *task; (task = starting != NULL ? starting : pick_task(NULL)) != NULL;) {
    starting = NULL;
    give_turn(task);
    await_turn(&watchdog, cpu_limit_ms);
  }
}

void start_marks(const char *wanted, size_t length) {
  struct marks *marks = &shared->marks;
  marks->is_on = true;
  marks->wanted_count = (uint32_t)(MIN(length, sizeof marks->wanted) / sizeof *marks->wanted);
  memcpy(marks->wanted, wanted, marks->wanted_count * sizeof *marks->wanted);
}

void survey_threads(uint32_t cpu_limit_ms) {
  int current = shared->current;
  shared->marks.is_surveying = true;
  EACH_TASK(task) {
    if (task->id == 0) continue;
    give_turn(task);
    await_turn(&(struct watchdog){0}, cpu_limit_ms);
  }
  shared->marks.is_surveying = false;
  shared->current = current;
}
