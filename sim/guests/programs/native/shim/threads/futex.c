/* Futexes, on which every mutex, condition variable and semaphore waits. */
#include "../shim.h"
#include <limits.h>
#include <linux/futex.h>

static long wait_futex(const uint32_t *address, bool is_private, uint32_t value, int64_t deadline, uint32_t bits) {
  if (*address != value) return -EAGAIN;
  if (deadline <= shared->steady) count_poll();
  if (*address != value) return 0;
  struct task *task = current_task();
  task->wait = WAIT_FUTEX;
  task->futex = (uintptr_t)address;
  task->futex_bits = bits;
  task->is_futex_private = is_private;
  task->futex_order = ++shared->last_order;
  long error = 0;
  while (task->wait == WAIT_FUTEX && (error = park(deadline)) == 0) continue;
  task->wait = WAIT_OTHER;
  return error == -ERESTARTSYS && deadline != NEVER ? -EINTR : error;
}

/* The thread of this process that has waited longest. */
static struct task *first_waiter(uintptr_t address, uint32_t bits) {
  struct task *first = NULL;
  EACH_TASK(task) {
    if (task->wait != WAIT_FUTEX || task->futex != address || (task->futex_bits & bits) == 0) continue;
    if (belongs_to(task, current_process()) && (first == NULL || task->futex_order < first->futex_order)) first = task;
  }
  return first;
}

static void wake(struct task *task) {
  task->wait = WAIT_OTHER;
  task->is_runnable = true;
}

long wake_futex(uintptr_t address, bool is_private, int count, uint32_t bits) {
  long woken = 0;
  for (struct task *task; woken < count && (task = first_waiter(address, bits)) != NULL; woken++) wake(task);
  if (is_private) return woken;
  /* Another process may have the same page at any address. A spurious wake-up is allowed. */
  EACH_TASK(task) {
    if (task->id == 0 || task->wait != WAIT_FUTEX || task->is_futex_private) continue;
    if (process_of(task) == current_process() || task->futex % PAGE != address % PAGE) continue;
    wake(task);
    woken++;
  }
  return MIN(woken, count);
}

/* Woken threads go first. Otherwise V8's compiler thread gets no turn while JavaScript computes, at a tenth of its
 * speed. */
static long yield_to_woken(long woken) {
  if (woken > 0) yield_turn();
  return woken;
}

/* Threads have no priorities, so only the protocol of such a lock remains: its word holds the owner's id. */
static long lock_inheriting(uint32_t *address, bool is_private, int64_t deadline, bool only_tries) {
  uint32_t self = (uint32_t)current_task()->id;
  for (uint32_t owner; (owner = *address & FUTEX_TID_MASK) != 0;) {
    if (owner == self) return -EDEADLK;
    if (only_tries) return -EAGAIN;
    if (find_task((int)owner) == NULL) return -ESRCH;
    *address |= FUTEX_WAITERS;
    long error = wait_futex(address, is_private, *address, deadline, FUTEX_BITSET_MATCH_ANY);
    /* The C library does not expect EINTR here, so the handlers run within the call. */
    if (error == -EINTR || error == -ERESTARTSYS) run_handlers();
    else if (error < 0) return error;
  }
  *address |= self;
  return 0;
}

static long unlock_inheriting(uint32_t *address, bool is_private) {
  if ((int)(*address & FUTEX_TID_MASK) != current_task()->id) return -EPERM;
  *address = 0;
  yield_to_woken(wake_futex((uintptr_t)address, is_private, INT_MAX, FUTEX_BITSET_MATCH_ANY));
  return 0;
}

long sys_futex(uint32_t *address, int operation, uint32_t value, const void *timeout, uint32_t last) {
  bool is_private = operation & FUTEX_PRIVATE_FLAG;
  int command = operation & FUTEX_CMD_MASK, clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  int count = (int)MIN(MAX(value, 1), INT_MAX);
  bool waits = command == FUTEX_WAIT || command == FUTEX_WAIT_BITSET || command == FUTEX_LOCK_PI;
  if ((uintptr_t)address % sizeof *address != 0 || (waits && timeout != NULL && !is_valid_time(timeout)))
    return -EINVAL;
  if (waits && address == NULL) return -EFAULT;
  switch (command) {
  case FUTEX_WAIT: return wait_futex(address, is_private, value, deadline_after(timeout), FUTEX_BITSET_MATCH_ANY);
  case FUTEX_WAIT_BITSET: return wait_futex(address, is_private, value, deadline_at(clock, timeout), last);
  case FUTEX_WAKE: return yield_to_woken(wake_futex((uintptr_t)address, is_private, count, FUTEX_BITSET_MATCH_ANY));
  case FUTEX_WAKE_BITSET: return yield_to_woken(wake_futex((uintptr_t)address, is_private, count, last));
  case FUTEX_CMP_REQUEUE:
  case FUTEX_REQUEUE:
    if (command == FUTEX_CMP_REQUEUE && *address != last) return -EAGAIN;
    /* Moving waiters to another futex only saves wake-ups. */
    return yield_to_woken(wake_futex((uintptr_t)address, is_private, INT_MAX, FUTEX_BITSET_MATCH_ANY));
  case FUTEX_LOCK_PI: return lock_inheriting(address, is_private, deadline_at(CLOCK_REALTIME, timeout), false);
  case FUTEX_TRYLOCK_PI: return lock_inheriting(address, is_private, NEVER, true);
  case FUTEX_UNLOCK_PI: return unlock_inheriting(address, is_private);
  case FUTEX_WAKE_OP:
  case FUTEX_WAIT_REQUEUE_PI:
  case FUTEX_CMP_REQUEUE_PI: refuse(REFUSED_FEATURE, 0, "FUTEX_WAKE_OP or FUTEX_CMP_REQUEUE_PI");
  default: return -ENOSYS;
  }
}
