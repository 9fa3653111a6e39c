/* Marks signals as pending. No real signal is sent: a thread raises its own when it next has the turn. */
#include "common.h"
#include <signal.h>
#include <sys/wait.h>

bool is_ignored(const struct process *process, int signal) {
  uintptr_t handler = process->actions[signal - 1].handler;
  if (handler != (uintptr_t)SIG_DFL) return handler == (uintptr_t)SIG_IGN;
  return signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT;
}

static bool accepts(const struct task *task, int signal) {
  return ((~task->blocked | task->awaited) & SIGNAL_BIT(signal)) != 0;
}

void announce_events(struct process *process) {
  process->has_events = true;
  EACH_TASK(task) {
    if (!belongs_to(task, process)) continue;
    task->is_runnable = true;
    return;
  }
}

void signal_task(struct task *task, int signal, struct origin origin) {
  struct process *process = process_of(task);
  if (((task->blocked | task->awaited) & SIGNAL_BIT(signal)) == 0 && is_ignored(process, signal)) return;
  task->pending |= SIGNAL_BIT(signal);
  process->origins[signal - 1] = origin;
  if (accepts(task, signal)) task->is_runnable = true;
  else if (process->signal_fd_mask & SIGNAL_BIT(signal)) announce_events(process);
}

/* Linux prefers the main thread, and Python depends on that. */
void signal_process(struct process *process, int signal, struct origin origin) {
  if (process->state != PROCESS_ALIVE) return;
  struct task *target = NULL;
  EACH_TASK(task) {
    if (belongs_to(task, process) && accepts(task, signal) && (target == NULL || task->id == process->id))
      target = task;
  }
  if (target != NULL) {
    signal_task(target, signal, origin);
    return;
  }
  process->pending |= SIGNAL_BIT(signal);
  process->origins[signal - 1] = origin;
  if (process->signal_fd_mask & SIGNAL_BIT(signal)) announce_events(process);
}

void end_threads(struct process *process, const struct task *survivor) {
  EACH_TASK(task)
    if (belongs_to(task, process) && task != survivor) task->id = 0;
  EACH_TIMER(timer) {
    bool survives = survivor != NULL && timer->kind == TIMER_ALARM;
    if (&shared->processes[timer->process] == process && !survives) timer->kind = TIMER_FREE;
  }
  struct task *parent = find_task(process->vfork_parent);
  if (parent != NULL) parent->is_runnable = true;
  process->vfork_parent = 0;
}

void end_process(struct process *process, int status) {
  end_threads(process, NULL);
  EACH_PROCESS(child) {
    if (child->state == PROCESS_FREE || child->parent != process->id) continue;
    child->parent = 1;
    if (child->state == PROCESS_ZOMBIE) child->state = PROCESS_FREE;
  }
  process->state = PROCESS_FREE;
  struct process *parent = find_process(process->parent);
  if (parent == NULL) return;
  const struct action *action = &parent->actions[SIGCHLD - 1];
  if (action->handler != (uintptr_t)SIG_IGN && (action->flags & SA_NOCLDWAIT) == 0) process->state = PROCESS_ZOMBIE;
  process->status = status;
  EACH_TASK(task)
    if (belongs_to(task, parent) && task->wait == WAIT_CHILD) task->is_runnable = true;
  struct origin origin = {.code = CLD_EXITED, .sender = process->id, .status = WEXITSTATUS(status)};
  if (WIFSIGNALED(status)) origin.code = CLD_KILLED, origin.status = WTERMSIG(status);
  signal_process(parent, SIGCHLD, origin);
}
