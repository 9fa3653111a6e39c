/* Who waits for a socket, and who is woken when it changes. These are Linux's wait queues. */
#include "common.h"

static struct watch *watch_at(int index) { return &shared->network.watches[index]; }
static int index_of(const struct watch *watch) { return (int)(watch - shared->network.watches); }

/* A thread does not remove its watches, because it may be killed while it waits. */
static bool has_ended(const struct watch *watch) {
  const struct task_wait *wait = &shared->network.waits[watch->task];
  return watch->epoll == 0 && (wait->number != watch->wait || shared->tasks[watch->task].id != wait->task_id);
}

static void leave_ready_list(const struct watch *interest) {
  struct epoll *epoll = &shared->network.epolls[interest->epoll];
  int *link = &epoll->first_ready, previous = 0;
  while (*link != index_of(interest)) {
    previous = *link;
    link = &watch_at(previous)->next_ready;
  }
  *link = interest->next_ready;
  if (*link == 0) epoll->last_ready = previous;
}

static void unlink_watch(int *link) {
  struct watch *watch = watch_at(*link);
  if (watch->is_queued) leave_ready_list(watch);
  if (watch->epoll != 0) shared->network.epolls[watch->epoll].interests--;
  *link = watch->next;
  *watch = (struct watch){.next = shared->network.free_watch};
  shared->network.free_watch = index_of(watch);
}

/* Removes the waits that have ended, and returns the end of the list. */
static int *prune(int source) {
  int *link = &shared->network.watch_lists[source];
  while (*link != 0) {
    if (has_ended(watch_at(*link))) unlink_watch(link);
    else link = &watch_at(*link)->next;
  }
  return link;
}

struct watch *add_watch(struct watch watch) {
  struct network *network = &shared->network;
  int *end = prune(watch.source), index = network->free_watch;
  if (index != 0) network->free_watch = watch_at(index)->next;
  else index = ++network->watch_count;
  if (index == MAX_WATCHES) exceed_limit(MAX_WATCHES, "awaited sockets");
  if (watch.epoll != 0) network->epolls[watch.epoll].interests++;
  *end = index;
  *watch_at(index) = watch;
  return watch_at(index);
}

void remove_watch(struct watch *watch) {
  int *link = &shared->network.watch_lists[watch->source];
  while (*link != index_of(watch)) link = &watch_at(*link)->next;
  unlink_watch(link);
}

void remove_watches(int source) {
  int *list = &shared->network.watch_lists[source];
  while (*list != 0) unlink_watch(list);
}

bool is_watched(int source) { return prune(source) != &shared->network.watch_lists[source]; }

bool queue_interest(struct watch *interest) {
  struct epoll *epoll = &shared->network.epolls[interest->epoll];
  if (!interest->is_queued) {
    if (epoll->first_ready == 0) epoll->first_ready = index_of(interest);
    else watch_at(epoll->last_ready)->next_ready = index_of(interest);
    epoll->last_ready = index_of(interest);
    interest->next_ready = 0;
    interest->is_queued = true;
  }
  return wake_watchers(source_of_epoll(interest->epoll), EPOLLIN);
}

static bool wake_task(struct task *task) {
  bool was_waiting = !task->is_runnable && !process_of(task)->is_stopped;
  task->is_runnable = true;
  return was_waiting;
}

/* One event wakes only the first exclusive watcher that sleeps, so workers that block in `accept` take turns. */
bool wake_watchers(int source, uint32_t events) {
  bool has_woken = false, has_woken_exclusive = false;
  for (int index = shared->network.watch_lists[source]; index != 0; index = watch_at(index)->next) {
    struct watch *watch = watch_at(index);
    bool is_exclusive = (watch->events & EPOLLEXCLUSIVE) != 0 && events != 0;
    if ((watch->events & (events == 0 ? EPOLLERR : events)) == 0 || has_ended(watch)) continue;
    if (is_exclusive && has_woken_exclusive) continue;
    bool wakes = watch->epoll != 0 ? queue_interest(watch) : wake_task(&shared->tasks[watch->task]);
    has_woken |= wakes;
    has_woken_exclusive |= wakes && is_exclusive;
  }
  return has_woken;
}

static bool is_kept_open(const struct socket *socket) {
  for (int index = shared->network.watch_lists[slot_of(socket)]; index != 0; index = watch_at(index)->next)
    if (watch_at(index)->keeps_open && !has_ended(watch_at(index))) return true;
  return false;
}

/* In the order of their slots, because the kernel's order is not the same in every run. */
static void close_abandoned_sockets(void) {
  EACH_SOCKET(socket)
    if (socket->is_abandoned && !is_kept_open(socket)) close_socket(socket);
}

static void abandon(struct socket *socket) {
  if (socket->kind == SOCKET_FREE) return;
  socket->is_abandoned = true;
  shared->network.abandoned_count++;
}

/*
 * A task that waits for the kernel's descriptors has them in the epoll instance READY_FD. The kernel decides which are
 * ready, so no way of writing to a descriptor can leave its reader asleep.
 */
void wake_ready_tasks(void) {
  struct epoll_event events[16];
  long count;
  do {
    count = RAW(epoll_pwait, READY_FD, events, COUNT(events), 0, NULL, 8);
    for (long at = 0; at < count; at++) {
      uint32_t id = (uint32_t)(events[at].data.u64 >> 32), slot = (uint32_t)events[at].data.u64;
      if (id == TOKEN_TAG) abandon(&shared->network.sockets[slot]);
      else if ((uint32_t)shared->tasks[slot].id == id) shared->tasks[slot].is_runnable = true;
    }
  } while (count == COUNT(events));
  if (shared->network.abandoned_count > 0) close_abandoned_sockets();
}
