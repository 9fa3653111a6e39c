/* Sending and receiving on sockets. `socket` is NULL for a Unix socket. */
#include "../inspect/marks.h"

/* The most that one call transfers on Linux. */
#define MAX_TRANSFER_BYTES 0x7ffff000

static long check_parts(const struct msghdr *message) {
  if (message->msg_iovlen > UIO_MAXIOV) return -EMSGSIZE;
  if (message->msg_iovlen > 0 && message->msg_iov == NULL) return -EFAULT;
  for (const struct iovec *part = message->msg_iov; part < message->msg_iov + message->msg_iovlen; part++) {
    if ((ssize_t)part->iov_len < 0) return -EINVAL;
    if (part->iov_len > 0 && (uintptr_t)part->iov_base < PAGE) return -EFAULT;
  }
  return 0;
}

static size_t length_of(const struct msghdr *message) {
  return MIN(total_length(message->msg_iov, message->msg_iovlen), MAX_TRANSFER_BYTES);
}

static bool can_send(const struct socket *socket) {
  bool is_open = socket->state == TCP_ESTABLISHED || socket->state == TCP_CLOSE_WAIT;
  return is_open && socket->error == 0 && (socket->shut & OUTPUT_SHUT) == 0;
}

/* A pending error comes first. So the first write after a reset fails with ECONNRESET, and later ones with EPIPE. */
static long broken_stream(struct socket *socket, int flags) {
  long error = socket->error != 0 ? take_error(socket) : -EPIPE;
  if (error == -EPIPE && (flags & MSG_NOSIGNAL) == 0) sys_tkill(current_task()->id, SIGPIPE);
  return error;
}

static long send_stream(struct blocking *call, const struct msghdr *message) {
  struct socket *socket = call->socket;
  if (call->flags & MSG_FASTOPEN) return -EOPNOTSUPP;
  for (size_t done = 0, total = length_of(message);;) {
    if (socket->state != TCP_SYN_SENT) {
      if (!can_send(socket)) return done > 0 ? (long)done : broken_stream(socket, call->flags);
      size_t buffer = send_buffer_of(socket), count = MIN(total - done, buffer - MIN(buffer, unsent_bytes(socket)));
      mark_transfer(socket, message->msg_iov, done, count);
      if (count > 0) send_data(socket, message->msg_iov, done, count);
      done += count;
      if (done == total) return (long)done;
      if (count > 0) continue;
      ask_for_room(socket);
    }
    long error = await_socket(call, EPOLLOUT);
    if (error < 0) return done > 0 ? (long)done : error;
  }
}

static long send_all_unix(struct blocking *call, const struct msghdr *message) {
  struct msghdr rest = *message;
  struct iovec part;
  bool has_name = message->msg_name != NULL && message->msg_namelen != 0;
  for (size_t done = 0;;) {
    long result = send_unix(call->fd, rest, call->flags);
    if (result >= 0) {
      done += (size_t)result;
      if (done == length_of(message)) return (long)done;
      part = rest_of(message->msg_iov, message->msg_iovlen, done);
      rest = (struct msghdr){.msg_iov = &part, .msg_iovlen = 1};
    }
    if (result == -EAGAIN) result = await_socket(call, has_name ? 0 : POLLOUT);
    if (result < 0) return done > 0 ? (long)done : result;
  }
}

long sys_sendmsg(int fd, struct socket *socket, const struct msghdr *message, int flags) {
  if (fd >= MAX_DESCRIPTORS) return -EBADF;
  if (message == NULL) return -EFAULT;
  struct blocking call = {fd, flags, socket};
  if (socket == NULL) return send_all_unix(&call, message);
  long error = check_parts(message);
  if (error < 0) return error;
  return socket->kind == SOCKET_STREAM ? send_stream(&call, message) : send_datagram(socket, message, flags);
}

void copy_input(const struct socket *socket, size_t skip, const struct msghdr *message, size_t done, size_t count) {
  for (const struct iovec *part = message->msg_iov; count > 0; part++) {
    size_t filled = MIN(done, part->iov_len), step = MIN(count, part->iov_len - filled);
    if (step > 0) peek_bytes(&socket->input, skip, (char *)part->iov_base + filled, step);
    done -= filled;
    skip += step;
    count -= step;
  }
}

long clear_extras(struct msghdr *message) {
  message->msg_namelen = 0;
  message->msg_controllen = 0;
  message->msg_flags = 0;
  return 0;
}

/* Adds what has arrived to the `done` bytes that the message has. */
static size_t take_input(struct socket *socket, const struct msghdr *message, size_t done, int flags) {
  size_t skip = flags & MSG_PEEK ? MIN(done, socket->input.bytes) : 0;
  size_t count = MIN(length_of(message) - done, socket->input.bytes - skip);
  if ((flags & MSG_TRUNC) == 0) copy_input(socket, skip, message, done, count);
  if ((flags & MSG_PEEK) == 0) mark_transfer(socket, NULL, 0, count);
  if ((flags & MSG_PEEK) == 0 && count > 0) consume_input(socket, count);
  return count;
}

/* The input comes first, then the peer's FIN, and only then an error. */
static long read_stream(struct blocking *call, struct msghdr *message) {
  struct socket *socket = call->socket;
  if (socket->state == TCP_LISTEN) return -ENOTCONN;
  if (call->flags & MSG_OOB) return -EINVAL;
  clear_extras(message);
  size_t total = length_of(message);
  size_t wanted = call->flags & MSG_WAITALL ? total : MIN(total, (size_t)socket->options[LOW_WATER]);
  for (size_t done = 0;;) {
    bool has_input = socket->input.bytes > 0;
    done += take_input(socket, message, done, call->flags);
    if (has_input && done >= wanted) return (long)done;
    bool has_ended = socket->error != 0 || socket->shut & INPUT_SHUT || socket->state == TCP_CLOSE;
    if (has_ended && (done > 0 || socket->has_peer_ended)) return (long)done;
    if (socket->error != 0) return take_error(socket);
    if (has_ended) return socket->shut & INPUT_SHUT ? 0 : -ENOTCONN;
    long error = await_socket(call, EPOLLIN);
    if (error < 0) return done > 0 ? (long)done : error;
  }
}

static bool is_unix_stream(int fd) {
  int type = 0;
  RAW(getsockopt, fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM;
}

static bool is_input_shut(int fd) {
  struct pollfd wanted = {.fd = fd, .events = POLLRDHUP};
  return RAW(ppoll, &wanted, 1, &(struct timespec){0}) > 0 && wanted.revents & POLLRDHUP;
}

static long receive_all_unix(struct blocking *call, struct msghdr *message) {
  bool wants_all = (call->flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL && is_unix_stream(call->fd);
  struct iovec part;
  struct msghdr rest = {.msg_iov = &part, .msg_iovlen = 1};
  for (size_t done = 0;;) {
    long result = receive_unix(call->fd, done == 0 ? message : &rest, call->flags);
    if (result >= 0) {
      done += (size_t)result;
      if (result == 0 || !wants_all || done == length_of(message)) return (long)done;
      part = rest_of(message->msg_iov, message->msg_iovlen, done);
    }
    if (result == -EAGAIN && is_blocking(call) && is_input_shut(call->fd)) return clear_extras(message);
    if (result == -EAGAIN) result = await_socket(call, POLLIN);
    if (result < 0) return done > 0 ? (long)done : result;
  }
}

long sys_recvmsg(int fd, struct socket *socket, struct msghdr *message, int flags) {
  if (fd >= MAX_DESCRIPTORS) return -EBADF;
  if (message == NULL) return -EFAULT;
  struct blocking call = {fd, flags, socket};
  if (socket == NULL) return receive_all_unix(&call, message);
  if (flags & MSG_ERRQUEUE) return -EAGAIN;
  /* With MSG_TRUNC a program may pass no buffer. */
  long error = flags & MSG_TRUNC && socket->kind == SOCKET_STREAM ? 0 : check_parts(message);
  if (error < 0) return error;
  return socket->kind == SOCKET_STREAM ? read_stream(&call, message) : read_datagram(&call, message);
}

long sys_sendto(int fd, void *data, size_t size, int flags, void *address, socklen_t length) {
  struct msghdr message = {
      .msg_name = address, .msg_namelen = length, .msg_iov = &(struct iovec){data, size}, .msg_iovlen = 1};
  return sys_sendmsg(fd, socket_at(fd), &message, flags);
}

long sys_recvfrom(int fd, void *data, size_t size, int flags, void *address, socklen_t *length) {
  struct msghdr message = {.msg_iov = &(struct iovec){data, size}, .msg_iovlen = 1};
  if (address != NULL && length != NULL) {
    message.msg_name = address;
    message.msg_namelen = *length;
  }
  long result = sys_recvmsg(fd, socket_at(fd), &message, flags);
  if (result >= 0 && message.msg_name != NULL) *length = message.msg_namelen;
  return result;
}

/* `sendmmsg` and `recvmmsg`. */
long transfer_messages(int fd, struct mmsghdr *messages, unsigned count, int flags, bool sends) {
  struct socket *socket = socket_at(fd);
  for (unsigned at = 0; at < count; at++) {
    int own_flags = (flags & ~MSG_WAITFORONE) | (at > 0 && flags & MSG_WAITFORONE ? MSG_DONTWAIT : 0);
    struct msghdr *message = &messages[at].msg_hdr;
    long result = sends ? sys_sendmsg(fd, socket, message, own_flags) : sys_recvmsg(fd, socket, message, own_flags);
    if (result < 0) return at > 0 ? at : result;
    messages[at].msg_len = (unsigned)result;
  }
  return count;
}
