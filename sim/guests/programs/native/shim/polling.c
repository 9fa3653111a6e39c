/* Waits for descriptors. The kernel is asked without a timeout, and the waiting is done in virtual time. */
#include "shim.h"
#include <sys/epoll.h>

/* Processes start at this many different numbers, so that their first try is usually free. */
#define WATCH_SPREAD 64

/* A thread's watched descriptors form a list. 0 ends it. */
static short next_watch[DESCRIPTOR_LIMIT];

/*
 * Adds a copy of the descriptor, because several threads may wait for the same one, and another may close it. An entry
 * of READY_FD is named by its file and the copy's number, so processes that share a file need different numbers.
 */
static int watch(int list, int fd, short events) {
  uint64_t owner = (uint64_t)current_task()->id << 32 | (uint32_t)shared->current;
  struct epoll_event event = {(uint16_t)events | EPOLLONESHOT, {.u64 = owner}};
  for (long lowest = FIRST_WATCH_FD + current_process()->id % WATCH_SPREAD;;) {
    long copy = RAW(fcntl, fd, F_DUPFD_CLOEXEC, lowest);
    if (copy == -EBADF) return list;
    if (copy < 0 || copy >= DESCRIPTOR_LIMIT)
      refuse(REFUSED_LIMIT, DESCRIPTOR_LIMIT - FIRST_WATCH_FD - WATCH_SPREAD, "awaited descriptors");
    long result = RAW(epoll_ctl, READY_FD, EPOLL_CTL_ADD, copy, &event);
    if (result == -EEXIST) {
      RAW(close, copy);
      lowest = copy + 1;
      continue;
    }
    /* The state of a regular file never changes. */
    if (result != -EPERM) require(result, "watching a descriptor");
    next_watch[copy] = (short)list;
    return (int)copy;
  }
}

static long park_watching(int list, int64_t deadline) {
  long error = park(deadline);
  for (; list != 0; list = next_watch[list]) {
    RAW(epoll_ctl, READY_FD, EPOLL_CTL_DEL, list, NULL);
    RAW(close, list);
  }
  return error;
}

bool is_readable(int fd) {
  struct pollfd wanted = {.fd = fd, .events = POLLIN};
  return RAW(ppoll, &wanted, 1, &(struct timespec){0}) != 0;
}

long await_descriptor(int fd, short events, int64_t deadline) {
  return park_watching(deadline <= shared->steady ? 0 : watch(0, fd, events), deadline);
}

static long finish(uint64_t mask, long result, int64_t start, int64_t deadline) {
  result = end_wait(mask, result == -ETIMEDOUT ? 0 : result);
  if (result == 0 && deadline <= start) count_poll();
  return result;
}

long sys_poll(struct pollfd *fds, unsigned count, int64_t deadline, const uint64_t *mask) {
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  while ((result = RAW(ppoll, fds, count, &(struct timespec){0})) == 0) {
    int list = 0;
    for (unsigned at = 0; at < count && deadline > shared->steady; at++) list = watch(list, fds[at].fd, fds[at].events);
    if ((result = park_watching(list, deadline)) < 0) break;
  }
  return finish(before, result, start, deadline);
}

long sys_epoll_wait(int fd, void *events, int count, int64_t deadline, const uint64_t *mask) {
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  while ((result = RAW(epoll_pwait, fd, events, count, 0)) == 0 &&
         (result = await_descriptor(fd, POLLIN, deadline)) == 0)
    continue;
  return finish(before, result, start, deadline);
}

/* Changes the sets only if it finds something, or if `is_last`. */
static long select_now(int count, uint64_t *sets[3], bool is_last) {
  static uint64_t copies[3][MAX_DESCRIPTORS / 64];
  size_t bytes = (size_t)(count + 63) / 64 * 8;
  uint64_t *given[3];
  for (int at = 0; at < 3; at++) given[at] = sets[at] == NULL ? NULL : memcpy(copies[at], sets[at], bytes);
  long result = RAW(pselect6, count, given[0], given[1], given[2], &(struct timespec){0});
  for (int at = 0; at < 3 && (result > 0 || (result == 0 && is_last)); at++)
    if (sets[at] != NULL) memcpy(sets[at], copies[at], bytes);
  return result;
}

long sys_select(int count, uint64_t *sets[3], int64_t deadline, const uint64_t *mask) {
  static const short kinds[3] = {POLLIN, POLLOUT, POLLPRI};
  if (count < 0) return -EINVAL;
  count = MIN(count, MAX_DESCRIPTORS);
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  while ((result = select_now(count, sets, deadline <= shared->steady)) == 0) {
    int list = 0;
    for (int fd = 0; fd < count && deadline > shared->steady; fd++) {
      short events = 0;
      for (int at = 0; at < 3; at++)
        if (sets[at] != NULL && sets[at][fd / 64] >> fd % 64 & 1) events |= kinds[at];
      if (events != 0) list = watch(list, fd, events);
    }
    if ((result = park_watching(list, deadline)) < 0) break;
  }
  return finish(before, result, start, deadline);
}
