/* Finds the socket or epoll instance that a descriptor stands for. */
#include "../shim.h"

/* Each epoll instance has CONTROL_FD registered for no events, with this and the instance's id as its data. */
#define EPOLL_TAG 0x73706c62U

/* It is in the process's own memory, which the child of `vfork` shares, so each entry names its process. */
static struct known {
  int process;
  struct socket *socket;
  uint32_t epoll_id;
} cache[MAX_DESCRIPTORS];

/* Other processes' closes are noticed when the turn is passed on. `execve` closes descriptors too. */
static bool may_have_closed = true;

void exceed_limit(int limit, const char *what) { refuse(REFUSED_LIMIT, limit, what); }

void forget_sources(unsigned first, unsigned last) {
  for (unsigned fd = first; fd <= last && fd < MAX_DESCRIPTORS; fd++) {
    bool is_known = cache[fd].process == current_process()->id;
    may_have_closed |= !is_known || cache[fd].socket != NULL;
    if (cache[fd].process != 0) cache[fd].process = 0;
  }
}

void close_forgotten_sockets(void) {
  if (may_have_closed) wake_ready_tasks();
  may_have_closed = false;
}

struct socket *socket_with(uint64_t inode) {
  close_forgotten_sockets();
  EACH_SOCKET(socket)
    if (socket->inode == inode) return socket;
  return NULL;
}

static int digit_of(char letter) {
  if (letter >= '0' && letter <= '9') return letter - '0';
  return letter >= 'a' && letter <= 'f' ? letter - 'a' + 10 : -1;
}

/*
 * Epoll instances share one inode, so only what is registered in one tells it from the others. The kernel lists that
 * in lines such as "tfd: 2049 events: 18 data: 73706c6200000001 pos:0". Returns 0 if no data has the tag.
 */
static uint32_t registered_id(int fd) {
  static char text[PAGE];
  text[0] = '\0';
  append(text, sizeof text, "/proc/thread-self/fdinfo/");
  append_number(text, sizeof text, (unsigned long)fd);
  long file = require(RAW(openat, AT_FDCWD, text, O_RDONLY | O_CLOEXEC), "opening /proc/thread-self/fdinfo");
  uint64_t number = 0;
  uint32_t id = 0;
  for (long length; id == 0 && (length = RAW(read, file, text, sizeof text)) > 0;) {
    for (long at = 0; at < length && id == 0; at++) {
      int digit = digit_of(text[at]);
      if (digit < 0 && number >> 32 == EPOLL_TAG) id = (uint32_t)number;
      number = digit < 0 ? 0 : number << 4 | (uint64_t)digit;
    }
  }
  RAW(close, file);
  return id;
}

static struct known identify(int fd) {
  close_forgotten_sockets();
  if (fd < 0 || fd >= MAX_DESCRIPTORS) return (struct known){0};
  if (cache[fd].process == current_process()->id) return cache[fd];
  struct stat status;
  if (RAW(fstat, fd, &status) < 0) return (struct known){0};
  cache[fd] = (struct known){.process = current_process()->id};
  if (S_ISSOCK(status.st_mode)) cache[fd].socket = socket_with(status.st_ino);
  else if ((status.st_mode & S_IFMT) == 0) cache[fd].epoll_id = registered_id(fd);
  return cache[fd];
}

struct socket *socket_at(int fd) {
  return identify(fd).socket;
}

uint32_t epoll_id_at(int fd) { return identify(fd).epoll_id; }

long open_token(int flags, int *far_end) {
  int pair[2];
  long error = RAW(socketpair, AF_UNIX, SOCK_STREAM | flags, 0, pair);
  if (error < 0) return error;
  *far_end = pair[1];
  long fd = within_limit(pair[0]);
  if (fd < 0) RAW(close, pair[1]);
  return fd;
}

void attach_token(struct socket *socket, int fd, int far_end) {
  struct stat status;
  require(RAW(fstat, fd, &status), "fstat");
  socket->inode = status.st_ino;
  struct epoll_event hang_up = {EPOLLONESHOT, {.u64 = (uint64_t)TOKEN_TAG << 32 | (uint32_t)slot_of(socket)}};
  require(RAW(epoll_ctl, READY_FD, EPOLL_CTL_ADD, far_end, &hang_up), "watching a socket");
  notify((struct message){.kind = NOTICE_SOCKET, .id = (uint32_t)slot_of(socket)}, NULL, far_end);
  RAW(close, far_end);
  cache[fd] = (struct known){.process = current_process()->id, .socket = socket};
}

static long add_tag(int epoll, int target, uint32_t id) {
  return RAW(epoll_ctl, epoll, EPOLL_CTL_ADD, target,
             &(struct epoll_event){.data.u64 = (uint64_t)EPOLL_TAG << 32 | id});
}

long sys_epoll_create(int flags) {
  long fd = within_limit(RAW(epoll_create1, flags));
  if (fd < 0) return fd;
  uint32_t id = ++shared->network.last_epoll_id;
  require(add_tag((int)fd, CONTROL_FD, id), "tagging an epoll instance");
  cache[fd] = (struct known){.process = current_process()->id, .epoll_id = id};
  return fd;
}

/* The kernel removes a file from a witness when its last descriptor is closed. */
static long close_epoll(int fd, uint32_t id) {
  if (shared->network.epolls[epoll_with(id)].interests == 0) return RAW(close, fd);
  long witness = require(RAW(epoll_create1, EPOLL_CLOEXEC), "epoll_create1");
  bool is_witnessed = add_tag((int)witness, fd, id) == 0;
  long result = RAW(close, fd);
  if (is_witnessed && registered_id((int)witness) == 0) remove_interests(epoll_with(id));
  RAW(close, witness);
  return result;
}

/* SO_LINGER makes even a non-blocking socket wait. */
static void linger(struct socket *socket) {
  int64_t deadline = shared->steady + socket->linger_seconds * SECOND;
  while (socket->input.bytes == 0 && unsent_bytes(socket) > 0) {
    ask_for_room(socket);
    if (await_events(socket, EPOLLOUT, deadline) < 0) return;
  }
}

long close_descriptor(int fd) {
  struct known known = cache[fd].process == current_process()->id ? cache[fd] : (struct known){0};
  if (known.socket != NULL && known.socket->lingers && known.socket->linger_seconds > 0) linger(known.socket);
  return known.epoll_id != 0 ? close_epoll(fd, known.epoll_id) : RAW(close, fd);
}
