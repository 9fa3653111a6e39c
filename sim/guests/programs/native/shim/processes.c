/* The start and the end of threads and processes. */
#include "shim.h"
#include <linux/futex.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>

/* The shim does these itself, with simulated ids and without waiting for real. */
#define EMULATED (CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_VFORK | CSIGNAL)
#define ALLOWED \
  (EMULATED | CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS | \
   CLONE_DETACHED)

void die_with_supervisor(void) {
  if (RAW(prctl, PR_SET_PDEATHSIG, SIGKILL) < 0 || RAW(getppid) != shared->supervisor_id) RAW(exit_group, 70);
}

static void begin(struct task *task) {
  die_with_supervisor();
  await_turn(task);
  /* Copies of the descriptors for which the parent's other threads wait would keep pipes and sockets open. */
  if (task->id == process_of(task)->id && RAW(close_range, FIRST_WATCH_FD, ~0U, 0) < 0)
    for (int fd = FIRST_WATCH_FD; fd < DESCRIPTOR_LIMIT; fd++) RAW(close, fd);
}

static struct process *copy_process(void) {
  const struct process *parent = current_process();
  struct process *child = new_process();
  if (child == NULL) refuse(REFUSED_LIMIT, MAX_PROCESSES, "processes");
  child->parent = parent->id, child->group = parent->group, child->session = parent->session;
  memcpy(child->actions, parent->actions, sizeof child->actions);
  append(child->executable, sizeof child->executable, parent->executable);
  append(child->name, sizeof child->name, parent->name);
  return child;
}

static void await_execution(int id) {
  for (const struct process *child; (child = find_process(id)) != NULL && child->vfork_parent != 0;) suspend(NEVER);
}

/* musl's `posix_spawn` gives its child a stack of 5 KB, in which a signal frame and the shim do not fit. */
static stack_t signal_stack_for(long flags) {
  enum { BYTES = 65536 };
  if ((flags & CLONE_VM) == 0 || (flags & CLONE_VFORK) == 0) return (stack_t){.ss_flags = SS_DISABLE};
  long address = require(RAW(mmap, 0, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), "mmap");
  return (stack_t){.ss_sp = (void *)address, .ss_size = BYTES};
}

long sys_clone(const struct call *call, long flags, char *stack, int *parent_id, int *child_id, long tls) {
  /* Go probes for CLONE_PIDFD. */
  if (flags & ~ALLOWED) return flags & CLONE_PIDFD ? -EINVAL : -EPERM;
  /* On the parent's stack, the child of `vfork` would overwrite this handler's frame. */
  if (stack == NULL) flags &= ~(long)CLONE_VM;
  bool is_thread = flags & CLONE_THREAD;
  struct process *process = is_thread ? current_process() : copy_process();
  int id = is_thread ? ++shared->last_id : process->id;
  struct task *task = new_task(process, id);
  if (task == NULL) refuse(REFUSED_LIMIT, MAX_TASKS, "threads");
  task->blocked = current_task()->blocked;
  if (flags & CLONE_CHILD_CLEARTID) task->id_to_clear = child_id;
  if (flags & CLONE_PARENT_SETTID) *parent_id = id;
  if (flags & CLONE_CHILD_SETTID && flags & CLONE_VM) *child_id = id;

  /* The supervisor is the real parent, so it sees every exit, and no real SIGCHLD arrives out of turn. */
  long real_flags = (flags & ~(long)EMULATED) | (is_thread ? 0 : CLONE_PARENT);
  stack_t signal_stack = signal_stack_for(flags);
  long real_id =
      stack == NULL ? RAW(clone, real_flags) : clone_onto(call, real_flags, stack, signal_stack, tls, begin, task);
  if (require(real_id, "clone") == 0) {
    begin(task);
    if (flags & CLONE_CHILD_SETTID) *child_id = id;
    return 0;
  }
  task->real_id = (int)real_id;
  if (!is_thread) process->real_id = (int)real_id;
  plan_delay();
  if (flags & CLONE_VFORK) process->vfork_parent = current_task()->id, await_execution(id);
  if (signal_stack.ss_size != 0) RAW(munmap, signal_stack.ss_sp, signal_stack.ss_size);
  return id;
}

long sys_exit(int status) {
  struct task *self = current_task(), *sibling = NULL;
  EACH_TASK(task)
    if (belongs_to(task, current_process()) && task != self) sibling = task;
  if (sibling == NULL) RAW(exit_group, status);
  if (self->id_to_clear != NULL) {
    *self->id_to_clear = 0;
    wake_futex((uintptr_t)self->id_to_clear, true, 1, FUTEX_BITSET_MATCH_ANY);
  }
  /* If no thread is runnable, a sibling wakes spuriously and reports that. */
  struct task *next = pick_task(self);
  if (next == NULL) next = sibling;
  next->is_runnable = true;
  self->id = 0;
  exit_to(next);
}

/* `id` is as for `waitpid`. Returns the child's slot + 1, or 0 if none has ended and the caller does not wait. */
static long await_child(int id, int options) {
  const struct process *self = current_process();
  for (;;) {
    bool has_child = false;
    EACH_PROCESS(child) {
      bool is_named = id > 0 ? child->id == id : id == -1 || child->group == (id ? -id : self->group);
      if (child->state == PROCESS_FREE || child->parent != self->id || !is_named) continue;
      if (child->state == PROCESS_ZOMBIE) return child - shared->processes + 1;
      has_child = true;
    }
    if (!has_child) return -ECHILD;
    if (options & WNOHANG) return count_poll(), 0;
    current_task()->wait = WAIT_CHILD;
    long error = park(NEVER);
    current_task()->wait = WAIT_OTHER;
    if (error < 0) return error;
  }
}

long sys_wait4(int id, int *status, int options, void *usage) {
  long found = await_child(id, options);
  if (found <= 0) return found;
  struct process *child = &shared->processes[found - 1];
  if (status != NULL) *status = child->status;
  if (usage != NULL) memset(usage, 0, sizeof(struct rusage));
  child->state = PROCESS_FREE;
  return child->id;
}

long sys_waitid(int type, int id, siginfo_t *info, int options) {
  if (type != P_ALL && type != P_PID && type != P_PGID) return -EINVAL;
  long found = await_child(type == P_ALL ? -1 : type == P_PID ? id : -id, options);
  if (found >= 0 && info != NULL) memset(info, 0, sizeof *info);
  if (found <= 0) return found;
  struct process *child = &shared->processes[found - 1];
  if (info != NULL) {
    info->si_signo = SIGCHLD, info->si_pid = child->id, info->si_uid = USER_ID;
    info->si_code = WIFSIGNALED(child->status) ? CLD_KILLED : CLD_EXITED;
    info->si_status = WIFSIGNALED(child->status) ? WTERMSIG(child->status) : WEXITSTATUS(child->status);
  }
  if ((options & WNOWAIT) == 0) child->state = PROCESS_FREE;
  return 0;
}

/* Really all processes stay in one group, which the supervisor kills at once. */
long sys_setpgid(int id, int group) {
  struct process *process = id == 0 ? current_process() : find_process(id);
  if (process == NULL) return -ESRCH;
  process->group = group == 0 ? process->id : group;
  return 0;
}

long sys_setsid(void) {
  struct process *process = current_process();
  return process->session = process->group = process->id;
}

long sys_getpgid(int id) {
  const struct process *process = id == 0 ? current_process() : find_process(id);
  return process == NULL ? -ESRCH : process->group;
}

long sys_getsid(int id) {
  const struct process *process = id == 0 ? current_process() : find_process(id);
  return process == NULL ? -ESRCH : process->session;
}

long sys_set_tid_address(int *address) {
  current_task()->id_to_clear = address;
  return current_task()->id;
}
