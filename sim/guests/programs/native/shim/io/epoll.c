/* epoll. An instance's interests in simulated sockets are in shared memory, and its others are in the kernel. */
#include "../shim.h"

#define MODES (EPOLLET | EPOLLONESHOT | EPOLLEXCLUSIVE | EPOLLWAKEUP)
#define ALLOWED_IF_EXCLUSIVE (EPOLLIN | EPOLLOUT | EPOLLERR | EPOLLHUP | EPOLLWAKEUP | EPOLLET | EPOLLEXCLUSIVE)

static struct watch *watch_at(int index) { return &shared->network.watches[index]; }

/* An instance needs a slot only while it has interests or watchers, so the end of its process leaves none behind. */
int epoll_with(uint32_t id) {
  struct network *network = &shared->network;
  for (int slot = 1; slot <= network->epoll_count; slot++)
    if (network->epolls[slot].id == id) return slot;
  int slot = 1;
  while (slot <= network->epoll_count && (network->epolls[slot].interests > 0 || is_watched(source_of_epoll(slot))))
    slot++;
  if (slot == MAX_EPOLLS) exceed_limit(MAX_EPOLLS, "epoll instances");
  network->epoll_count = MAX(network->epoll_count, slot);
  network->epolls[slot] = (struct epoll){.id = id};
  return slot;
}

static uint32_t ready_events(const struct watch *interest) {
  int source = interest->source;
  if (source < MAX_SOCKETS) return events_of(&shared->network.sockets[source]) & interest->events;
  return has_ready_socket(source - MAX_SOCKETS) ? interest->events & (EPOLLIN | EPOLLRDNORM) : 0;
}

bool has_ready_socket(int epoll) {
  for (int index = shared->network.epolls[epoll].first_ready; index != 0; index = watch_at(index)->next_ready)
    if (ready_events(watch_at(index)) != 0) return true;
  return false;
}

void remove_interests(int epoll) {
  for (int index = 1; index <= shared->network.watch_count; index++)
    if (watch_at(index)->epoll == epoll) remove_watch(watch_at(index));
}

static struct watch *find_interest(int epoll, int source, int fd) {
  for (int index = shared->network.watch_lists[source]; index != 0; index = watch_at(index)->next)
    if (watch_at(index)->epoll == epoll && watch_at(index)->fd == fd) return watch_at(index);
  return NULL;
}

static long change_interest(int epoll, int operation, int source, int fd, const struct epoll_event *event) {
  struct watch *interest = find_interest(epoll, source, fd);
  if (operation == EPOLL_CTL_ADD) {
    if (interest != NULL) return -EEXIST;
    interest = add_watch((struct watch){.source = source, .epoll = epoll, .fd = fd});
  }
  if (interest == NULL) return -ENOENT;
  if (operation == EPOLL_CTL_DEL) {
    remove_watch(interest);
    return 0;
  }
  if (interest->events & EPOLLEXCLUSIVE) return -EINVAL;
  interest->events = event->events | EPOLLERR | EPOLLHUP;
  interest->data = event->data.u64;
  if (ready_events(interest) != 0) queue_interest(interest);
  return 0;
}

/* The kernel checks for loops. The outer instance then has an interest in each half of the inner one. */
static void nest(uint32_t outer_id, int operation, int target, const struct epoll_event *event) {
  int outer = epoll_with(outer_id);
  /* This keeps the inner instance from getting the same slot. */
  shared->network.epolls[outer].interests++;
  change_interest(outer, operation, source_of_epoll(epoll_with(epoll_id_at(target))), target, event);
  shared->network.epolls[outer].interests--;
}

long sys_epoll_ctl(int fd, int operation, int target, const struct epoll_event *event) {
  if (fd >= MAX_DESCRIPTORS || target >= MAX_DESCRIPTORS) return -EBADF;
  const struct socket *socket = socket_at(target);
  uint32_t id = epoll_id_at(fd);
  if (socket == NULL || id == 0) {
    long result = RAW(epoll_ctl, fd, operation, target, event);
    if (result == 0 && epoll_id_at(target) != 0) nest(id, operation, target, event);
    return result;
  }
  if (operation != EPOLL_CTL_DEL && event == NULL) return -EFAULT;
  if (operation != EPOLL_CTL_ADD && operation != EPOLL_CTL_MOD && operation != EPOLL_CTL_DEL) return -EINVAL;
  bool is_exclusive = operation != EPOLL_CTL_DEL && (event->events & EPOLLEXCLUSIVE) != 0;
  if (is_exclusive && (operation == EPOLL_CTL_MOD || event->events & ~(uint32_t)ALLOWED_IF_EXCLUSIVE)) return -EINVAL;
  return change_interest(epoll_with(id), operation, slot_of(socket), target, event);
}

/* A level-triggered interest goes back to the end of the ready list, and leaves it when it is found not to be ready. */
static int take_socket_events(struct epoll *epoll, struct epoll_event *events, int count, bool *has_nested) {
  int found = 0;
  for (int last = epoll->last_ready, index = 0; index != last && epoll->first_ready != 0 && found < count;) {
    index = epoll->first_ready;
    struct watch *interest = watch_at(index);
    epoll->first_ready = interest->next_ready;
    interest->is_queued = false;
    uint32_t ready = ready_events(interest);
    if (ready == 0) continue;
    events[found++] = (struct epoll_event){ready, {.u64 = interest->data}};
    *has_nested |= interest->source >= MAX_SOCKETS;
    if (interest->events & EPOLLONESHOT) interest->events &= MODES;
    else if ((interest->events & EPOLLET) == 0) queue_interest(interest);
  }
  return found;
}

static long take_kernel_events(int fd, struct epoll_event *events, int count) {
  return count == 0 ? 0 : RAW(epoll_pwait, fd, events, count, 0);
}

/* Both halves of a nested instance may have reported it. `first` events come from one half of the outer instance. */
static int without_repeats(struct epoll_event *events, int first, int count) {
  int kept = first;
  for (int at = first; at < count; at++) {
    bool is_repeat = false;
    for (int other = 0; other < first; other++)
      is_repeat |= events[other].data.u64 == events[at].data.u64 && events[other].events == events[at].events;
    if (!is_repeat) events[kept++] = events[at];
  }
  return kept;
}

/* When the events do not all fit, the two halves take turns at being first, so neither starves. */
static long take_events(int fd, uint32_t id, struct epoll_event *events, int count) {
  struct epoll *epoll = &shared->network.epolls[epoll_with(id)];
  bool has_nested = false, kernel_first = epoll->kernel_goes_first;
  long first =
      kernel_first ? take_kernel_events(fd, events, count) : take_socket_events(epoll, events, count, &has_nested);
  if (first < 0) return first;
  int room = count - (int)first;
  long second = kernel_first ? take_socket_events(epoll, events + first, room, &has_nested)
                             : take_kernel_events(fd, events + first, room);
  if (second < 0) return first > 0 ? first : second;
  epoll->kernel_goes_first = !kernel_first && first + second == count;
  return has_nested ? without_repeats(events, (int)first, (int)(first + second)) : first + second;
}

long sys_epoll_wait(int fd, struct epoll_event *events, int count, int64_t deadline, const uint64_t *mask) {
  uint32_t id = epoll_id_at(fd);
  if (count <= 0) return -EINVAL;
  if (id == 0 || events == NULL) return fd >= MAX_DESCRIPTORS ? -EBADF : RAW(epoll_pwait, fd, events, count, 0);
  uint64_t before = begin_wait(mask);
  int64_t start = shared->steady;
  long result;
  while ((result = take_events(fd, id, events, count)) == 0 && (result = await_descriptor(fd, POLLIN, deadline)) == 0)
    continue;
  return finish_polling(before, result, start, deadline);
}
