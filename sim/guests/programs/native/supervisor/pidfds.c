/* The far ends of the pipes that stand for pidfds. */
#include "supervisor.h"
#include <poll.h>

/* By slot. 0 is standard input, so it can mean none. */
static int writers[MAX_PIDFDS];

void adopt_pidfd(uint32_t slot, int fd) {
  ASSERT(slot < MAX_PIDFDS && writers[slot] == 0);
  writers[slot] = fd;
}

static void release(long slot) {
  if (writers[slot] != 0) check(close(writers[slot]), "close");
  writers[slot] = shared->pidfds[slot].process = 0;
}

void signal_pidfds(int process) {
  EACH_PIDFD(pidfd) {
    if (pidfd->process != process) continue;
    if (write(writers[pidfd - shared->pidfds], "", 1) < 0 && errno != EPIPE) fail("writing to a pidfd");
  }
}

void collect_pidfds(void) {
  static struct pollfd ends[MAX_PIDFDS];
  if (shared->pidfd_count == 0) return;
  for (int slot = 0; slot < shared->pidfd_count; slot++) ends[slot] = (struct pollfd){writers[slot] ?: -1, 0, 0};
  check(poll(ends, (nfds_t)shared->pidfd_count, 0), "poll");
  for (int slot = 0; slot < shared->pidfd_count; slot++)
    if (ends[slot].revents != 0) release(slot);
  while (shared->pidfd_count > 0 && shared->pidfds[shared->pidfd_count - 1].process == 0) shared->pidfd_count--;
}

void close_pidfds(void) {
  while (shared->pidfd_count > 0) release(--shared->pidfd_count);
}

void keep_pidfds(void) {
  for (int slot = 0; slot < shared->pidfd_count; slot++) keep_descriptor(&writers[slot], 0);
}
