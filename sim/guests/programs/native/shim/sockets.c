/* Creating, binding and connecting Internet sockets. No real one is ever created. */
#include "shim.h"
#include <linux/netlink.h>
#include <netinet/in.h>

/* Linux's range. */
#define FIRST_EPHEMERAL_PORT 32768
#define EPHEMERAL_PORTS 28232
/* Each netlink socket has this id, which the simulator's replies name. */
#define NETLINK_PORT 1

struct socket *socket_with(uint64_t inode) {
  EACH_SOCKET(socket)
    if (socket->inode == inode && socket->kind != SOCKET_FREE) return socket;
  return NULL;
}

struct socket *socket_at(int fd) {
  struct stat status;
  return RAW(fstat, fd, &status) == 0 && S_ISSOCK(status.st_mode) ? socket_with(status.st_ino) : NULL;
}

static enum socket_kind kind_of(int family, int type, int protocol) {
  if (family == AF_NETLINK) return protocol == NETLINK_ROUTE ? SOCKET_NETLINK : SOCKET_FREE;
  if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) return SOCKET_STREAM;
  return type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP) ? SOCKET_DATAGRAM : SOCKET_FREE;
}

long sys_socket(int family, int type, int protocol) {
  if (family == AF_UNIX) return within_limit(RAW(socket, family, type, protocol));
  if (family != AF_INET && family != AF_INET6 && family != AF_NETLINK) return -EAFNOSUPPORT;
  int flags = type & (SOCK_NONBLOCK | SOCK_CLOEXEC), pair[2];
  enum socket_kind kind = kind_of(family, type & ~flags, protocol);
  if (kind == SOCKET_FREE) return -EPROTONOSUPPORT;
  long error = RAW(socketpair, AF_UNIX, (kind == SOCKET_STREAM ? SOCK_STREAM : SOCK_SEQPACKET) | flags, 0, pair);
  if (error < 0) return error;
  if (within_limit(pair[0]) < 0) return RAW(close, pair[1]), -EMFILE;
  struct socket *socket = new_socket(kind);
  if (socket == NULL) refuse(REFUSED_LIMIT, MAX_SOCKETS, "sockets");
  struct stat status;
  require(RAW(fstat, pair[0], &status), "fstat");
  require(RAW(setsockopt, pair[0], SOL_SOCKET, SO_SNDBUF, &(int){SOCKET_BUFFER_BYTES}, sizeof(int)), "SO_SNDBUF");
  socket->id = shared->last_socket_id += 2, socket->inode = status.st_ino, socket->family = family;
  notify((struct message){.kind = NOTICE_SOCKET, .id = (uint32_t)(socket - shared->sockets)}, NULL, pair[1]);
  RAW(close, pair[1]);
  if (kind != SOCKET_NETLINK) return pair[0];
  socket->local.port = NETLINK_PORT, socket->state = SOCKET_CONNECTED;
  notify((struct message){RECORD_BIND, socket->id, 0, {0, 0, true}}, NULL, -1);
  return pair[0];
}

static bool overlap(uint32_t a, uint32_t b) { return a == b || ((a == 0 || b == 0) && (a | b) != IPV6_LOOPBACK); }

static bool is_taken(const struct socket *socket, struct endpoint local) {
  EACH_SOCKET(other) {
    if (other->kind != socket->kind || other->local.port != local.port || !overlap(other->local.address, local.address))
      continue;
    bool is_connection = other->kind == SOCKET_STREAM && other->state > SOCKET_LISTENING;
    int shares = option_of(socket, SOL_SOCKET, SO_REUSEPORT, 0) && option_of(other, SOL_SOCKET, SO_REUSEPORT, 0);
    bool may_reuse = option_of(socket, SOL_SOCKET, SO_REUSEADDR, 0) && other->state != SOCKET_LISTENING;
    if (!is_connection && !shares && !may_reuse) return true;
  }
  return false;
}

static uint32_t ephemeral_port(void) {
  for (;;) {
    uint32_t port = FIRST_EPHEMERAL_PORT + ++shared->last_port % EPHEMERAL_PORTS;
    bool is_free = true;
    EACH_SOCKET(other) is_free &= other->kind == SOCKET_FREE || other->local.port != port;
    if (is_free) return port;
  }
}

static bool is_loopback(uint32_t address) { return address >> 24 == 127; }

static long bind_to(struct socket *socket, struct endpoint local) {
  if (local.address != 0 && local.address != shared->address && !is_loopback(local.address)) return -EADDRNOTAVAIL;
  /* The supervisor learns that a socket was closed only when it has the turn. */
  if (local.port != 0 && is_taken(socket, local)) sleep_until(shared->horizon + 1);
  if (local.port != 0 && is_taken(socket, local)) return -EADDRINUSE;
  socket->local = (struct endpoint){local.address, local.port == 0 ? ephemeral_port() : local.port};
  if (socket->kind == SOCKET_DATAGRAM)
    notify((struct message){RECORD_BIND, socket->id, 0, {local.address, socket->local.port}}, NULL, -1);
  return 0;
}

long bind_any(struct socket *socket) { return socket->local.port != 0 ? 0 : bind_to(socket, (struct endpoint){0}); }

long sys_bind(int fd, const void *address, socklen_t length) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return bind_unix(fd, address, length);
  if (socket->kind == SOCKET_NETLINK) return 0;
  struct endpoint local;
  long error = read_address(socket, address, length, &local);
  if (error < 0) return error == -ENETUNREACH ? -EADDRNOTAVAIL : error;
  return socket->local.port != 0 ? -EINVAL : bind_to(socket, local);
}

long sys_listen(int fd, int backlog) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return RAW(listen, fd, backlog);
  if (socket->kind != SOCKET_STREAM) return -EOPNOTSUPP;
  if (socket->state != SOCKET_NEW) return socket->state == SOCKET_LISTENING ? 0 : -EINVAL;
  long error = bind_any(socket);
  if (error < 0) return error;
  socket->state = SOCKET_LISTENING;
  notify((struct message){RECORD_LISTEN, socket->id, 0, {socket->local.address, socket->local.port}}, NULL, -1);
  return 0;
}

long take_error(struct socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return -error;
}

long await_socket(int fd, short events, int flags, int64_t start) {
  if (flags & MSG_DONTWAIT || RAW(fcntl, fd, F_GETFL) & O_NONBLOCK) return -EAGAIN;
  struct timeval timeout = {0};
  RAW(getsockopt, fd, SOL_SOCKET, events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO, &timeout, &(socklen_t){sizeof timeout});
  int64_t ns = nanoseconds_of(&(struct timespec){timeout.tv_sec, timeout.tv_usec * MICROSECOND});
  long error = await_descriptor(fd, events, ns == 0 || ns == NEVER ? NEVER : start + ns);
  return error == -ETIMEDOUT ? -EAGAIN : error;
}

/* The socket stays unwritable until the supervisor has read these bytes, which it does when the peer answers. */
static void start_connecting(int fd, struct socket *socket) {
  static char plug[PLUG_BYTES];
  if (RAW(sendto, fd, plug, sizeof plug, MSG_DONTWAIT) != sizeof plug) require(-ENOBUFS, "connect");
  socket->state = SOCKET_CONNECTING;
  notify((struct message){RECORD_CONNECT, socket->id, 0, {socket->peer.address, socket->peer.port, socket->local.port}},
         NULL, -1);
  struct message keep_alive = keep_alive_of(socket);
  if (keep_alive.values[0] != 0 || keep_alive.values[3] != 0) notify(keep_alive, NULL, -1);
}

static long await_connection(int fd, struct socket *socket, long if_pending) {
  for (int64_t start = shared->steady; socket->state == SOCKET_CONNECTING;) {
    long error = await_socket(fd, POLLOUT, 0, start);
    if (error < 0) return error == -EAGAIN ? if_pending : error;
  }
  return socket->state == SOCKET_CONNECTED ? 0 : socket->error != 0 ? take_error(socket) : -ECONNABORTED;
}

long sys_connect(int fd, const void *address, socklen_t length) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return connect_unix(fd, address, length);
  bool is_stream = socket->kind == SOCKET_STREAM;
  if (is_stream && (socket->state == SOCKET_CONNECTED || socket->state == SOCKET_LISTENING)) return -EISCONN;
  if (is_stream && socket->state != SOCKET_NEW) return await_connection(fd, socket, -EALREADY);
  if (!is_stream && address != NULL && *(const sa_family_t *)address == AF_UNSPEC) return socket->state = SOCKET_NEW, 0;
  long error = read_address(socket, address, length, &socket->peer);
  if (error < 0 || socket->kind == SOCKET_NETLINK || (error = bind_any(socket)) < 0) return error;
  if (socket->peer.address == 0) socket->peer.address = LOOPBACK;
  if (socket->local.address == 0)
    socket->local.address = is_loopback(socket->peer.address) ? socket->peer.address : shared->address;
  if (!is_stream) return socket->state = SOCKET_CONNECTED, 0;
  start_connecting(fd, socket);
  return await_connection(fd, socket, -EINPROGRESS);
}

/* The supervisor sends each connection over the listener's pair, as one byte with a descriptor. */
static long receive_connection(int fd, int flags) {
  char byte;
  struct {
    struct cmsghdr header;
    int fd;
  } rights = {.fd = -1};
  struct msghdr message = {.msg_iov = &(struct iovec){&byte, 1}, .msg_iovlen = 1};
  message.msg_control = &rights, message.msg_controllen = sizeof rights;
  long result = RAW(recvmsg, fd, &message, MSG_DONTWAIT | (flags & SOCK_CLOEXEC ? MSG_CMSG_CLOEXEC : 0));
  if (result <= 0) return result == 0 ? -EINVAL : result;
  if (rights.fd < 0) return -EMFILE;
  if (flags & SOCK_NONBLOCK) require(RAW(fcntl, rights.fd, F_SETFL, O_NONBLOCK), "fcntl");
  return rights.fd;
}

static long accept_unix(int fd, void *address, socklen_t *length, int flags) {
  return is_readable(fd) ? RAW(accept4, fd, address, length, flags) : -EAGAIN;
}

long sys_accept(int fd, void *address, socklen_t *length, int flags) {
  const struct socket *listener = socket_at(fd);
  if (listener != NULL && listener->state != SOCKET_LISTENING) return -EINVAL;
  long result;
  for (int64_t start = shared->steady;;) {
    result = listener != NULL ? receive_connection(fd, flags) : accept_unix(fd, address, length, flags);
    if (result != -EAGAIN || (result = await_socket(fd, POLLIN, 0, start)) < 0) break;
  }
  result = within_limit(result);
  const struct socket *accepted = result < 0 ? NULL : socket_at((int)result);
  if (accepted != NULL) write_address(accepted, accepted->peer, address, length);
  return result;
}

long get_address(const struct call *call, bool is_peer) {
  const struct socket *socket = socket_at((int)call->arguments[0]);
  if (socket == NULL) return pass_through(call);
  if (is_peer && socket->state != SOCKET_CONNECTED) return -ENOTCONN;
  write_address(socket, is_peer ? socket->peer : socket->local, (void *)call->arguments[1], (void *)call->arguments[2]);
  return 0;
}
