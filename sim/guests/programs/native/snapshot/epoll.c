/* The kernel's half of epoll instances. Their interests in simulated sockets are part of `struct shared`. */
#include "snapshot.h"
#include <poll.h>
#include <sys/epoll.h>

static bool holds(int process, int object) {
  FOR(slot, slots)
  if (slot->object == object && slot->process == process) return true;
  return false;
}

static int index_of(const struct object *object) { return (int)(object - now->objects); }

/* The kernel shows an inode and a number. Eventfds share one inode, and so do the ends of a pipe. */
static int target_of(const struct interest *interest, uint64_t inode, const struct task *owner) {
  FOR(object, objects)
  if (object->kind == SOCKET && object->status.st_ino == inode) return index_of(object);
  int found = -1;
  FOR(slot, slots) {
    if (slot->fd != interest->fd || now->objects[slot->object].status.st_ino != inode) continue;
    if (owner != NULL ? slot->process != owner->process : !holds(slot->process, interest->epoll)) continue;
    if (found >= 0 && found != slot->object) decline("an ambiguous entry of an epoll instance");
    found = slot->object;
  }
  if (found < 0) decline("an epoll instance with a closed descriptor");
  return found;
}

static bool is_ready(int fd, short events) { return poll(&(struct pollfd){fd, events, 0}, 1, 0) != 0; }

/* EPOLLONESHOT has fired. */
static bool is_disarmed(const struct interest *interest) { return (interest->events & EPOLLERR) == 0; }

static bool is_empty_pipe(const struct object *object) {
  return object->kind == PIPE && (object->flags & O_ACCMODE) == O_RDONLY && !is_ready(object->fd, POLLIN);
}

void describe_epoll(const struct object *epoll) {
  /* The kernel shows neither the order of ready events nor which edges it has reported. */
  if (is_ready(epoll->fd, POLLIN)) decline("an epoll instance with events");
  bool is_ours = false;
  FOR(slot, slots) is_ours |= slot->object == index_of(epoll) && slot->fd == READY_FD;
  EACH_LINE(line, read_text("/proc/self/fdinfo/%d", epoll->fd, 0)) {
    struct interest interest = {.epoll = index_of(epoll)};
    unsigned long data, inode;
    const char *format = "tfd: %d events: %x data: %lx pos:%*d ino:%lx";
    if (sscanf(line, format, &interest.fd, &interest.events, &data, &inode) != 4) continue;
    interest.data = data;
    const struct task *owner = is_ours ? find_task((int)(data >> 32)) : NULL;
    /* In READY_FD, neither can wake a thread any more. */
    if (is_ours && (is_disarmed(&interest) || (owner == NULL && data >> 32 != TOKEN_TAG))) continue;
    interest.object = target_of(&interest, inode, owner);
    /* Only an event disarms an entry. */
    const struct object *target = &now->objects[interest.object];
    if (is_disarmed(&interest) && !is_ready(target->fd, POLLIN | POLLOUT) && !is_empty_pipe(target))
      decline("a disarmed entry of an epoll instance");
    *ADD(interests) = interest;
  }
}

/* An entry is known by its descriptor's number, so the supervisor lends that number. */
static void add_again(const struct interest *interest) {
  struct epoll_event event = {interest->events | (is_disarmed(interest) ? EPOLLIN | EPOLLOUT : 0),
                              {.u64 = interest->data}};
  int flags = fcntl(interest->fd, F_GETFD), own = flags < 0 ? -1 : lift(dup(interest->fd), "dup");
  check(dup2(now->objects[interest->object].fd, interest->fd), "dup2");
  int result = epoll_ctl(now->objects[interest->epoll].fd, EPOLL_CTL_ADD, interest->fd, &event);
  if (own >= 0) check(dup3(own, interest->fd, flags & FD_CLOEXEC ? O_CLOEXEC : 0), "dup3");
  close(own < 0 ? interest->fd : own);
  must(result, "epoll_ctl");
}

static void take_events(const struct object *epoll) {
  static struct epoll_event events[DESCRIPTOR_LIMIT];
  epoll_wait(epoll->fd, events, COUNT(events), 0);
}

/* A byte that passes through the pipe fires the entry. Erlang has such entries for its child processes. */
static void disarm_on_empty_pipe(const struct interest *interest) {
  int reader = now->objects[interest->object].fd;
  int writer = (int)must(open(link_of(reader), O_WRONLY | O_NONBLOCK | O_CLOEXEC), "a pipe");
  char byte = 0;
  bool is_written = write(writer, &byte, 1) == 1;
  close(writer);
  take_events(&now->objects[interest->epoll]);
  if (!is_written || read(reader, &byte, 1) != 1) decline("an entry of an epoll instance that cannot be disarmed");
}

/*
 * Adding an entry reports an edge that the program has seen already. Disarmed entries come first, so that their events
 * fire no others. Instances are nested once the events are gone.
 */
void restore_interests(void) {
  FOR(interest, interests) {
    if (!is_disarmed(interest) || now->objects[interest->object].kind == EPOLL) continue;
    add_again(interest);
    if (is_empty_pipe(&now->objects[interest->object])) disarm_on_empty_pipe(interest);
  }
  FOR(interest, interests)
  if (!is_disarmed(interest) && now->objects[interest->object].kind != EPOLL) add_again(interest);
  FOR(object, objects) {
    if (object->kind != EPOLL) continue;
    take_events(object);
    if (is_ready(object->fd, POLLIN)) decline("a restored epoll instance has events");
  }
  FOR(interest, interests)
  if (now->objects[interest->object].kind == EPOLL) add_again(interest);
}
