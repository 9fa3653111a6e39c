/* Creating, binding and connecting Internet sockets. No real one is ever created. */
#include "../inspect/marks.h"
#include "../shim.h"
#include <linux/netlink.h>
#include <sys/ioctl.h>

/* Each netlink socket has this id, which the simulator's replies name. */
#define NETLINK_PORT 1
/* net.core.somaxconn */
#define MAX_BACKLOG 4096
#define HTTPS_PORT 443
/* Nothing reports that another Unix socket's queue has room, so the caller tries again from time to time. */
#define QUEUE_RETRY MILLISECOND

static uint32_t new_id(void) { return shared->network.last_id += 2; }

static enum socket_kind kind_of(int family, int type, int protocol) {
  if (family == AF_NETLINK) return protocol == NETLINK_ROUTE ? SOCKET_NETLINK : SOCKET_FREE;
  if (type == SOCK_STREAM && (protocol == 0 || protocol == IPPROTO_TCP)) return SOCKET_STREAM;
  return type == SOCK_DGRAM && (protocol == 0 || protocol == IPPROTO_UDP) ? SOCKET_DATAGRAM : SOCKET_FREE;
}

long sys_socket(int family, int type, int protocol) {
  if (family == AF_UNIX) return within_limit(RAW(socket, family, type, protocol));
  int flags = type & (SOCK_NONBLOCK | SOCK_CLOEXEC), far_end;
  if ((unsigned)(type & ~flags) > SOCK_PACKET) return -EINVAL;
  if (family != AF_INET && family != AF_INET6 && family != AF_NETLINK) return -EAFNOSUPPORT;
  enum socket_kind kind = kind_of(family, type & ~flags, protocol);
  if (kind == SOCKET_FREE) return -EPROTONOSUPPORT;
  close_forgotten_sockets();
  long fd = open_token(flags, &far_end);
  if (fd < 0) return fd;
  struct socket *socket = new_socket(kind);
  socket->family = family;
  set_default_options(socket);
  attach_token(socket, (int)fd, far_end);
  if (kind != SOCKET_NETLINK) return fd;
  socket->id = new_id();
  socket->local.port = NETLINK_PORT;
  socket->state = TCP_ESTABLISHED;
  return fd;
}

long sys_bind(int fd, const void *address, socklen_t length) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return bind_unix(fd, address, length);
  if (socket->kind == SOCKET_NETLINK) return 0;
  struct endpoint local;
  long error = read_address(socket, address, length, false, &local);
  return error < 0 ? error : bind_to(socket, local);
}

long sys_listen(int fd, int backlog) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return RAW(listen, fd, backlog);
  if (socket->kind != SOCKET_STREAM) return -EOPNOTSUPP;
  if (socket->phase != PHASE_UNCONNECTED) return -EINVAL;
  if (socket->state == TCP_CLOSE) {
    /* Sockets with SO_REUSEADDR may be bound to one port, but only one of them may listen. */
    if (socket->has_port && is_port_taken(socket)) return -EADDRINUSE;
    bind_any(socket);
    socket->state = TCP_LISTEN;
    socket->id = new_id();
  }
  socket->backlog = (int)MIN((unsigned)backlog, MAX_BACKLOG);
  post_listener(socket);
  return 0;
}

long take_error(struct socket *socket) {
  int error = socket->error;
  socket->error = 0;
  return -error;
}

static int64_t timeout_of(const struct blocking *call, bool receives) {
  if (call->socket != NULL) return receives ? call->socket->receive_timeout : call->socket->send_timeout;
  struct timeval timeout = {0};
  RAW(getsockopt, call->fd, SOL_SOCKET, receives ? SO_RCVTIMEO : SO_SNDTIMEO, &timeout, &(socklen_t){sizeof timeout});
  return nanoseconds_of(&(struct timespec){timeout.tv_sec, timeout.tv_usec * MICROSECOND});
}

bool is_blocking(const struct blocking *call) {
  return call->deadline != 0 || !(call->flags & MSG_DONTWAIT || RAW(fcntl, call->fd, F_GETFL) & O_NONBLOCK);
}

long await_socket(struct blocking *call, uint32_t events) {
  if (call->deadline == 0) {
    if (!is_blocking(call)) return -EAGAIN;
    int64_t timeout = timeout_of(call, (events & POLLIN) != 0);
    call->deadline = timeout == 0 || timeout > NEVER / 2 ? NEVER : shared->steady + timeout;
  }
  long error;
  if (call->socket != NULL) error = await_events(call->socket, events, call->deadline);
  else if (events != 0) error = await_descriptor(call->fd, (short)events, call->deadline);
  else error = park(MIN(call->deadline, shared->steady + QUEUE_RETRY));
  /* signal(7): a call with a timeout is never restarted. */
  if (error == -ERESTARTSYS && call->deadline != NEVER) return -EINTR;
  return error == -ETIMEDOUT ? -EAGAIN : error;
}

static bool is_duplicate(const struct socket *socket, struct endpoint local, struct endpoint peer) {
  EACH_SOCKET(other) {
    if (other->kind != SOCKET_STREAM || other == socket || other->state == TCP_CLOSE) continue;
    if (is_same(other->local, local) && is_same(other->peer, peer)) return true;
  }
  return false;
}

static long set_peer(struct socket *socket, const void *address, socklen_t length) {
  struct endpoint peer;
  long error = read_address(socket, address, length, true, &peer);
  long source = error < 0 ? error : source_address(socket, peer.address);
  if (source < 0) return source;
  struct endpoint local = {(uint32_t)source, socket->local.port};
  if (socket->kind == SOCKET_STREAM && socket->has_port && is_duplicate(socket, local, peer)) return -EADDRNOTAVAIL;
  socket->local = local;
  socket->peer = peer;
  bind_any(socket);
  return 0;
}

/*
 * Returns false if it is left to the simulator, which repeats a SYN that a full queue drops, terminates TLS, and
 * forwards published ports.
 */
static bool connect_directly(struct socket *socket) {
  if (!is_local(socket->peer.address)) return false;
  struct socket *listener = receiver_of(SOCKET_STREAM, socket->local, socket->peer);
  if (listener == NULL) {
    if (socket->peer.port == HTTPS_PORT && !is_loopback(socket->peer.address)) return false;
    if (shared->settings.has_published_ports) return false;
    fail_connection(socket, ECONNREFUSED);
    return true;
  }
  if (listener->queued > listener->backlog) return false;
  struct socket *partner = queue_connection(listener, socket->peer, socket->local);
  partner->partner = slot_of(socket);
  socket->partner = slot_of(partner);
  establish(socket);
  return true;
}

static long start_connecting(struct socket *socket, const void *address, socklen_t length) {
  if (socket->state != TCP_CLOSE) return -EISCONN;
  long error = set_peer(socket, address, length);
  if (error < 0) return error;
  socket->state = TCP_SYN_SENT;
  socket->phase = PHASE_CONNECTING;
  socket->error = 0;
  if (connect_directly(socket)) return 0;
  socket->id = new_id();
  post((struct message){RECORD_CONNECT, socket->id, 0, {socket->peer.address, socket->peer.port, socket->local.port}});
  if (socket->options[KEEP_ALIVE] || socket->options[USER_TIMEOUT] != 0) post_keep_alive(socket);
  return 0;
}

/* The call that reports a failure also makes the socket able to connect again. */
static long connect_stream(int fd, struct socket *socket, const void *address, socklen_t length) {
  if (socket->phase == PHASE_CONNECTED) return -EISCONN;
  if (socket->phase == PHASE_DISCONNECTING) return -EINVAL;
  bool is_first = socket->phase == PHASE_UNCONNECTED;
  long error = is_first ? start_connecting(socket, address, length) : 0;
  if (error < 0) return error;
  if (is_first) mark_connection(socket);
  if (is_first && RAW(fcntl, fd, F_GETFL) & O_NONBLOCK) return -EINPROGRESS;
  for (struct blocking call = {fd, 0, socket}; socket->state == TCP_SYN_SENT;) {
    error = await_socket(&call, EPOLLOUT);
    if (error < 0) return error != -EAGAIN ? error : is_first ? -EINPROGRESS : -EALREADY;
  }
  socket->phase = socket->state == TCP_CLOSE ? PHASE_UNCONNECTED : PHASE_CONNECTED;
  if (socket->state != TCP_CLOSE) return 0;
  disconnect(socket);
  return socket->error != 0 ? take_error(socket) : -ECONNABORTED;
}

/* `connect` with AF_UNSPEC. */
static void dissolve(struct socket *socket) {
  socket->phase = PHASE_UNCONNECTED;
  if (socket->kind == SOCKET_STREAM) return disconnect(socket);
  socket->state = TCP_CLOSE;
  socket->peer = (struct endpoint){0};
  socket->has_port = socket->is_port_named;
  if (!socket->is_port_named) socket->local.port = 0;
  if (!socket->is_address_named) socket->local.address = 0;
}

long sys_connect(int fd, const void *address, socklen_t length) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return connect_unix(fd, address, length);
  if (length < sizeof(sa_family_t)) return -EINVAL;
  if (address == NULL) return -EFAULT;
  if (socket->kind == SOCKET_NETLINK) return 0;
  sa_family_t family;
  memcpy(&family, address, sizeof family);
  if (family == AF_UNSPEC) {
    dissolve(socket);
    return 0;
  }
  if (socket->kind == SOCKET_STREAM) return connect_stream(fd, socket, address, length);
  bind_any(socket);
  long error = set_peer(socket, address, length);
  if (error == 0) socket->state = TCP_ESTABLISHED;
  return error;
}

long sys_accept(int fd, void *address, socklen_t *length, int flags) {
  struct socket *listener = socket_at(fd);
  if (flags & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) return -EINVAL;
  if (listener == NULL) return accept_unix(fd, address, length, flags);
  if (listener->kind != SOCKET_STREAM) return -EOPNOTSUPP;
  for (struct blocking call = {fd, 0, listener}; listener->queued == 0;) {
    long error = listener->state == TCP_LISTEN ? await_socket(&call, EPOLLIN | EPOLLEXCLUSIVE) : -EINVAL;
    if (error < 0) return error;
  }
  int far_end;
  long accepted = open_token(flags, &far_end);
  if (accepted < 0) return accepted;
  struct socket *socket = dequeue_connection(listener);
  post_listener(listener);
  attach_token(socket, (int)accepted, far_end);
  write_address(socket, socket->peer, address, length);
  return accepted;
}

/* As on Linux, it takes effect even where it fails with ENOTCONN. */
long sys_shutdown(int fd, int how) {
  struct socket *socket = socket_at(fd);
  if (socket == NULL) return fd >= MAX_DESCRIPTORS ? -EBADF : RAW(shutdown, fd, how);
  if (socket->kind == SOCKET_NETLINK) return -EOPNOTSUPP;
  if (how < SHUT_RD || how > SHUT_RDWR) return -EINVAL;
  long result = socket->state == TCP_CLOSE ? -ENOTCONN : 0;
  if (socket->phase == PHASE_CONNECTING) socket->phase = result < 0 ? PHASE_DISCONNECTING : PHASE_CONNECTED;
  if (socket->state == TCP_SYN_SENT || (socket->state == TCP_LISTEN && how != SHUT_WR)) dissolve(socket);
  else if (socket->state != TCP_LISTEN) socket->shut |= how + 1;
  if (socket->kind == SOCKET_STREAM && how != SHUT_RD) send_end(socket);
  wake_watchers(slot_of(socket), 0);
  return result;
}

long get_address(const struct call *call, bool is_peer) {
  const struct socket *socket = socket_at((int)call->arguments[0]);
  if (socket == NULL) return get_unix_address(call);
  bool has_peer = socket->kind == SOCKET_NETLINK ||
                  (socket->peer.port != 0 && socket->state != TCP_CLOSE && socket->state != TCP_SYN_SENT);
  if (is_peer && !has_peer) return -ENOTCONN;
  socklen_t *length = (socklen_t *)call->arguments[2];
  if (length == NULL) return -EFAULT;
  if ((int)*length < 0) return -EINVAL;
  write_address(socket, is_peer ? socket->peer : socket->local, (void *)call->arguments[1], length);
  return 0;
}

static size_t readable_bytes(const struct socket *socket) {
  if (socket->kind == SOCKET_STREAM || socket->queued == 0) return socket->input.bytes;
  struct datagram next;
  peek_bytes(&socket->input, 0, &next, sizeof next);
  return next.length;
}

long count_bytes(const struct call *call) {
  const struct socket *socket = socket_at((int)call->arguments[0]);
  if (socket == NULL) return pass_through(call);
  if (socket->state == TCP_LISTEN) return -EINVAL;
  if (call->arguments[2] == 0) return -EFAULT;
  bool is_input = (uint32_t)call->arguments[1] == FIONREAD;
  *(int *)call->arguments[2] = (int)(is_input ? readable_bytes(socket) : unsent_bytes(socket));
  return 0;
}
