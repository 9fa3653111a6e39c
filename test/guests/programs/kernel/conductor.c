/*
 * Gives each step to its process, and waits until every process sleeps. So no result depends on the scheduler, and a
 * call that has not returned by then is blocked. Only one call stays blocked, because Linux does not specify which of
 * several waiters wakes first.
 */
#include "interpreter.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

struct stage *stage;
struct worker *self;
static bool is_simulated;
static int reservations[PORTS][2];

#define EACH_WORKER(one) for (struct worker *one = stage->workers; one < stage->workers + PROCESSES; one++)

static void require(bool condition, const char *what) {
  if (condition) return;
  perror(what);
  exit(1);
}

static void count_event(void) { __atomic_add_fetch(&stage->events, 1, __ATOMIC_SEQ_CST); }

static void on_signal(int signal) {
  if (signal != INTERRUPT) self->caught[signal]++;
  count_event();
}

int catch_signal(int signal, int flags) {
  return sigaction(signal, &(struct sigaction){.sa_handler = on_signal, .sa_flags = flags}, NULL);
}

pid_t start_worker(struct worker *worker) {
  worker->parent = getpid();
  pid_t id = fork();
  if (id > 0) worker->id = id;
  if (id != 0) return id;
  self = worker;
  /* It must not outlive a conductor that was killed. */
  alarm(120);
  for (;;) {
    if (sem_wait(&self->has_step) != 0) continue;
    self->result[0] = '\0';
    self->progress = CALLING;
    count_event();
    run_step(self->step);
    self->progress = RETURNED;
    count_event();
  }
}

static bool is_asleep(const struct worker *worker) {
  if (worker->id == 0 || worker->is_reaped) return true;
  char text[128] = {0};
  snprintf(text, sizeof text, "/proc/%d/stat", worker->id);
  int fd = open(text, O_RDONLY);
  if (fd < 0) return true;
  ssize_t length = read(fd, text, sizeof text - 1);
  close(fd);
  return length <= 0 || strchr("SZ", strrchr(text, ')')[2]) != NULL;
}

/* Virtual time passes only while every process sleeps, but the seed may delay each call by 2.5 ms. */
static void settle(void) {
  for (int quiet_rounds = 0; quiet_rounds < (is_simulated ? 1 : 2);) {
    unsigned events = stage->events;
    if (quiet_rounds == 0) nanosleep(&(struct timespec){0, is_simulated ? 8000000 : 20000}, NULL);
    bool is_quiet = true;
    EACH_WORKER(worker) is_quiet &= is_simulated || is_asleep(worker);
    quiet_rounds = is_quiet && events == stage->events ? quiet_rounds + 1 : 0;
  }
}

static void interrupt(struct worker *worker) {
  if (!worker->is_reaped) kill(worker->id, INTERRUPT);
  settle();
  printf("[p%d interrupted: %s] ", (int)(worker - stage->workers),
         worker->progress == RETURNED ? worker->result : "no return");
  worker->progress = IDLE;
}

static void report_others(void) {
  EACH_WORKER(worker) {
    int index = (int)(worker - stage->workers);
    if (worker->progress == RETURNED) {
      printf(" [p%d woke: %s]", index, worker->result);
      worker->progress = IDLE;
    }
    for (int signal = 1; signal < NSIG; signal++)
      for (; worker->caught[signal] > 0; worker->caught[signal]--)
        printf(" [p%d caught SIG%s]", index, sigabbrev_np(signal));
  }
}

static void conduct(const char *line) {
  struct worker *worker = &stage->workers[(line[1] - '0') % PROCESSES];
  if (worker->id == 0) {
    printf("skipped");
    return;
  }
  if (worker->progress == CALLING) interrupt(worker);
  int blocked = 0;
  EACH_WORKER(other) blocked += other->progress == CALLING;
  snprintf(worker->step, LINE, "%s", line + strlen("p0 "));
  worker->progress = POSTED;
  sem_post(&worker->has_step);
  settle();
  if (worker->progress == CALLING && blocked > 0) interrupt(worker);
  else printf("%s", worker->progress == POSTED ? "dead" : worker->progress == CALLING ? "blocks" : worker->result);
  if (worker->progress != CALLING) worker->progress = IDLE;
  report_others();
}

/* While a port is bound on 127.0.0.2, no stranger can listen on it at every address. So we reach only ourselves. */
static in_port_t reserve_port(int fds[2]) {
  for (;;) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK + 1)}};
    fds[0] = socket(AF_INET, SOCK_STREAM, 0);
    fds[1] = socket(AF_INET, SOCK_DGRAM, 0);
    require(bind(fds[0], (void *)&address, sizeof address) == 0, "bind");
    require(getsockname(fds[0], (void *)&address, &(socklen_t){sizeof address}) == 0, "getsockname");
    if (bind(fds[1], (void *)&address, sizeof address) == 0) return address.sin_port;
    close(fds[0]);
    close(fds[1]);
  }
}

static void begin_sequence(int number) {
  char folder[16];
  snprintf(folder, sizeof folder, "%d", number);
  require(mkdir(folder, 0755) == 0 && chdir(folder) == 0, "mkdir");
  memset(stage, 0, sizeof *stage);
  stage->address = htonl(127u << 24 | (1 + getpid() % 250) << 16 | (1 + number % 65000));
  snprintf(stage->abstract_prefix, sizeof stage->abstract_prefix, "sequence-%07d-%07d", getpid(), number);
  for (int at = 0; at < PORTS; at++) stage->ports[at] = reserve_port(reservations[at]);
  EACH_WORKER(worker) sem_init(&worker->has_step, true, 0);
  require(start_worker(stage->workers) > 0, "fork");
}

static void end_sequence(void) {
  EACH_WORKER(worker)
    if (worker->id != 0 && !worker->is_reaped) kill(worker->id, SIGKILL);
  while (wait(NULL) > 0) continue;
  if (is_simulated) settle();
  for (int at = 0; at < PORTS; at++) {
    close(reservations[at][0]);
    close(reservations[at][1]);
  }
  require(chdir("..") == 0, "chdir");
}

/* The arguments are the file of sequences and an empty folder. */
int main(int count, char **arguments) {
  FILE *input = count == 3 ? fopen(arguments[1], "r") : NULL;
  require(input != NULL && chdir(arguments[2]) == 0, "arguments");
  is_simulated = getenv("SPLITBRAIN_INDEX") != NULL;
  stage = mmap(NULL, sizeof *stage, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  /* Orphans become our children, so their ids are not reused before we have killed them. */
  require(is_simulated || prctl(PR_SET_CHILD_SUBREAPER, 1) == 0, "prctl");
  umask(022);
  catch_signal(INTERRUPT, 0);
  catch_signal(SIGPIPE, 0);
  bool has_begun = false;
  char line[LINE];
  for (int number = 0; fgets(line, sizeof line, input) != NULL;) {
    line[strcspn(line, "\n")] = '\0';
    if (!has_begun) begin_sequence(number++);
    has_begun = line[0] != '\0';
    printf("> ");
    if (has_begun) conduct(line);
    else end_sequence();
    printf(has_begun ? "\n" : "end\n");
  }
  return 0;
}
