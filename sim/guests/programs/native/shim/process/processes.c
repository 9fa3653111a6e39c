/* The start and the end of threads and processes. */
#include "resources.h"
#include "../shim.h"
#include <linux/futex.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>

/* The shim does these itself, with simulated ids and without waiting for real. */
#define EMULATED (CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | CLONE_VFORK | CLONE_PIDFD | CSIGNAL)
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
  child->parent = parent->id;
  child->parent_task = current_task()->id;
  child->group = parent->group;
  child->session = parent->session;
  child->attributes = parent->attributes;
  child->credentials = parent->credentials;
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

static void begin_with_signal_stack(struct task *task) {
  trap_on_signal_stack();
  begin(task);
}

long sys_clone(const struct call *call, long flags, char *stack, int *parent_id, int *child_id, long tls) {
  if (flags & ~ALLOWED) return -EPERM;
  if (flags & CLONE_PIDFD && flags & (CLONE_THREAD | CLONE_PARENT_SETTID | CLONE_DETACHED)) return -EINVAL;
  if (flags & CLONE_THREAD && (stack == NULL || (~flags & (CLONE_VM | CLONE_SIGHAND)) != 0)) return -EINVAL;
  if (has_too_many_tasks()) return -EAGAIN;
  /* On the parent's stack, the child of `vfork` would overwrite this handler's frame. */
  if (stack == NULL) flags &= ~(long)CLONE_VM;
  bool is_thread = flags & CLONE_THREAD;
  long sharing = flags & (CLONE_VM | CLONE_FS | CLONE_FILES);
  shared->has_unusual_clone |= is_thread ? sharing != (CLONE_VM | CLONE_FS | CLONE_FILES)
                                         : sharing != 0 && (sharing != CLONE_VM || (flags & CLONE_VFORK) == 0);
  struct process *process = is_thread ? current_process() : copy_process();
  int id = is_thread ? ++shared->last_id : process->id;
  struct task *task = new_task(process, id);
  if (task == NULL) refuse(REFUSED_LIMIT, MAX_TASKS, "threads");
  task->blocked = current_task()->blocked;
  task->attributes = current_task()->attributes;
  task->attributes.resets_on_fork = false;
  if (flags & CLONE_CHILD_CLEARTID) task->id_to_clear = child_id;
  if (flags & CLONE_PARENT_SETTID) *parent_id = id;
  if (flags & CLONE_CHILD_SETTID && flags & CLONE_VM) *child_id = id;

  /* The supervisor is the real parent, so it sees every exit, and no real SIGCHLD arrives out of turn. */
  long real_flags = (flags & ~(long)EMULATED) | (is_thread ? 0 : CLONE_PARENT);
  stack_t signal_stack = signal_stack_for(flags);
  void (*start)(struct task *) = signal_stack.ss_size == 0 ? begin : begin_with_signal_stack;
  long real_id =
      stack == NULL ? RAW(clone, real_flags) : clone_onto(call, real_flags, stack, signal_stack, tls, start, task);
  if (require(real_id, "clone") == 0) {
    begin(task);
    if (flags & CLONE_CHILD_SETTID) *child_id = id;
    return 0;
  }
  task->real_id = (int)real_id;
  if (!is_thread) process->real_id = (int)real_id;
  plan_delay();
  if (flags & CLONE_VFORK) process->vfork_parent = current_task()->id;
  if (flags & CLONE_PIDFD) *parent_id = (int)sys_pidfd_open(id, 0);
  if (flags & CLONE_PIDFD && *parent_id < 0) refuse(REFUSED_LIMIT, descriptor_limit(), "descriptors");
  if (flags & CLONE_VFORK) await_execution(id);
  if (signal_stack.ss_size != 0) RAW(munmap, signal_stack.ss_sp, signal_stack.ss_size);
  return id;
}

/*
 * A detached thread of musl unmaps its own stack and then exits, but the signal for that call needs the stack. So it
 * stays mapped until the next thread does the same.
 */
long sys_munmap(uintptr_t address, size_t size) {
  static struct {
    uintptr_t address;
    size_t size;
    int owner;
  } stack;
  if ((uintptr_t)__builtin_frame_address(0) - address >= size) return RAW(munmap, address, size);
  while (find_task(stack.owner) != NULL) count_poll();
  if (stack.size != 0) RAW(munmap, stack.address, stack.size);
  stack.address = address;
  stack.size = size;
  stack.owner = current_task()->id;
  return 0;
}

long sys_exit_group(int status) {
  release_all_robust_mutexes();
  return RAW(exit_group, status);
}

long sys_exit(int status) {
  struct task *self = current_task(), *sibling = NULL;
  EACH_TASK(task)
    if (belongs_to(task, current_process()) && task != self) sibling = task;
  if (sibling == NULL) sys_exit_group(status);
  release_robust_mutexes(self);
  if (self->id_to_clear != NULL) {
    *self->id_to_clear = 0;
    wake_futex((uintptr_t)self->id_to_clear, true, 1, FUTEX_BITSET_MATCH_ANY);
  }
  end_task(self, sibling);
  /* If no thread is runnable, a sibling wakes spuriously and reports that. */
  struct task *next = pick_task(self);
  if (next == NULL) next = sibling;
  next->is_runnable = true;
  exit_to(next);
}

long sys_set_tid_address(int *address) {
  current_task()->id_to_clear = address;
  return current_task()->id;
}
