/* A program's signal masks and handlers, and the delivery of its pending signals. */
#include "shim.h"
#include <sys/eventfd.h>
#include <sys/signalfd.h>

static bool is_signal(int signal) { return signal >= 1 && signal <= SIGNALS; }

static int first_of(uint64_t signals) { return signals == 0 ? 0 : __builtin_ctzll(signals) + 1; }

static uint64_t all_pending(void) { return current_task()->pending | current_process()->pending; }

static siginfo_t take_signal(int signal) {
  struct task *task = current_task();
  *(task->pending & SIGNAL_BIT(signal) ? &task->pending : &current_process()->pending) &= ~SIGNAL_BIT(signal);
  const struct origin *origin = &current_process()->origins[signal - 1];
  siginfo_t info = {.si_signo = signal, .si_code = origin->code};
  if (origin->code == SI_TIMER) info.si_ptr = (void *)origin->value;
  else info.si_pid = origin->sender, info.si_uid = USER_ID, info.si_status = origin->status;
  return info;
}

/* The next signal that a handler would get, or that would end the process; 0 if there is none. */
static int next_signal(void) {
  int signal;
  while ((signal = first_of(all_pending() & ~current_task()->blocked)) != 0 && is_ignored(current_process(), signal))
    take_signal(signal);
  return signal;
}

bool has_signal(void) { return next_signal() != 0; }

bool restarts_calls(void) {
  int signal = next_signal();
  return signal == 0 || (current_process()->actions[signal - 1].flags & SA_RESTART) != 0;
}

static void raise_signal(int signal) {
  struct action *action = &current_process()->actions[signal - 1];
  bool is_default = action->handler == (uintptr_t)SIG_DFL;
  if (is_default && signal >= SIGSTOP && signal <= SIGTTOU) refuse(REFUSED_FEATURE, 0, "SIGSTOP");
  siginfo_t info = take_signal(signal);
  if (shared->traces_calls) trace_signal(signal);
  if (signal == SIGSYS) info.si_signo = signal = SIGKILL;
  if (action->flags & SA_RESETHAND && signal != SIGSEGV) action->handler = (uintptr_t)SIG_DFL;
  require(RAW(rt_tgsigqueueinfo, current_process()->real_id, current_task()->real_id, signal, &info),
          "raising a signal");
}

void raise_signals(void) {
  for (int signal; (signal = next_signal()) != 0;) raise_signal(signal);
}

uint64_t begin_wait(const uint64_t *mask) {
  uint64_t before = current_task()->blocked;
  if (mask != NULL) current_task()->blocked = *mask & ~NEVER_BLOCKED;
  return before;
}

long end_wait(uint64_t mask, long result) {
  uint64_t temporary = current_task()->blocked, all;
  /* The handlers must run under the temporary mask, so they cannot wait for the end of the call. */
  if (result == -ERESTARTSYS && temporary != mask) {
    raise_signals();
    RAW(rt_sigprocmask, SIG_SETMASK, &temporary, &all, sizeof all);
    RAW(rt_sigprocmask, SIG_SETMASK, &all, NULL, sizeof all);
  }
  current_task()->blocked = mask;
  return result == -ERESTARTSYS ? -EINTR : result;
}

long sys_sigaction(int signal, const struct action *action, struct action *before) {
  if (!is_signal(signal)) return -EINVAL;
  struct action *stored = &current_process()->actions[signal - 1], previous = *stored;
  if (action != NULL) {
    struct action real = *action;
    real.mask &= ~NEVER_BLOCKED;
    /* On arm64 the handler would otherwise return through the kernel's own vDSO, whose address is random. */
    if ((real.flags & SA_RESTORER) == 0) real.flags |= SA_RESTORER, real.restorer = (uintptr_t)return_from_signal;
    long result = signal == SIGSYS || signal == SIGSEGV ? 0 : RAW(rt_sigaction, signal, &real, NULL, sizeof real.mask);
    if (result < 0) return result;
    *stored = *action;
  }
  if (before != NULL) *before = previous;
  return 0;
}

long sys_sigprocmask(int how, const uint64_t *mask, uint64_t *before) {
  struct task *task = current_task();
  uint64_t previous = task->blocked;
  if (mask != NULL) {
    if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
    uint64_t wanted = how == SIG_BLOCK ? previous | *mask : how == SIG_UNBLOCK ? previous & ~*mask : *mask;
    task->blocked = wanted & ~NEVER_BLOCKED;
  }
  if (before != NULL) *before = previous;
  return 0;
}

long sys_sigpending(uint64_t *pending) {
  *pending = all_pending() & current_task()->blocked;
  return 0;
}

long sys_sigsuspend(const uint64_t *mask) {
  uint64_t before = begin_wait(mask);
  while (park(NEVER) == 0) continue;
  return end_wait(before, -ERESTARTSYS);
}

long sys_sigtimedwait(const uint64_t *set, siginfo_t *info, const struct timespec *timeout) {
  struct task *task = current_task();
  int64_t deadline = deadline_after(timeout);
  long error = 0;
  task->awaited = *set & ~SIGNAL_BIT(SIGKILL);
  while ((all_pending() & task->awaited) == 0 && (error = park(deadline)) == 0) continue;
  int signal = first_of(all_pending() & task->awaited);
  task->awaited = 0;
  if (signal == 0) return error == -ETIMEDOUT ? -EAGAIN : -EINTR;
  siginfo_t taken = take_signal(signal);
  if (info != NULL) *info = taken;
  return signal;
}

/* A real signalfd would be ready only for the thread that polls it, so an eventfd stands for it. */
long sys_signalfd(int fd, const uint64_t *mask, int flags) {
  struct process *process = current_process();
  if (fd >= 0 && fd != process->signal_fd) return -EINVAL;
  if (fd < 0 && process->signal_fd >= 0) refuse(REFUSED_FEATURE, 0, "a second signalfd");
  long result = fd >= 0 ? fd : within_limit(RAW(eventfd2, 0, flags));
  if (result < 0) return result;
  process->signal_fd = (int)result;
  process->signal_fd_mask = *mask & ~NEVER_BLOCKED;
  update_signal_fd();
  return result;
}

void update_signal_fd(void) {
  const struct process *process = current_process();
  if (process->signal_fd < 0) return;
  uint64_t count = 1;
  if (all_pending() & process->signal_fd_mask)
    require(RAW(write, process->signal_fd, &count, sizeof count), "signalfd");
  else if (is_readable(process->signal_fd)) require(RAW(read, process->signal_fd, &count, sizeof count), "signalfd");
}

long read_signal_fd(void *buffer, size_t size) {
  const struct process *process = current_process();
  if (size < sizeof(struct signalfd_siginfo)) return -EINVAL;
  int signal;
  while ((signal = first_of(all_pending() & process->signal_fd_mask)) == 0) {
    update_signal_fd();
    if (RAW(fcntl, process->signal_fd, F_GETFL) & O_NONBLOCK) return -EAGAIN;
    long error = await_descriptor(process->signal_fd, POLLIN, NEVER);
    if (error < 0) return error;
  }
  siginfo_t info = take_signal(signal);
  struct signalfd_siginfo taken = {.ssi_signo = (uint32_t)signal, .ssi_code = info.si_code, .ssi_uid = USER_ID};
  taken.ssi_pid = (uint32_t)info.si_pid, taken.ssi_status = info.si_status;
  memcpy(buffer, &taken, sizeof taken);
  update_signal_fd();
  return sizeof taken;
}

/* Ids are simulated, so no process of the real machine can be named. */
long sys_kill(int id, int signal) {
  if (signal != 0 && !is_signal(signal)) return -EINVAL;
  const struct process *self = current_process();
  const struct task *thread = id > 0 ? find_task(id) : NULL;
  if (thread != NULL) id = process_of(thread)->id;
  long result = -ESRCH;
  EACH_PROCESS(process) {
    bool is_named = id > 0     ? process->id == id
                    : id == -1 ? process != self
                               : process->group == (id ? -id : self->group);
    if (process->state == PROCESS_FREE || !is_named) continue;
    if (signal != 0) signal_process(process, signal, (struct origin){.code = SI_USER, .sender = self->id});
    result = 0;
  }
  return result;
}

long sys_tkill(int id, int signal) {
  struct task *task = find_task(id);
  if (signal != 0 && !is_signal(signal)) return -EINVAL;
  if (task == NULL) return -ESRCH;
  if (signal != 0) signal_task(task, signal, (struct origin){.code = SI_TKILL, .sender = current_process()->id});
  return 0;
}
