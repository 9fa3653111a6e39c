/* Sending and receiving on UDP and netlink sockets, with their ancillary data. */
#include "../shim.h"

#define MAX_DATAGRAM_BYTES 65507
/* `DNS_ADDRESS` in `../../machine-files.ts`. The simulator answers it. */
static const struct endpoint dns_server = {0x7f00000b, 53};

struct cmsghdr *next_control(const struct msghdr *message, struct cmsghdr *previous) {
  char *start = message->msg_control;
  size_t at = previous == NULL ? 0 : (size_t)((char *)previous - start) + CMSG_ALIGN(previous->cmsg_len);
  if (start == NULL || at + sizeof *previous > message->msg_controllen) return NULL;
  struct cmsghdr *next = (struct cmsghdr *)(start + at);
  return next->cmsg_len < sizeof *next || next->cmsg_len > message->msg_controllen - at ? NULL : next;
}

static long read_byte_value(const struct cmsghdr *control, int *target) {
  int value;
  if (control->cmsg_len != CMSG_LEN(sizeof value)) return -EINVAL;
  memcpy(&value, CMSG_DATA(control), sizeof value);
  if (value < -1 || value > 255) return -EINVAL;
  if (value != -1) *target = value;
  return 0;
}

static long read_controls(const struct msghdr *message, struct datagram *datagram) {
  bool is_ipv6 = datagram->to.address == IPV6_LOOPBACK;
  long error = 0;
  for (struct cmsghdr *control = NULL; error == 0 && (control = next_control(message, control)) != NULL;) {
    int type = control->cmsg_type;
    if (control->cmsg_level != (is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP)) continue;
    if (type == (is_ipv6 ? IPV6_HOPLIMIT : IP_TTL)) error = read_byte_value(control, &datagram->hops);
    else if (!is_ipv6 && type == IP_TOS && control->cmsg_len == CMSG_LEN(1))
      datagram->traffic_class = *CMSG_DATA(control);
    else if (type == (is_ipv6 ? IPV6_TCLASS : IP_TOS)) error = read_byte_value(control, &datagram->traffic_class);
    else if (type != (is_ipv6 ? IPV6_PKTINFO : IP_PKTINFO)) error = -EINVAL;
  }
  return error;
}

static long address_datagram(struct socket *socket, const struct msghdr *message, struct datagram *datagram) {
  bool has_name = message->msg_name != NULL && message->msg_namelen != 0;
  bind_any(socket);
  datagram->to = socket->peer;
  if (!has_name && socket->state != TCP_ESTABLISHED) return -EDESTADDRREQ;
  long error = has_name ? read_address(socket, message->msg_name, message->msg_namelen, true, &datagram->to) : 0;
  if (error < 0) return error;
  if (has_name && datagram->to.port == 0) return -EINVAL;
  long source = source_address(socket, datagram->to.address);
  if (source < 0) return source;
  datagram->from = (struct endpoint){(uint32_t)source, socket->local.port};
  bool is_ipv6 = datagram->to.address == IPV6_LOOPBACK;
  datagram->hops = socket->options[is_ipv6 ? IPV6_HOPS : IPV4_HOPS];
  datagram->traffic_class = socket->options[is_ipv6 ? IPV6_CLASS : IPV4_CLASS];
  return read_controls(message, datagram);
}

static void transmit(const struct socket *socket, struct datagram datagram, const struct iovec *parts) {
  struct endpoint from = datagram.from, to = datagram.to;
  if (is_local(to.address) && !is_same(to, dns_server)) {
    struct socket *receiver = receiver_of(SOCKET_DATAGRAM, from, to);
    if (receiver != NULL) receive_datagram(receiver, datagram, parts);
    else refuse_datagram(from, to);
    return;
  }
  uint32_t is_connected = socket->state == TCP_ESTABLISHED;
  post(
      (struct message){RECORD_DATAGRAM, is_connected, datagram.length, {from.address, from.port, to.address, to.port}});
  append_parts(&shared->network.outbox, parts, 0, datagram.length);
}

long send_datagram(struct socket *socket, const struct msghdr *message, int flags) {
  size_t length = total_length(message->msg_iov, message->msg_iovlen);
  if (flags & MSG_OOB) return -EOPNOTSUPP;
  if (length > MAX_DATAGRAM_BYTES) return -EMSGSIZE;
  if (socket->kind == SOCKET_NETLINK) {
    post((struct message){.kind = RECORD_NETLINK, .id = socket->id, .length = (uint32_t)length});
    append_parts(&shared->network.outbox, message->msg_iov, 0, length);
    /* The kernel answers within the call, so a reader need not wait. Time passes the horizon only in the simulator. */
    if (socket->queued == 0) await_events(socket, EPOLLIN, shared->horizon + 1);
    return (long)length;
  }
  struct datagram datagram = {.length = (uint32_t)length};
  long error = address_datagram(socket, message, &datagram);
  if (error < 0) return error;
  if (socket->error != 0) return take_error(socket);
  if (socket->shut & OUTPUT_SHUT) return -EPIPE;
  transmit(socket, datagram, message->msg_iov);
  wake_watchers(slot_of(socket), EPOLLOUT | EPOLLWRNORM | EPOLLWRBAND);
  return (long)length;
}

/* The ancillary data of a message that is being received. */
struct controls {
  struct msghdr *message;
  size_t room;
};

/* As on Linux, as much of it as fits. */
static void add_control(struct controls *controls, int level, int type, const void *value, size_t size) {
  struct msghdr *message = controls->message;
  size_t room = controls->room - message->msg_controllen;
  if (room < CMSG_LEN(size)) message->msg_flags |= MSG_CTRUNC;
  if (room < sizeof(struct cmsghdr)) return;
  struct cmsghdr header = {.cmsg_len = MIN(room, CMSG_LEN(size)), .cmsg_level = level, .cmsg_type = type};
  char *start = (char *)message->msg_control + message->msg_controllen;
  memcpy(start, &header, sizeof header);
  memcpy(start + sizeof header, value, header.cmsg_len - sizeof header);
  message->msg_controllen += MIN(room, CMSG_SPACE(size));
}

static void write_controls(const struct socket *socket, const struct datagram *datagram, struct msghdr *message) {
  struct controls controls = {message, message->msg_control == NULL ? 0 : message->msg_controllen};
  message->msg_controllen = 0;
  const int *options = socket->options;
  struct timespec time = timespec_of(datagram->time);
  struct timeval coarse = {time.tv_sec, time.tv_nsec / MICROSECOND};
  if (options[WANTS_NANOSECONDS]) add_control(&controls, SOL_SOCKET, SO_TIMESTAMPNS, &time, sizeof time);
  else if (options[WANTS_MICROSECONDS]) add_control(&controls, SOL_SOCKET, SO_TIMESTAMP, &coarse, sizeof coarse);
  int interface = is_local(datagram->from.address) ? 1 : 2;
  struct in6_pktinfo ipv6 = {ipv6_of(datagram->to.address), (unsigned)interface};
  if (options[WANTS_IPV6_ADDRESS]) add_control(&controls, IPPROTO_IPV6, IPV6_PKTINFO, &ipv6, sizeof ipv6);
  const int *hops = &datagram->hops, *class = &datagram->traffic_class;
  if (datagram->to.address == IPV6_LOOPBACK) {
    if (options[WANTS_IPV6_HOPS]) add_control(&controls, IPPROTO_IPV6, IPV6_HOPLIMIT, hops, sizeof(int));
    if (options[WANTS_IPV6_CLASS]) add_control(&controls, IPPROTO_IPV6, IPV6_TCLASS, class, sizeof(int));
    return;
  }
  struct in_addr own = {__builtin_bswap32(datagram->to.address)};
  struct in_pktinfo ipv4 = {interface, own, own};
  if (options[WANTS_IPV4_ADDRESS]) add_control(&controls, IPPROTO_IP, IP_PKTINFO, &ipv4, sizeof ipv4);
  if (options[WANTS_IPV4_HOPS]) add_control(&controls, IPPROTO_IP, IP_TTL, hops, sizeof(int));
  if (options[WANTS_IPV4_CLASS]) add_control(&controls, IPPROTO_IP, IP_TOS, &(uint8_t){(uint8_t) * class}, 1);
}

/* Unlike on a stream, an error comes before the input. A call that would block on a shut socket reads nothing. */
long read_datagram(struct blocking *call, struct msghdr *message) {
  struct socket *socket = call->socket;
  while (socket->error == 0 && socket->queued == 0) {
    if (socket->shut & INPUT_SHUT) return is_blocking(call) ? clear_extras(message) : -EAGAIN;
    long error = await_socket(call, EPOLLIN);
    if (error < 0) return error;
  }
  if (socket->error != 0) return take_error(socket);
  struct datagram datagram;
  peek_bytes(&socket->input, 0, &datagram, sizeof datagram);
  size_t count = MIN(datagram.length, total_length(message->msg_iov, message->msg_iovlen));
  copy_input(socket, sizeof datagram, message, 0, count);
  message->msg_flags = count < datagram.length ? MSG_TRUNC : 0;
  write_address(socket, datagram.from, message->msg_name, &message->msg_namelen);
  write_controls(socket, &datagram, message);
  if ((call->flags & MSG_PEEK) == 0) {
    drop_bytes(&socket->input, sizeof datagram + datagram.length);
    socket->queued--;
  }
  return call->flags & MSG_TRUNC ? (long)datagram.length : (long)count;
}
