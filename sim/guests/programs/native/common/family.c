/* What the parent and the children of a process see when it stops, continues or ends. */
#include "common.h"
#include <signal.h>
#include <sys/wait.h>

#define STATUS_CONTINUED 0xffff

struct origin origin_of_status(const struct process *child, int status) {
  struct origin origin = {.code = CLD_EXITED, .sender = child->id, .status = WEXITSTATUS(status)};
  if (WIFSTOPPED(status)) origin.code = CLD_STOPPED;
  if (WIFCONTINUED(status)) origin = (struct origin){.code = CLD_CONTINUED, .sender = child->id, .status = SIGCONT};
  if (WIFSIGNALED(status))
    origin = (struct origin){.code = CLD_KILLED, .sender = child->id, .status = WTERMSIG(status)};
  origin.user = child->credentials.user.real;
  return origin;
}

static void notify_parent(const struct process *child) {
  struct process *parent = find_process(child->parent);
  if (parent == NULL) return;
  EACH_TASK(task)
    if (belongs_to(task, parent) && task->wait == WAIT_CHILD) task->is_runnable = true;
  const struct action *action = &parent->actions[SIGCHLD - 1];
  if (action->handler == (uintptr_t)SIG_IGN || (child->state == PROCESS_ALIVE && action->flags & SA_NOCLDSTOP)) return;
  signal_process(parent, SIGCHLD, origin_of_status(child, child->status));
}

void stop_process(struct process *process, int signal) {
  if (process->is_stopped || process->pending & SIGNAL_BIT(SIGKILL)) return;
  process->is_stopped = true;
  process->status = W_STOPCODE(signal);
  notify_parent(process);
}

void continue_process(struct process *process) {
  if (!process->is_stopped) return;
  process->is_stopped = false;
  process->status = STATUS_CONTINUED;
  EACH_TASK(task)
    if (belongs_to(task, process)) task->is_runnable = true;
  notify_parent(process);
}

/* It waits to be collected, unless it has no parent, or one that does not want that. */
static void report_end(struct process *process) {
  const struct process *parent = find_process(process->parent);
  const struct action *action = parent == NULL ? NULL : &parent->actions[SIGCHLD - 1];
  bool is_awaited = action != NULL && action->handler != (uintptr_t)SIG_IGN && (action->flags & SA_NOCLDWAIT) == 0;
  process->state = is_awaited ? PROCESS_ZOMBIE : PROCESS_FREE;
  notify_parent(process);
}

static void send_death_signal(struct process *child, int sender) {
  if (child->death_signal != 0)
    signal_process(child, child->death_signal, (struct origin){.code = SI_USER, .sender = sender});
}

/* As on Linux, PR_SET_PDEATHSIG is about the thread that created the child, not about its process. */
void end_task(struct task *task, const struct task *heir) {
  EACH_PROCESS(child) {
    if (child->state != PROCESS_ALIVE || child->parent_task != task->id || heir == NULL) continue;
    child->parent_task = heir->id;
    send_death_signal(child, process_of(task)->id);
  }
  for (int signal = 1; task->pending != 0; signal = signal % SIGNALS + 1)
    if (task->pending & SIGNAL_BIT(signal)) take_pending(task, signal);
  task->id = 0;
}

void end_threads(struct process *process, const struct task *survivor) {
  EACH_TASK(task)
    if (belongs_to(task, process) && task != survivor) end_task(task, survivor);
  EACH_TIMER(timer) {
    bool survives = survivor != NULL && timer->kind == TIMER_ALARM;
    if (&shared->processes[timer->process] == process && !survives) timer->kind = TIMER_FREE;
  }
  struct task *parent = find_task(process->vfork_parent);
  if (parent != NULL) parent->is_runnable = true;
  process->vfork_parent = 0;
}

/* The nearest ancestor that has asked for orphans, or else 1. */
static int reaper_of(const struct process *process) {
  while ((process = find_process(process->parent)) != NULL)
    if (process->is_subreaper) return process->id;
  return 1;
}

void end_process(struct process *process, int status) {
  end_threads(process, NULL);
  discard_signals(process, ~0ULL);
  /* Whether the real kernel dumps core depends on the real machine. */
  process->status = status & ~WCOREFLAG;
  int reaper = reaper_of(process);
  EACH_PROCESS(child) {
    if (child->state == PROCESS_FREE || child->parent != process->id) continue;
    child->parent = child->parent_task = reaper;
    if (child->state == PROCESS_ZOMBIE) report_end(child);
    else send_death_signal(child, process->id);
  }
  report_end(process);
}
