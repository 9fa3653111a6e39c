/* A program's signal masks and handlers, and the delivery of its pending signals. */
#include "../threads/carriers.h"
#include "../inspect/python.h"
#include <sys/eventfd.h>
#include <sys/signalfd.h>

static bool is_signal(int signal) { return signal >= 1 && signal <= SIGNALS; }

static int first_of(uint64_t signals) { return signals == 0 ? 0 : __builtin_ctzll(signals) + 1; }

static uint64_t all_pending(void) { return current_task()->pending | current_process()->pending; }

siginfo_t info_of(int signal, struct origin origin) {
  siginfo_t info = {.si_signo = signal, .si_code = origin.code};
  if (origin.code == SI_KERNEL) return info;
  /* A timer's name and overruns are in the place of these two. */
  info.si_pid = origin.sender;
  info.si_uid = origin.code == SI_TIMER ? (uid_t)origin.status : origin.user;
  if (signal == SIGCHLD && origin.code > 0) info.si_status = origin.status;
  else info.si_ptr = (void *)origin.value;
  return info;
}

static siginfo_t take_signal(int signal) {
  struct origin origin = take_pending(current_task(), signal);
  if (origin.code == SI_TIMER) note_overruns(origin.sender, origin.status);
  return info_of(signal, origin);
}

/* The next signal that a handler would get, or that would end the process; 0 if there is none. */
static int next_signal(void) {
  uint64_t deliverable;
  while ((deliverable = all_pending() & ~current_task()->blocked) != 0) {
    int signal = deliverable & SIGNAL_BIT(SIGKILL) ? SIGKILL : first_of(deliverable);
    enum disposition disposition = disposition_of(current_process(), signal);
    if (disposition == SIGNAL_HANDLED || disposition == SIGNAL_KILLS) return signal;
    take_signal(signal);
    if (disposition == SIGNAL_STOPS) stop_process(current_process(), signal);
  }
  return 0;
}

bool has_signal(void) { return next_signal() != 0; }

bool restarts_calls(void) {
  int signal = next_signal();
  return signal == 0 || (current_process()->actions[signal - 1].flags & SA_RESTART) != 0;
}

static void raise_signal(int signal) {
  struct action *action = &current_process()->actions[signal - 1];
  if ((action->handler == (uintptr_t)SIG_DFL && !takes_script(signal)) || signal == SIGSYS)
    release_all_robust_mutexes();
  siginfo_t info = take_signal(signal);
  if (shared->traces_calls) trace_signal(signal);
  if (signal == SIGSYS) info.si_signo = signal = SIGKILL;
  if (action->flags & SA_RESETHAND && signal != SIGSEGV) action->handler = (uintptr_t)SIG_DFL;
  leave_carrier();
  /* The real thread may still have the signal stack of a thread that it carried. */
  RAW(sigaltstack, &current_task()->signal_stack, NULL);
  current_task()->may_have_real_signal = true;
  require(RAW(rt_tgsigqueueinfo, current_process()->real_id, current_task()->real_id, signal, &info),
          "raising a signal");
}

void raise_signals(void) {
  for (;;) {
    int signal = next_signal();
    if (current_process()->is_stopped) suspend(NEVER);
    else if (signal != 0) raise_signal(signal);
    else return;
  }
}

uint64_t begin_wait(const uint64_t *mask) {
  uint64_t before = current_task()->blocked;
  if (mask != NULL) current_task()->blocked = *mask & ~NEVER_BLOCKED;
  return before;
}

void run_handlers(void) {
  uint64_t mask = current_task()->blocked, all;
  bool was_pinned = pin();
  raise_signals();
  RAW(rt_sigprocmask, SIG_SETMASK, &mask, &all, sizeof all);
  RAW(rt_sigprocmask, SIG_SETMASK, &all, NULL, sizeof all);
  unpin(was_pinned);
  current_task()->blocked = mask;
}

long end_wait(uint64_t mask, long result) {
  /* The handlers must run under the temporary mask, so they cannot wait for the end of the call. */
  if (result == -ERESTARTSYS && current_task()->blocked != mask) run_handlers();
  current_task()->blocked = mask;
  return result == -ERESTARTSYS ? -EINTR : result;
}

/* Whether a program wants even ordinary signals on a signal stack. The C library asks that for its own, from 32 on. */
static bool needs_signal_stack(int signal, const struct action *action) {
  bool is_fault = signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE || signal == SIGTRAP ||
                  signal == SIGABRT;
  return !is_fault && signal < 32 && action->handler > (uintptr_t)SIG_IGN && (action->flags & SA_ONSTACK) != 0;
}

long sys_sigaction(int signal, const struct action *action, struct action *before) {
  if (!is_signal(signal)) return -EINVAL;
  struct action *stored = &current_process()->actions[signal - 1], previous = *stored;
  if (action != NULL) {
    struct action real = *action;
    real.mask &= ~NEVER_BLOCKED;
    /* On arm64 the handler would otherwise return through the kernel's own vDSO, whose address is random. */
    if ((real.flags & SA_RESTORER) == 0) real.restorer = (uintptr_t)return_from_signal;
    real.flags |= SA_RESTORER;
    long result = signal == SIGSYS || signal == SIGSEGV ? 0 : RAW(rt_sigaction, signal, &real, NULL, sizeof real.mask);
    if (result < 0) return result;
    if (needs_signal_stack(signal, action)) trap_on_signal_stack();
    *stored = *action;
    stored->mask &= ~(SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP));
    if (disposition_of(current_process(), signal) == SIGNAL_IGNORED)
      discard_signals(current_process(), SIGNAL_BIT(signal));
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
  if (timeout != NULL && !is_valid_time(timeout)) return -EINVAL;
  int64_t deadline = deadline_after(timeout);
  long error = 0;
  task->awaited = *set & ~(SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP));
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

static struct signalfd_siginfo record_of(siginfo_t info) {
  struct signalfd_siginfo record = {.ssi_signo = (uint32_t)info.si_signo, .ssi_code = info.si_code};
  *(info.si_code == SI_TIMER ? &record.ssi_tid : &record.ssi_pid) = (uint32_t)info.si_pid;
  *(info.si_code == SI_TIMER ? &record.ssi_overrun : &record.ssi_uid) = info.si_uid;
  if (info.si_code > 0) record.ssi_status = info.si_status;
  else {
    record.ssi_int = info.si_int;
    record.ssi_ptr = (uint64_t)info.si_ptr;
  }
  return record;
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
  size_t done = 0;
  do {
    struct signalfd_siginfo taken = record_of(take_signal(signal));
    memcpy((char *)buffer + done, &taken, sizeof taken);
    done += sizeof taken;
  } while (size - done >= sizeof(struct signalfd_siginfo) &&
           (signal = first_of(all_pending() & process->signal_fd_mask)));
  update_signal_fd();
  return (long)done;
}

struct origin own_origin(int code) {
  return (struct origin){.code = code, .sender = current_process()->id, .user = own_credentials()->user.real};
}

static bool may_signal(const struct process *target, int signal) {
  const struct ids *own = &own_credentials()->user, *other = &target->credentials.user;
  if (own->real == other->real || own->real == other->saved) return true;
  if (own->effective == other->real || own->effective == other->saved) return true;
  return is_capable(CAP_KILL) || (signal == SIGCONT && target->session == current_process()->session);
}

/* Ids are simulated, so no process of the real machine can be named. */
long sys_kill(int id, int signal) {
  if (signal != 0 && !is_signal(signal)) return -EINVAL;
  const struct process *self = current_process();
  /* No process in a container can kill or stop its process 1. */
  bool is_uncatchable = signal == SIGKILL || signal == SIGSTOP;
  if (id == 1 && shared->settings.init != INIT_ABSENT) {
    if (is_uncatchable) return 0;
    id = first_process_id();
  }
  const struct task *thread = id > 0 ? find_task(id) : NULL;
  if (thread != NULL) id = process_of(thread)->id;
  if (id == INT32_MIN) return -ESRCH;
  long result = -ESRCH;
  EACH_PROCESS(process) {
    bool is_named = id > 0     ? process->id == id
                    : id == -1 ? process != self && process->id != 1
                               : process->group == (id ? -id : self->group);
    if (process->state == PROCESS_FREE || !is_named) continue;
    bool is_allowed = may_signal(process, signal);
    if (is_allowed && signal != 0) signal_process(process, signal, own_origin(SI_USER));
    if (result != 0) result = is_allowed || id == -1 ? 0 : -EPERM;
  }
  return result;
}

long sys_tkill(int id, int signal) {
  struct task *task = find_task(id);
  if (id <= 0 || (signal != 0 && !is_signal(signal))) return -EINVAL;
  if (task == NULL) return -ESRCH;
  if (!may_signal(process_of(task), signal)) return -EPERM;
  if (signal != 0) signal_task(task, signal, own_origin(SI_TKILL));
  return 0;
}

long sys_tgkill(int process, int id, int signal) {
  const struct task *task = find_task(id);
  if (process <= 0) return -EINVAL;
  return task != NULL && process_of(task)->id != process ? -ESRCH : sys_tkill(id, signal);
}

long sys_sigqueueinfo(int id, int thread, int signal, const siginfo_t *info) {
  struct process *process = find_process(id);
  struct task *task = find_task(thread);
  if (info == NULL) return -EFAULT;
  /* A program must not pose as the kernel, or as `kill`, to another. */
  if ((info->si_code >= 0 || info->si_code == SI_TKILL) && (thread ?: id) != current_task()->id) return -EPERM;
  if (process == NULL || (thread != 0 && (task == NULL || process_of(task) != process))) return -ESRCH;
  if (!may_signal(process, signal)) return -EPERM;
  if (!is_signal(signal)) return signal == 0 ? 0 : -EINVAL;
  if (shared->queued_count == MAX_QUEUED_SIGNALS) return -EAGAIN;
  struct origin origin = {.code = info->si_code, .sender = info->si_pid, .value = (uint64_t)info->si_ptr};
  origin.user = info->si_uid;
  if (task != NULL) signal_task(task, signal, origin);
  else signal_process(process, signal, origin);
  return 0;
}
