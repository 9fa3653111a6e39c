/* Carries out a system call as its row in `calls.def` says. None reaches the kernel unnoticed. */
#include "process/resources.h"
#include "shim.h"
#include <sched.h>
#include <sys/ipc.h>
#include <sys/mman.h>

#define LONG(n) (call->arguments[n])
#define INT(n) ((int)call->arguments[n])
#define UNSIGNED(n) ((unsigned)call->arguments[n])
#define SIZE(n) ((size_t)call->arguments[n])
#define POINTER(n) ((void *)call->arguments[n])
#define ONE_PART (&(struct iovec){POINTER(1), SIZE(2)})

static inline long clear(void *target, size_t size) {
  if (target != NULL) memset(target, 0, size);
  return 0;
}

static inline int64_t after_milliseconds(int ms) { return ms < 0 ? NEVER : shared->steady + ms * MILLISECOND; }

static inline long select_with(const struct call *call, int64_t deadline, const uint64_t *mask) {
  return sys_select(INT(0), (uint64_t *[]){POINTER(1), POINTER(2), POINTER(3)}, deadline, mask);
}

/* `ppoll` and `pselect6` report the time that was left. */
static inline long with_time_left(struct timespec *timeout, int64_t deadline, long result) {
  if (timeout != NULL && deadline != NEVER) *timeout = timespec_of(MAX(0, deadline - shared->steady));
  return result;
}

static inline long poll_with_timespec(const struct call *call) {
  int64_t deadline = deadline_after(POINTER(2));
  return with_time_left(POINTER(2), deadline, sys_poll(POINTER(0), UNSIGNED(1), deadline, POINTER(3)));
}

static inline long select_with_timespec(const struct call *call) {
  int64_t deadline = deadline_after(POINTER(4));
  return with_time_left(POINTER(4), deadline, select_with(call, deadline, LONG(5) ? *(uint64_t **)POINTER(5) : NULL));
}

#ifdef __x86_64__
static inline long select_with_timeval(const struct call *call) {
  struct timeval *timeout = POINTER(4);
  int64_t deadline = timeout == NULL ? NEVER : deadline_after(&(struct timespec){timeout->tv_sec, 0});
  if (deadline == NEVER) return select_with(call, NEVER, NULL);
  deadline += timeout->tv_usec * MICROSECOND;
  struct timespec left;
  long result = with_time_left(&left, deadline, select_with(call, deadline, NULL));
  *timeout = (struct timeval){left.tv_sec, left.tv_nsec / MICROSECOND};
  return result;
}
#endif

/* `../../missing-calls.ts` may name one of these as the reason why a program failed. */
static long fail(long number, int error) {
  shared->missing_calls |= (number == SYS_io_setup) | (number == SYS_io_uring_setup) << 1;
  return -error;
}

/* clang-format off */
long dispatch(struct call *call) {
  switch (call->number) {
#define SUPPORTED(name, shown, result) case SYS_##name: return (result);
#define PARTLY(name, shown, result, note) case SYS_##name: return (result);
#define FAILS(name, error, note) case SYS_##name: return fail(SYS_##name, error);
#define STOPS(name, note) case SYS_##name: break;
/* These never get here. Their cases make a second row for the same call a compile error. */
#define KERNEL(name) case SYS_##name: break;
#define OLDER(name, ...) case SYS_##name: break;
#include "rows.h"
  default:
    if (call->number >= FIRST_COMMON_CALL) return -ENOSYS;
  }
  refuse(REFUSED_CALL, call->number, name_of_call(call->number));
}

#ifdef __x86_64__
void modernize(struct call *call) {
  switch (call->number) {
#define OLDER(name, newer, ...) \
  case SYS_##name: *call = (struct call){SYS_##newer, {__VA_ARGS__}, call->context}; break;
#include "rows.h"
  }
}
#endif
/* clang-format on */
