/* Marks signals as pending. No real signal is sent: a thread raises its own when it next has the turn. */
#include "common.h"
#include <signal.h>

#define FIRST_REAL_TIME_SIGNAL 32
#define STOP_SIGNALS (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))

/* No member has a parent in another group of its session, so no shell could continue it. */
static bool is_orphaned(int group) {
  EACH_PROCESS(member) {
    if (member->state != PROCESS_ALIVE || member->group != group) continue;
    const struct process *parent = find_process(member->parent);
    if (parent != NULL && parent->group != group && parent->session == member->session) return false;
  }
  return true;
}

enum disposition disposition_of(const struct process *process, int signal) {
  uintptr_t handler = process->actions[signal - 1].handler;
  if (handler != (uintptr_t)SIG_DFL) return handler == (uintptr_t)SIG_IGN ? SIGNAL_IGNORED : SIGNAL_HANDLED;
  if (signal == SIGCHLD || signal == SIGURG || signal == SIGWINCH || signal == SIGCONT) return SIGNAL_IGNORED;
  if ((STOP_SIGNALS & SIGNAL_BIT(signal)) == 0) return SIGNAL_KILLS;
  return signal != SIGSTOP && is_orphaned(process->group) ? SIGNAL_IGNORED : SIGNAL_STOPS;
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

static void dequeue(int index) {
  shared->queued_count--;
  for (int at = index; at < shared->queued_count; at++) shared->queued[at] = shared->queued[at + 1];
}

void discard_signals(struct process *process, uint64_t signals) {
  process->pending &= ~signals;
  EACH_TASK(task)
    if (belongs_to(task, process)) task->pending &= ~signals;
  for (int at = shared->queued_count - 1; at >= 0; at--)
    if (shared->queued[at].process == process->id && signals & SIGNAL_BIT(shared->queued[at].signal)) dequeue(at);
}

/* `task` is NULL if any thread may take it. A real-time signal waits behind others of its number; any other is lost. */
static void add_pending(struct process *process, struct task *task, int signal, struct origin origin) {
  uint64_t *pending = task == NULL ? &process->pending : &task->pending;
  if ((*pending & SIGNAL_BIT(signal)) == 0) {
    *pending |= SIGNAL_BIT(signal);
    process->origins[signal - 1] = origin;
  } else if (origin.code == SI_TIMER) {
    int *overruns = &process->origins[signal - 1].status;
    *overruns = (int)MIN(INT32_MAX, 1LL + *overruns + origin.status);
  } else if (signal >= FIRST_REAL_TIME_SIGNAL && shared->queued_count < MAX_QUEUED_SIGNALS)
    shared->queued[shared->queued_count++] = (struct queued){process->id, task == NULL ? 0 : task->id, signal, origin};
}

struct origin take_pending(struct task *task, int signal) {
  struct process *process = process_of(task);
  struct origin origin = process->origins[signal - 1];
  bool is_own = task->pending & SIGNAL_BIT(signal);
  *(is_own ? &task->pending : &process->pending) &= ~SIGNAL_BIT(signal);
  for (int at = 0; at < shared->queued_count; at++) {
    struct queued next = shared->queued[at];
    if (next.process != process->id || next.task != (is_own ? task->id : 0) || next.signal != signal) continue;
    dequeue(at);
    add_pending(process, is_own ? task : NULL, signal, next.origin);
    break;
  }
  return origin;
}

/* The first of its threads that gets the turn ends it, so none runs on while another waits for the disk. */
static void kill_process(struct process *process, struct origin origin) {
  process->is_stopped = false;
  process->status = 0;
  add_pending(process, NULL, SIGKILL, origin);
  EACH_TASK(task)
    if (belongs_to(task, process)) task->is_runnable = true;
}

/* These take effect when the signal is sent, even if it is blocked or ignored. */
static void apply_job_control(struct process *process, int signal) {
  if (STOP_SIGNALS & SIGNAL_BIT(signal)) discard_signals(process, SIGNAL_BIT(SIGCONT));
  if (signal != SIGCONT) return;
  discard_signals(process, STOP_SIGNALS);
  continue_process(process);
}

void signal_task(struct task *task, int signal, struct origin origin) {
  struct process *process = process_of(task);
  /* The other processes of a container can send its process 1 only the signals that it expects. */
  bool is_shielded = process->id == 1 && origin.sender > 1 && origin.code <= SI_USER && origin.code != SI_TIMER;
  if (signal == SIGKILL && !is_shielded) {
    kill_process(process, origin);
    return;
  }
  apply_job_control(process, signal);
  if (((task->blocked | task->awaited) & SIGNAL_BIT(signal)) == 0) {
    enum disposition disposition = disposition_of(process, signal);
    if (is_shielded && disposition != SIGNAL_HANDLED) return;
    if (disposition == SIGNAL_STOPS) stop_process(process, signal);
    if (disposition == SIGNAL_STOPS || disposition == SIGNAL_IGNORED) return;
  }
  add_pending(process, task, signal, origin);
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
  apply_job_control(process, signal);
  add_pending(process, NULL, signal, origin);
  if (process->signal_fd_mask & SIGNAL_BIT(signal)) announce_events(process);
}
