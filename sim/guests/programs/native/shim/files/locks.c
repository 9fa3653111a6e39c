/* Waits for locks on files. The kernel holds the locks, and is only asked in ways that do not wait. */
#include "../inspect/marks.h"
#include <sys/file.h>

/* The end of a process releases its locks without a call that we see. */
#define LOCK_RETRY MILLISECOND

static bool has_used_record_locks;

bool may_hold_record_locks(void) { return has_used_record_locks; }

void wake_lock_waiters(void) {
  if (!shared->disk.has_lock_waiters) return;
  shared->disk.has_lock_waiters = false;
  EACH_TASK(task) {
    struct file_wait *wait = &shared->disk.waits[task - shared->tasks];
    if (task->id == 0 || wait->real_id != task->real_id || !wait->wants_lock) continue;
    /* The holder may have let go, and must not be blamed for a deadlock. */
    wait->lock_holder = 0;
    task->is_runnable = true;
  }
}

static long await_lock(int holder) {
  struct file_wait *wait = own_wait();
  wait->wants_lock = shared->disk.has_lock_waiters = true;
  wait->lock_holder = holder;
  long error = park(shared->steady + LOCK_RETRY);
  wait->wants_lock = false;
  wait->lock_holder = 0;
  return error;
}

/* No real file may be locked. Returns 1 for a device, which has no private copy, so that its locks never conflict. */
static long make_lockable(int fd) {
  long error = fd < 0 ? -EBADF : make_private(fd);
  return error == -EPERM ? 1 : error;
}

long sys_flock(int fd, int operation) {
  long result = make_lockable(fd);
  if (result != 0) return MIN(result, 0);
  result = RAW(flock, fd, operation | LOCK_NB);
  if (result == -EAGAIN && (operation & LOCK_NB) == 0) mark_file(MARK_LOCK, fd, NULL, 0);
  while (result == -EAGAIN && (operation & LOCK_NB) == 0 && (result = await_lock(0)) == 0)
    result = RAW(flock, fd, operation | LOCK_NB);
  if (result == 0) wake_lock_waiters();
  return result;
}

static long get_lock(int fd, int command, struct flock *lock) {
  long result = RAW(fcntl, fd, command, lock);
  if (result < 0 || lock->l_type == F_UNLCK || lock->l_pid <= 0) return result;
  int real_id = lock->l_pid;
  lock->l_pid = 1;
  EACH_PROCESS(process)
    if (process->state == PROCESS_ALIVE && process->real_id == real_id) lock->l_pid = process->id;
  return result;
}

/* The process for whose record lock a thread of this one waits, or 0. */
static int holder_awaited_by(int id) {
  EACH_TASK(task) {
    const struct file_wait *wait = &shared->disk.waits[task - shared->tasks];
    if (task->id != 0 && wait->real_id == task->real_id && wait->lock_holder != 0 && process_of(task)->id == id)
      return wait->lock_holder;
  }
  return 0;
}

/* Linux gives up after as many steps. */
static bool would_deadlock(int holder) {
  for (int steps = 0; steps < 12 && holder != 0; steps++)
    if ((holder = holder_awaited_by(holder)) == current_process()->id) return true;
  return false;
}

/* Locks of open file descriptions have no owner, so Linux finds no deadlocks among them. */
static long set_lock(int fd, int command, const struct flock *lock, bool waits) {
  has_used_record_locks |= command == F_SETLK;
  long result;
  for (int tries = 0; (result = RAW(fcntl, fd, command, lock)) == -EAGAIN && waits; tries++) {
    if (tries == 0) mark_file(MARK_LOCK, fd, NULL, 0);
    struct flock conflict = *lock;
    int holder = command == F_SETLK && get_lock(fd, F_GETLK, &conflict) == 0 ? MAX(conflict.l_pid, 0) : 0;
    if (would_deadlock(holder)) return -EDEADLK;
    if ((result = await_lock(holder)) < 0) return result;
  }
  if (result == 0) wake_lock_waiters();
  return result;
}

long lock_records(int fd, int command, struct flock *lock) {
  long result = make_lockable(fd);
  if (result > 0 && (command == F_GETLK || command == F_OFD_GETLK)) lock->l_type = F_UNLCK;
  if (result != 0) return MIN(result, 0);
  if (command == F_GETLK || command == F_OFD_GETLK) return get_lock(fd, command, lock);
  bool is_own = command == F_SETLK || command == F_SETLKW;
  return set_lock(fd, is_own ? F_SETLK : F_OFD_SETLK, lock, command == F_SETLKW || command == F_OFD_SETLKW);
}
