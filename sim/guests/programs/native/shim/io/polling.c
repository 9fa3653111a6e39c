/* `poll`, `select` and blocking calls. They look without a timeout, and the waiting is done in virtual time. */
#include "../shim.h"

/* The events that put a descriptor into each of `select`'s sets. */
static const short selected[3] = {POLLIN | POLLRDNORM | POLLRDBAND | POLLHUP | POLLERR,
                                  POLLOUT | POLLWRNORM | POLLWRBAND | POLLERR, POLLPRI};

/* Processes start at this many different numbers, so that their first try is usually free. */
#define WATCH_SPREAD 64

/* A thread's watched descriptors form a list. 0 ends it. */
static short next_watch[DESCRIPTOR_LIMIT];

/*
 * Adds a copy of the descriptor, because several threads may wait for the same one, and another may close it. An entry
 * of READY_FD is named by its file and the copy's number, so processes that share a file need different numbers.
 */
static int watch_in_kernel(int list, int fd, short events) {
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

static void watch_source(int source, uint32_t events, bool keeps_open) {
  struct task_wait *wait = &shared->network.waits[shared->current];
  /* The previous thread in this slot may have been killed while it waited. */
  if (wait->task_id != current_task()->id) wait->number++;
  wait->task_id = current_task()->id;
  add_watch((struct watch){.source = source,
                           .events = events | EPOLLERR | EPOLLHUP,
                           .task = shared->current,
                           .wait = wait->number,
                           .keeps_open = keeps_open});
}

static int watch(int list, int fd, short events) {
  const struct socket *socket = socket_at(fd);
  if (socket != NULL) watch_source(slot_of(socket), (uint16_t)events, false);
  else if (epoll_id_at(fd) != 0) watch_source(source_of_epoll(epoll_with(epoll_id_at(fd))), (uint16_t)events, false);
  return socket != NULL ? list : watch_in_kernel(list, fd, events);
}

static long park_watching(int list, int64_t deadline) {
  long error = park(deadline);
  shared->network.waits[shared->current].number++;
  for (; list != 0; list = next_watch[list]) {
    RAW(epoll_ctl, READY_FD, EPOLL_CTL_DEL, list, NULL);
    RAW(close, list);
  }
  return error;
}

long await_descriptor(int fd, short events, int64_t deadline) {
  return park_watching(deadline <= shared->steady ? 0 : watch(0, fd, events), deadline);
}

long await_events(struct socket *socket, uint32_t events, int64_t deadline) {
  watch_source(slot_of(socket), events, true);
  return park_watching(0, deadline);
}

long finish_polling(uint64_t mask, long result, int64_t start, int64_t deadline) {
  result = end_wait(mask, result == -ETIMEDOUT ? 0 : result);
  if (result == 0 && deadline <= start) count_poll();
  return result;
}

static short simulated_events(int fd) {
  if (fd >= MAX_DESCRIPTORS) return POLLNVAL;
  if (socket_at(fd) != NULL) return (short)events_of(socket_at(fd));
  return epoll_id_at(fd) != 0 && has_ready_socket(epoll_with(epoll_id_at(fd))) ? POLLIN | POLLRDNORM : 0;
}

/* `poll` without a timeout. */
static long poll_now(struct pollfd *fds, unsigned count) {
  static struct pollfd in_kernel[MAX_DESCRIPTORS];
  bool needs_kernel = false;
  for (unsigned at = 0; at < count; at++) {
    bool is_simulated = fds[at].fd >= MAX_DESCRIPTORS || socket_at(fds[at].fd) != NULL;
    in_kernel[at] = (struct pollfd){is_simulated ? -1 : fds[at].fd, fds[at].events, 0};
    needs_kernel |= in_kernel[at].fd >= 0;
  }
  long error = needs_kernel ? RAW(ppoll, in_kernel, count, &(struct timespec){0}) : 0, ready = 0;
  if (error < 0) return error;
  for (unsigned at = 0; at < count; at++) {
    short reported = fds[at].events | POLLERR | POLLHUP | POLLNVAL;
    fds[at].revents = in_kernel[at].revents | (simulated_events(fds[at].fd) & reported);
    ready += fds[at].revents != 0;
  }
  return ready;
}

bool is_readable(int fd) { return poll_now(&(struct pollfd){.fd = fd, .events = POLLIN}, 1) != 0; }

/* `select` may ignore a hang-up, which the kernel would report again at once. */
static long await_any(const struct pollfd *fds, unsigned count, int64_t deadline) {
  int list = 0;
  for (unsigned at = 0; at < count && deadline > shared->steady; at++)
    if (fds[at].revents == 0 || socket_at(fds[at].fd) != NULL) list = watch(list, fds[at].fd, fds[at].events);
  return park_watching(list, deadline);
}

long sys_poll(struct pollfd *fds, unsigned count, int64_t deadline, const uint64_t *mask) {
  if (count > MAX_DESCRIPTORS) return -EINVAL;
  if (count > 0 && fds == NULL) return -EFAULT;
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  while ((result = poll_now(fds, count)) == 0 && (result = await_any(fds, count, deadline)) == 0) continue;
  return finish_polling(before, result, start, deadline);
}

static bool is_in(const uint64_t *set, int fd) { return set != NULL && (set[fd / 64] >> fd % 64 & 1) != 0; }

static unsigned list_sets(int count, uint64_t *sets[3], struct pollfd *fds) {
  unsigned length = 0;
  for (int fd = 0; fd < count; fd++) {
    short events = 0;
    for (int set = 0; set < 3; set++)
      if (is_in(sets[set], fd)) events |= selected[set] & ~(POLLERR | POLLHUP);
    if (events != 0) fds[length++] = (struct pollfd){fd, events, 0};
  }
  return length;
}

/* Counts the results, and removes the other descriptors from the sets if `is_final`. */
static long select_from(const struct pollfd *fds, unsigned length, uint64_t *sets[3], bool is_final) {
  long ready = 0;
  for (const struct pollfd *one = fds; one < fds + length; one++) {
    if (one->revents & POLLNVAL) return -EBADF;
    for (int set = 0; set < 3; set++) {
      if (!is_in(sets[set], one->fd)) continue;
      if (one->revents & selected[set]) ready++;
      else if (is_final) sets[set][one->fd / 64] &= ~(1ULL << one->fd % 64);
    }
  }
  return ready;
}

long sys_select(int count, uint64_t *sets[3], int64_t deadline, const uint64_t *mask) {
  static struct pollfd fds[MAX_DESCRIPTORS];
  if (count < 0) return -EINVAL;
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  do {
    unsigned length = list_sets(MIN(count, MAX_DESCRIPTORS), sets, fds);
    result = poll_now(fds, length);
    if (result > 0) result = select_from(fds, length, sets, false);
    if (result == 0) result = await_any(fds, length, deadline);
    /* Neither result has let another thread run, so the list is still this thread's. */
    if (result > 0 || result == -ETIMEDOUT) select_from(fds, length, sets, true);
  } while (result == 0);
  return finish_polling(before, result, start, deadline);
}
