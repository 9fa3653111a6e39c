/*
 * Owns one server and its private folder. It reads a request from the simulator, gives the server's processes turns
 * until all of them wait, and replies with their output and next deadline. When the simulator closes the pipe, however
 * it ended, the supervisor kills the server and removes the folder. ../supervisor.ts is the other end.
 *
 * Usage: supervisor FOLDER_TEMPLATE
 */
#include "shared.h"
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

int mirror(int from_parent, const char *from_name, int to_parent, const char *to_name);
void remove_tree(int parent, const char *name);

enum operation { FOLDER, RUN, MIRROR, TRUNCATE, START, KILL, SIGNAL, CONNECT, WRITE, END, CLOSE, TICK };
enum record { DONE, FAILED, STUCK, OUTPUT, CLOSED, SYNCED, SERVER_EXITED };

#define MAX_CONNECTIONS 4096
#define MAX_REPLY_BYTES (256 << 20)
#define FIRST_PROCESS_ID 100
/* No socket's buffer is full with less output than this. */
#define FULL_BUFFER_BYTES 1024
#define EACH_PROCESS(p) for (struct process *p = shared->processes; p < shared->processes + shared->slots; p++)

struct buffer { char *bytes; size_t length, capacity; };
struct connection { uint32_t id; struct buffer input; size_t written; int is_ending; };

static struct { uint32_t operation, id, length, seed; int64_t steady, wall, limit_ms; } request;
static struct buffer payload, reply;
static struct shared *shared;
static char *folder;
static int turn_listener, turn_fds[MAX_PROCESSES];
static struct connection connections[MAX_CONNECTIONS];
static struct pollfd sockets[MAX_CONNECTIONS];
static int connection_count;
static int64_t give_up_at_ms;
static volatile sig_atomic_t is_terminated;

static char *grow(struct buffer *buffer, size_t more) {
  if (buffer->length + more >= buffer->capacity)
    buffer->bytes = realloc(buffer->bytes, buffer->capacity = 2 * (buffer->length + more) + 1);
  buffer->length += more;
  return buffer->bytes + buffer->length - more;
}

static void record(enum record kind, uint32_t id, const void *bytes, uint32_t length) {
  uint32_t header[3] = { kind, id, length };
  memcpy(grow(&reply, sizeof header), header, sizeof header);
  if (length) memcpy(grow(&reply, length), bytes, length);
}

static void record_failure(const char *reason) { record(FAILED, 0, reason, strlen(reason)); }

static void remove_connection(int index) {
  close(sockets[index].fd);
  free(connections[index].input.bytes);
  int after = --connection_count - index;
  memmove(connections + index, connections + index + 1, after * sizeof *connections);
  memmove(sockets + index, sockets + index + 1, after * sizeof *sockets);
}

/* Returns the wait status of the first process. Its orphans become our children. */
static int kill_server(void) {
  int first_status = 0;
  for (int slot = shared->slots - 1; slot >= 0; slot--) {
    if (shared->processes[slot].state == FREE) continue;
    kill(-shared->processes[slot].real_id, SIGKILL);
    kill(shared->processes[slot].real_id, SIGKILL);
  }
  EACH_PROCESS(p) {
    if (p->state != FREE) waitpid(p->real_id, p == shared->processes ? &first_status : NULL, 0);
    if (p->state == ALIVE) close(turn_fds[p - shared->processes]);
    p->state = FREE;
  }
  shared->slots = 0;
  while (waitpid(-1, NULL, WNOHANG) > 0) {}
  for (int fd; (fd = accept(turn_listener, NULL, NULL)) >= 0;) close(fd);
  while (connection_count > 0) remove_connection(connection_count - 1);
  return first_status;
}

static void quit(void) {
  kill_server();
  remove_tree(AT_FDCWD, folder);
  _exit(0);
}

static int64_t real_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

/* False if there is nothing to read within `ms`. */
static int await_input(int fd, int64_t ms) {
  struct pollfd fds[2] = { { fd, POLLIN }, { STDIN_FILENO, 0 } };
  int ready = poll(fds, 2, ms < 0 ? 0 : ms);
  if (fds[1].revents || is_terminated) quit();
  return ready > 0;
}

static int has_ended(pid_t real_id) {
  siginfo_t info = { 0 };
  return waitid(P_PID, real_id, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
}

/* Starts the program in the payload, with the library and no other environment. */
static void spawn(int is_in_lockstep) {
  char *arguments[1024], *lockstep = NULL;
  int count = 0;
  for (char *at = payload.bytes; at < payload.bytes + payload.length && count < 1023; at += strlen(at) + 1)
    arguments[count++] = at;
  arguments[count] = NULL;
  pid_t real_id = fork();
  if (real_id < 0) return record_failure(strerror(errno));
  if (real_id == 0) {
    setsid();
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    personality(ADDR_NO_RANDOMIZE);
    signal(SIGPIPE, SIG_DFL);
    dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
    dup2(open("log", O_WRONLY | O_CREAT | O_TRUNC | O_APPEND | O_CLOEXEC, 0600), STDOUT_FILENO);
    dup2(STDOUT_FILENO, STDERR_FILENO);
    if (is_in_lockstep && asprintf(&lockstep, LOCKSTEP_VARIABLE "=%s", folder) < 0) _exit(70);
    execve(arguments[0], arguments, (char *[]){ "LD_PRELOAD=/proc/self/fd/3/preload.so", "TZ=UTC", lockstep, NULL });
    perror(arguments[0]);
    _exit(127);
  }
  shared->last_id = FIRST_PROCESS_ID;
  shared->slots = 1;
  shared->processes[0] = (struct process){ FORKED, FIRST_PROCESS_ID, real_id, 1, 0, 1, .deadline = NEVER };
}

/* Waits until each new process has connected for its turns. They may do so in any order. */
static int admit_processes(void) {
  EACH_PROCESS(p) {
    while (p->state == FORKED) {
      if (!await_input(turn_listener, 20)) {
        if (has_ended(p->real_id)) p->state = EXITED;
        if (real_ms() > give_up_at_ms) return -1;
        continue;
      }
      struct ucred peer = { 0 };
      int fd = accept4(turn_listener, NULL, NULL, SOCK_CLOEXEC), is_known = 0;
      getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof peer });
      EACH_PROCESS(q) {
        if (q->state != FORKED || q->real_id != peer.pid) continue;
        q->state = ALIVE;
        turn_fds[q - shared->processes] = fd;
        is_known = 1;
      }
      if (!is_known) close(fd);
    }
  }
  return 0;
}

static void wake_owner(uint32_t connection) {
  struct process *owner = shared->processes;
  EACH_PROCESS(p)
    if (p->state == ALIVE && p->connection == connection) owner = p;
  owner->is_runnable = 1;
}

static void write_input(int index) {
  struct connection *c = connections + index;
  if (c->written < c->input.length) {
    ssize_t count = write(sockets[index].fd, c->input.bytes + c->written, c->input.length - c->written);
    if (count < 0) return;
    if ((c->written += count) == c->input.length) c->written = c->input.length = 0;
    wake_owner(c->id);
  }
  if (!c->is_ending || c->input.length > 0) return;
  c->is_ending = 0;
  shutdown(sockets[index].fd, SHUT_WR);
  wake_owner(c->id);
}

/* False if the server has closed the connection. */
static int read_output(int index) {
  static char bytes[1 << 16];
  ssize_t count, total = 0;
  while ((count = read(sockets[index].fd, bytes, sizeof bytes)) > 0) {
    record(OUTPUT, connections[index].id, bytes, count);
    total += count;
  }
  if (total >= FULL_BUFFER_BYTES) wake_owner(connections[index].id);
  return count < 0 && errno == EAGAIN;
}

static void exchange_bytes(void) {
  poll(sockets, connection_count, 0);
  for (int index = 0; index < connection_count; index++) {
    write_input(index);
    if (!sockets[index].revents || read_output(index)) continue;
    record(CLOSED, connections[index].id, NULL, 0);
    remove_connection(index--);
  }
}

static struct process *pick_runnable(void) {
  static struct process *runnable[MAX_PROCESSES];
  int count = 0;
  EACH_PROCESS(p) {
    /* The parent goes first, because it waits until the kernel has closed all of the child's sockets. */
    if (p->state == ALIVE && p->is_runnable > 1) return p;
    if (p->state == ALIVE && (p->is_runnable || p->deadline <= shared->steady)) runnable[count++] = p;
  }
  return count == 0 ? NULL : runnable[next_random(&shared->random) % count];
}

static int give_turn(struct process *p) {
  int fd = turn_fds[p - shared->processes];
  char byte;
  p->is_runnable = p->has_synced = 0;
  int is_alive = write(fd, "", 1) == 1;
  if (is_alive && !await_input(fd, give_up_at_ms - real_ms())) return -1;
  if (p->has_synced && p->connection) record(SYNCED, p->connection, NULL, 0);
  if (is_alive && read(fd, &byte, 1) == 1) {
    exchange_bytes();
    return 0;
  }
  close(fd);
  p->state = EXITED;
  EACH_PROCESS(parent)
    if (parent->id == p->parent) parent->is_runnable = 2;
  return 0;
}

static void record_exit(int status) {
  record(SERVER_EXITED, WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status), NULL, 0);
}

static void run_until_idle(void) {
  while (shared->slots > 0) {
    struct process *next = NULL;
    int is_stuck = admit_processes() < 0 || ((next = pick_runnable()) && give_turn(next) < 0);
    if (is_stuck || real_ms() > give_up_at_ms) {
      record(STUCK, 0, NULL, 0);
      kill_server();
    } else if (reply.length > MAX_REPLY_BYTES) {
      reply.length = 0;
      record_failure("it sent more than 256 MB at once");
      kill_server();
    } else if (shared->processes[0].state == EXITED) {
      for (int index = 0; index < connection_count; index++) read_output(index);
      record_exit(kill_server());
    } else if (!next) return;
  }
}

static void run_freely(void) {
  spawn(0);
  if (shared->slots == 0) return;
  while (!has_ended(shared->processes[0].real_id) && real_ms() < give_up_at_ms) await_input(-1, 10);
  record_exit(kill_server());
}

/* The payload is the socket's path. */
static void open_connection(void) {
  struct sockaddr_un address = { AF_UNIX };
  strncpy(address.sun_path, payload.bytes, sizeof address.sun_path - 1);
  int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (connection_count == MAX_CONNECTIONS || connect(fd, (struct sockaddr *)&address, sizeof address) < 0) {
    close(fd);
    return record(CLOSED, request.id, NULL, 0);
  }
  sockets[connection_count] = (struct pollfd){ fd, POLLIN };
  connections[connection_count++] = (struct connection){ request.id };
  shared->connecting = request.id;
  shared->processes[0].is_runnable = 1;
}

static void change_connection(void) {
  for (int index = 0; index < connection_count; index++) {
    if (connections[index].id != request.id) continue;
    if (request.operation == CLOSE) {
      remove_connection(index);
      return wake_owner(request.id);
    }
    memcpy(grow(&connections[index].input, payload.length), payload.bytes, payload.length);
    connections[index].is_ending |= request.operation == END;
    return write_input(index);
  }
}

static void serve(void) {
  shared->steady = request.steady;
  shared->wall = request.wall;
  shared->random = request.seed ^ request.steady << 20;
  give_up_at_ms = real_ms() + request.limit_ms;
  const char *first = payload.bytes, *second = first + strlen(first) + 1;
  switch (request.operation) {
    case FOLDER: return record(OUTPUT, 0, folder, strlen(folder));
    case RUN: return run_freely();
    case KILL: return (void)kill_server();
    case MIRROR: return mirror(AT_FDCWD, first, AT_FDCWD, second) < 0 ? record_failure(strerror(errno)) : (void)0;
    case TRUNCATE: return truncate(first, atoll(second)) < 0 ? record_failure(strerror(errno)) : (void)0;
    case START: spawn(1); break;
    case SIGNAL:
      if (shared->slots > 0) kill(shared->processes[0].real_id, request.id);
      shared->processes[0].is_runnable = 1;
      break;
    case CONNECT: open_connection(); break;
    case WRITE: case END: case CLOSE: change_connection(); break;
  }
  run_until_idle();
}

static void transfer(int fd, char *bytes, size_t length) {
  while (length > 0) {
    ssize_t count = is_terminated ? 0 : fd == STDIN_FILENO ? read(fd, bytes, length) : write(fd, bytes, length);
    if (count <= 0) quit();
    bytes += count;
    length -= count;
  }
}

static void on_terminated(int signal) { is_terminated = 1; }

static int set_up(char *template) {
  umask(077);
  signal(SIGPIPE, SIG_IGN);
  for (int *each = (int[]){ SIGTERM, SIGINT, SIGHUP, 0 }; *each; each++)
    sigaction(*each, &(struct sigaction){ .sa_handler = on_terminated }, NULL);
  setrlimit(RLIMIT_CORE, &(struct rlimit){ 0 });
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  /* Neither a program that the server starts nor the server itself can gain privileges. */
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  int memory = memfd_create("splitbrain", 0);
  if (memory < 0 || ftruncate(memory, sizeof *shared) < 0 || dup2(memory, SHARED_FD) < 0) return -1;
  shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, SHARED_FD, 0);
  if (shared == MAP_FAILED || !(folder = mkdtemp(template)) || chdir(folder) < 0 || mkdir("data", 0700) < 0) return -1;
  struct sockaddr_un address = { AF_UNIX, TURN_SOCKET };
  turn_listener = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  return bind(turn_listener, (struct sockaddr *)&address, sizeof address) < 0 ? -1 : listen(turn_listener, 1024);
}

int main(int count, char **arguments) {
  if (count != 2 || set_up(arguments[1]) < 0) {
    record_failure(strerror(errno));
    record(DONE, 0, &(int64_t){ NEVER }, sizeof(int64_t));
    return write(STDOUT_FILENO, reply.bytes, reply.length) < 0 ? 2 : 1;
  }
  for (;; payload.length = reply.length = 0) {
    transfer(STDIN_FILENO, (char *)&request, sizeof request);
    transfer(STDIN_FILENO, grow(&payload, request.length), request.length);
    payload.bytes[payload.length] = 0;
    serve();
    int64_t deadline = NEVER;
    EACH_PROCESS(p)
      if (p->state == ALIVE && p->deadline < deadline) deadline = p->deadline;
    record(DONE, 0, &deadline, sizeof deadline);
    transfer(STDOUT_FILENO, reply.bytes, reply.length);
  }
}
