/* Socket options. Those of `enum option`, timeouts and lingering take effect. The others are only remembered. */
#include "../shim.h"
#include <limits.h>
#include <linux/netlink.h>

/* net.core.wmem_max and rmem_max, and the least that Linux sets. */
#define MAX_BUFFER_BYTES 212992
#define MIN_SEND_BUFFER 4608
#define MIN_RECEIVE_BUFFER 2304
#define TCP_INFO_BYTES 232
#define SEGMENT_BYTES 1448

enum type { FLAG, NUMBER, /* Its value is not an int, and is not kept. */ OPAQUE };

#define ANY NUMBER, 0, INT_MIN, INT_MAX
/* clang-format off */
static const struct definition {
  int level, name;
  enum type type;
  int initial, least, most;
} definitions[] = {
    [REUSE_ADDRESS] = {SOL_SOCKET, SO_REUSEADDR, FLAG},
    [REUSE_PORT] = {SOL_SOCKET, SO_REUSEPORT, FLAG},
    [BROADCAST] = {SOL_SOCKET, SO_BROADCAST, FLAG},
    [KEEP_ALIVE] = {SOL_SOCKET, SO_KEEPALIVE, FLAG},
    [KEEP_IDLE] = {SOL_TCP, TCP_KEEPIDLE, NUMBER, 7200, 1, 32767},
    [KEEP_INTERVAL] = {SOL_TCP, TCP_KEEPINTVL, NUMBER, 75, 1, 32767},
    [KEEP_PROBES] = {SOL_TCP, TCP_KEEPCNT, NUMBER, 9, 1, 127},
    [USER_TIMEOUT] = {SOL_TCP, TCP_USER_TIMEOUT, NUMBER, 0, 0, INT_MAX},
    [SEND_BUFFER] = {SOL_SOCKET, SO_SNDBUF, ANY},
    [RECEIVE_BUFFER] = {SOL_SOCKET, SO_RCVBUF, ANY},
    [LOW_WATER] = {SOL_SOCKET, SO_RCVLOWAT, NUMBER, 1, INT_MIN, INT_MAX},
    [IPV6_ONLY] = {SOL_IPV6, IPV6_V6ONLY, FLAG},
    [IPV4_HOPS] = {SOL_IP, IP_TTL, NUMBER, DEFAULT_HOPS, -1, 255},
    [IPV4_CLASS] = {SOL_IP, IP_TOS, ANY},
    [IPV6_HOPS] = {SOL_IPV6, IPV6_UNICAST_HOPS, NUMBER, DEFAULT_HOPS, -1, 255},
    [IPV6_CLASS] = {SOL_IPV6, IPV6_TCLASS, NUMBER, 0, -1, 255},
    [WANTS_MICROSECONDS] = {SOL_SOCKET, SO_TIMESTAMP, FLAG},
    [WANTS_NANOSECONDS] = {SOL_SOCKET, SO_TIMESTAMPNS, FLAG},
    [WANTS_IPV4_ADDRESS] = {SOL_IP, IP_PKTINFO, FLAG},
    [WANTS_IPV4_HOPS] = {SOL_IP, IP_RECVTTL, FLAG},
    [WANTS_IPV4_CLASS] = {SOL_IP, IP_RECVTOS, FLAG},
    [WANTS_IPV6_ADDRESS] = {SOL_IPV6, IPV6_RECVPKTINFO, FLAG},
    [WANTS_IPV6_HOPS] = {SOL_IPV6, IPV6_RECVHOPLIMIT, FLAG},
    [WANTS_IPV6_CLASS] = {SOL_IPV6, IPV6_RECVTCLASS, FLAG},

    {SOL_SOCKET, SO_DEBUG, FLAG}, {SOL_SOCKET, SO_DONTROUTE, FLAG}, {SOL_SOCKET, SO_OOBINLINE, FLAG},
    {SOL_SOCKET, SO_NO_CHECK, FLAG}, {SOL_SOCKET, SO_PRIORITY, ANY}, {SOL_SOCKET, SO_PASSCRED, FLAG},
    {SOL_SOCKET, SO_MARK, ANY}, {SOL_SOCKET, SO_RXQ_OVFL, FLAG}, {SOL_SOCKET, SO_BUSY_POLL, ANY},
    {SOL_SOCKET, SO_INCOMING_CPU, ANY}, {SOL_SOCKET, SO_MAX_PACING_RATE, ANY}, {SOL_SOCKET, SO_BINDTODEVICE, OPAQUE},
    {SOL_SOCKET, SO_ATTACH_FILTER, OPAQUE}, {SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, OPAQUE},

    {SOL_TCP, TCP_NODELAY, FLAG}, {SOL_TCP, TCP_CORK, FLAG}, {SOL_TCP, TCP_QUICKACK, FLAG, 1},
    {SOL_TCP, TCP_MAXSEG, NUMBER, SEGMENT_BYTES, 0, 32767}, {SOL_TCP, TCP_SYNCNT, NUMBER, 6, 1, 127},
    {SOL_TCP, TCP_LINGER2, NUMBER, 60, INT_MIN, INT_MAX}, {SOL_TCP, TCP_DEFER_ACCEPT, ANY},
    {SOL_TCP, TCP_WINDOW_CLAMP, ANY}, {SOL_TCP, TCP_FASTOPEN, ANY}, {SOL_TCP, TCP_FASTOPEN_CONNECT, FLAG},
    {SOL_TCP, TCP_NOTSENT_LOWAT, ANY}, {SOL_TCP, TCP_THIN_LINEAR_TIMEOUTS, FLAG}, {SOL_TCP, TCP_CONGESTION, OPAQUE},

    {SOL_IP, IP_OPTIONS, OPAQUE}, {SOL_IP, IP_MTU_DISCOVER, NUMBER, 1, 0, 5}, {SOL_IP, IP_RECVERR, FLAG},
    {SOL_IP, IP_FREEBIND, FLAG}, {SOL_IP, IP_BIND_ADDRESS_NO_PORT, FLAG}, {SOL_IP, IP_MINTTL, NUMBER, 0, 0, 255},
    {SOL_IP, IP_MULTICAST_TTL, NUMBER, 1, -1, 255}, {SOL_IP, IP_MULTICAST_LOOP, FLAG, 1},
    {SOL_IP, IP_MULTICAST_ALL, FLAG, 1}, {SOL_IP, IP_MULTICAST_IF, OPAQUE}, {SOL_IP, IP_ADD_MEMBERSHIP, OPAQUE},
    {SOL_IP, IP_DROP_MEMBERSHIP, OPAQUE}, {SOL_IP, IP_ADD_SOURCE_MEMBERSHIP, OPAQUE},
    {SOL_IP, IP_DROP_SOURCE_MEMBERSHIP, OPAQUE}, {SOL_IP, MCAST_JOIN_GROUP, OPAQUE}, {SOL_IP, MCAST_LEAVE_GROUP, OPAQUE},

    {SOL_IPV6, IPV6_MTU_DISCOVER, NUMBER, 1, 0, 5}, {SOL_IPV6, IPV6_MTU, ANY}, {SOL_IPV6, IPV6_RECVERR, FLAG},
    {SOL_IPV6, IPV6_DONTFRAG, FLAG}, {SOL_IPV6, IPV6_RECVPATHMTU, FLAG}, {SOL_IPV6, IPV6_MULTICAST_IF, ANY},
    {SOL_IPV6, IPV6_MULTICAST_HOPS, NUMBER, 1, -1, 255}, {SOL_IPV6, IPV6_MULTICAST_LOOP, FLAG, 1},
    {SOL_IPV6, IPV6_MULTICAST_ALL, FLAG, 1}, {SOL_IPV6, IPV6_JOIN_GROUP, OPAQUE}, {SOL_IPV6, IPV6_LEAVE_GROUP, OPAQUE},
    {SOL_IPV6, MCAST_JOIN_GROUP, OPAQUE}, {SOL_IPV6, MCAST_LEAVE_GROUP, OPAQUE},

    {SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, OPAQUE}, {SOL_NETLINK, NETLINK_PKTINFO, FLAG},
    {SOL_NETLINK, NETLINK_EXT_ACK, FLAG}, {SOL_NETLINK, NETLINK_GET_STRICT_CHK, FLAG},
};
/* clang-format on */
_Static_assert(COUNT(definitions) <= MAX_OPTIONS, "A socket has no room for its options.");

void set_default_options(struct socket *socket) {
  for (int at = 0; at < COUNT(definitions); at++) socket->options[at] = definitions[at].initial;
}

static bool has_level(const struct socket *socket, int level) {
  switch (level) {
  case SOL_SOCKET: return true;
  case SOL_TCP: return socket->kind == SOCKET_STREAM;
  case IPPROTO_UDP: return socket->kind == SOCKET_DATAGRAM;
  case SOL_IP: return socket->kind != SOCKET_NETLINK;
  case SOL_IPV6: return socket->family == AF_INET6;
  default: return level == SOL_NETLINK && socket->kind == SOCKET_NETLINK;
  }
}

/* -1 if there is no such option. */
static int find_option(int level, int name) {
  for (int at = 0; at < COUNT(definitions); at++)
    if (definitions[at].level == level && definitions[at].name == name) return at;
  return -1;
}

/* Linux doubles the size of a buffer, to allow for its bookkeeping. */
static int stored_value(int option, int value) {
  const struct definition *definition = &definitions[option];
  int doubled = 2 * (int)MIN((unsigned)value, MAX_BUFFER_BYTES);
  switch (option) {
  case SEND_BUFFER: return MAX(doubled, MIN_SEND_BUFFER);
  case RECEIVE_BUFFER: return MAX(doubled, MIN_RECEIVE_BUFFER);
  case LOW_WATER: return value < 0 ? INT_MAX : MAX(value, 1);
  case IPV4_CLASS: return value & 255;
  }
  if (definition->type == FLAG) return value != 0;
  return value == -1 && definition->least == -1 ? definition->initial : value;
}

static long set_option(struct socket *socket, int option, const void *buffer, socklen_t length) {
  const struct definition *definition = &definitions[option];
  if (definition->type == OPAQUE) return 0;
  int value = 0;
  /* Options of IPv4 also take a byte. */
  if (length < sizeof value && definition->level != SOL_IP) return -EINVAL;
  memcpy(&value, buffer, length < sizeof value ? MIN(length, 1) : sizeof value);
  if (definition->type == NUMBER && (value < definition->least || value > definition->most)) return -EINVAL;
  if ((option == IPV6_ONLY && socket->has_port) || (option == IPV4_HOPS && value == 0)) return -EINVAL;
  socket->options[option] = stored_value(option, value);
  bool is_remote = socket->kind == SOCKET_STREAM && socket->id != 0 && socket->state != TCP_LISTEN;
  if (is_remote && option >= KEEP_ALIVE && option <= USER_TIMEOUT) post_keep_alive(socket);
  if (option == SEND_BUFFER) on_acknowledged(socket);
  if (option == LOW_WATER) wake_watchers(slot_of(socket), EPOLLIN | EPOLLRDNORM);
  return 0;
}

static long set_timeout(int64_t *timeout, const void *buffer, socklen_t length) {
  struct timeval value;
  if (length < sizeof value) return -EINVAL;
  memcpy(&value, buffer, sizeof value);
  if (value.tv_usec < 0 || value.tv_usec >= SECOND / MICROSECOND) return -EDOM;
  /* A negative timeout has always passed. */
  *timeout = value.tv_sec < 0 ? 1 : nanoseconds_of(&(struct timespec){value.tv_sec, value.tv_usec * MICROSECOND});
  if (*timeout == NEVER) *timeout = 0;
  return 0;
}

static long set_linger(struct socket *socket, const void *buffer, socklen_t length) {
  struct linger value;
  if (length < sizeof value) return -EINVAL;
  memcpy(&value, buffer, sizeof value);
  socket->lingers = value.l_onoff != 0;
  if (socket->lingers) socket->linger_seconds = value.l_linger < 0 ? INT_MAX : value.l_linger;
  return 0;
}

long sys_setsockopt(const struct call *call) {
  struct socket *socket = socket_at((int)call->arguments[0]);
  if (socket == NULL) return (int)call->arguments[0] >= MAX_DESCRIPTORS ? -EBADF : pass_through(call);
  int level = (int)call->arguments[1], name = (int)call->arguments[2];
  const void *buffer = (const void *)call->arguments[3];
  socklen_t length = (socklen_t)call->arguments[4];
  if ((int)length < 0) return -EINVAL;
  if (buffer == NULL && length > 0) return length < sizeof(int) ? -EINVAL : -EFAULT;
  if (level == SOL_SOCKET) {
    if (name == SO_RCVTIMEO) return set_timeout(&socket->receive_timeout, buffer, length);
    if (name == SO_SNDTIMEO) return set_timeout(&socket->send_timeout, buffer, length);
    if (name == SO_LINGER) return set_linger(socket, buffer, length);
    if (name == SO_SNDBUFFORCE || name == SO_RCVBUFFORCE) return -EPERM;
  }
  int option = has_level(socket, level) ? find_option(level, name) : -1;
  return option < 0 ? -ENOPROTOOPT : set_option(socket, option, buffer, length);
}

union value {
  int number;
  struct timeval time;
  struct linger linger;
  struct ucred credentials;
  struct tcp_info info;
  char bytes[TCP_INFO_BYTES];
};

/* The next three return the size of the value, or -1 if the option is another. */

static long number_value(union value *value, long number) {
  value->number = (int)number;
  return sizeof value->number;
}

static long socket_value(struct socket *socket, int name, union value *value) {
  int64_t timeout = name == SO_RCVTIMEO ? socket->receive_timeout : socket->send_timeout;
  bool is_stream = socket->kind == SOCKET_STREAM, is_netlink = socket->kind == SOCKET_NETLINK;
  switch (name) {
  case SO_ERROR: return number_value(value, -take_error(socket));
  case SO_TYPE: return number_value(value, is_stream ? SOCK_STREAM : is_netlink ? SOCK_RAW : SOCK_DGRAM);
  case SO_DOMAIN: return number_value(value, socket->family);
  case SO_PROTOCOL: return number_value(value, is_stream ? IPPROTO_TCP : is_netlink ? NETLINK_ROUTE : IPPROTO_UDP);
  case SO_ACCEPTCONN: return number_value(value, socket->state == TCP_LISTEN);
  case SO_SNDBUF: return number_value(value, (long)send_buffer_of(socket));
  case SO_RCVBUF: return number_value(value, (long)receive_buffer_of(socket));
  case SO_SNDLOWAT: return number_value(value, 1);
  case SO_LINGER: value->linger = (struct linger){socket->lingers, socket->linger_seconds}; return sizeof value->linger;
  case SO_PEERCRED: value->credentials = (struct ucred){0, (uid_t)-1, (gid_t)-1}; return sizeof value->credentials;
  case SO_RCVTIMEO:
  case SO_SNDTIMEO:
    value->time = (struct timeval){timeout / SECOND, timeout % SECOND / MICROSECOND};
    return sizeof value->time;
  default: return -1;
  }
}

static long tcp_value(const struct socket *socket, int name, union value *value) {
  if (name == TCP_CONGESTION) {
    append(value->bytes, sizeof value->bytes, "cubic");
    return 16;
  }
  if (name != TCP_INFO) return -1;
  value->info.tcpi_state = (uint8_t)socket->state;
  value->info.tcpi_snd_mss = value->info.tcpi_rcv_mss = SEGMENT_BYTES;
  /* Servers read the length and the limit of a listener's queue from these. */
  value->info.tcpi_unacked = (uint32_t)socket->queued;
  value->info.tcpi_sacked = (uint32_t)socket->backlog;
  return sizeof value->bytes;
}

long sys_getsockopt(const struct call *call) {
  struct socket *socket = socket_at((int)call->arguments[0]);
  if (socket == NULL) return get_unix_option(call);
  int level = (int)call->arguments[1], name = (int)call->arguments[2];
  void *buffer = (void *)call->arguments[3];
  socklen_t *length = (socklen_t *)call->arguments[4];
  if (!has_level(socket, level)) return socket->family == AF_INET ? -EOPNOTSUPP : -ENOPROTOOPT;
  if (length == NULL || (buffer == NULL && *length > 0)) return -EFAULT;
  if ((int)*length < 0) return -EINVAL;
  union value value = {.bytes = {0}};
  long size = -1;
  if (level == SOL_SOCKET) size = socket_value(socket, name, &value);
  if (level == SOL_TCP) size = tcp_value(socket, name, &value);
  if (size < 0) {
    int option = find_option(level, name);
    if (option < 0) return -ENOPROTOOPT;
    bool is_empty = definitions[option].type == OPAQUE && !(level == SOL_IP && name == IP_MULTICAST_IF);
    size = is_empty ? 0 : number_value(&value, socket->options[option]);
  }
  *length = MIN(*length, (socklen_t)size);
  memcpy(buffer, &value, *length);
  return 0;
}
