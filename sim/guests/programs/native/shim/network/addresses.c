/* Converts socket addresses. The simulated network is IPv4, and IPv6 sockets reach it through mapped addresses. */
#include "../shim.h"
#include <linux/netlink.h>

#define MAPPED_PREFIX __builtin_bswap32(0xffff)
/* RFC 2133's address has no scope. */
#define SHORTEST_IPV6_ADDRESS 24

static long read_ipv6(const struct socket *socket, const struct sockaddr_in6 *address, bool is_peer,
                      struct endpoint *endpoint) {
  const uint32_t *words = address->sin6_addr.s6_addr32;
  uint32_t last = __builtin_bswap32(words[3]);
  bool is_mapped = words[2] == MAPPED_PREFIX;
  if (words[0] != 0 || words[1] != 0 || (!is_mapped && (words[2] != 0 || last > 1)))
    return is_peer ? -ENETUNREACH : -EADDRNOTAVAIL;
  if (is_mapped && socket->options[IPV6_ONLY]) return is_peer ? -ENETUNREACH : -EINVAL;
  endpoint->address = !is_mapped && (last == 1 || is_peer) ? IPV6_LOOPBACK : last;
  endpoint->port = __builtin_bswap16(address->sin6_port);
  return 0;
}

static long read_ipv4(const struct socket *socket, const struct sockaddr_in *address, bool is_peer,
                      struct endpoint *endpoint) {
  *endpoint = (struct endpoint){__builtin_bswap32(address->sin_addr.s_addr), __builtin_bswap16(address->sin_port)};
  /* Old programs leave the family out. */
  bool is_implied = address->sin_family == AF_UNSPEC && (is_peer || endpoint->address == 0);
  if (address->sin_family != AF_INET && !is_implied) return -EAFNOSUPPORT;
  return socket->options[IPV6_ONLY] ? -ENETUNREACH : 0;
}

long read_address(const struct socket *socket, const void *address, socklen_t length, bool is_peer,
                  struct endpoint *endpoint) {
  *endpoint = (struct endpoint){0};
  if (length < sizeof(struct sockaddr_in) || length > sizeof(struct sockaddr_storage)) return -EINVAL;
  if (address == NULL) return -EFAULT;
  union {
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
  } copy = {.ipv6 = {0}};
  memcpy(&copy, address, MIN(length, sizeof copy));
  bool may_be_ipv4 = socket->kind == SOCKET_DATAGRAM && is_peer && copy.ipv4.sin_family == AF_INET;
  long error;
  if (socket->family == AF_INET || may_be_ipv4) error = read_ipv4(socket, &copy.ipv4, is_peer, endpoint);
  else if (length < SHORTEST_IPV6_ADDRESS) error = -EINVAL;
  else error = copy.ipv6.sin6_family == AF_INET6 ? read_ipv6(socket, &copy.ipv6, is_peer, endpoint) : -EAFNOSUPPORT;
  if (is_peer && endpoint->address == 0)
    endpoint->address = socket->local.address != 0 ? socket->local.address : LOOPBACK;
  return error;
}

long source_address(const struct socket *socket, uint32_t peer) {
  uint32_t own = socket->local.address;
  if (peer == INADDR_BROADCAST && socket->kind == SOCKET_DATAGRAM && !socket->options[BROADCAST]) return -EACCES;
  if (peer >= INADDR_UNSPEC_GROUP && socket->kind == SOCKET_STREAM) return -ENETUNREACH;
  if (!is_local(own)) return peer == IPV6_LOOPBACK ? IPV6_LOOPBACK : is_loopback(peer) ? LOOPBACK : shared->address;
  if ((own == IPV6_LOOPBACK) != (peer == IPV6_LOOPBACK)) return -EAFNOSUPPORT;
  return is_loopback(own) && !is_local(peer) ? -EINVAL : (long)own;
}

void copy_out(const void *value, socklen_t size, void *address, socklen_t *length) {
  if (address == NULL || length == NULL) return;
  memcpy(address, value, MIN(size, *length));
  *length = size;
}

void write_address(const struct socket *socket, struct endpoint endpoint, void *address, socklen_t *length) {
  uint16_t port = __builtin_bswap16((uint16_t)endpoint.port);
  if (socket->family == AF_NETLINK) {
    struct sockaddr_nl netlink = {.nl_family = AF_NETLINK, .nl_pid = endpoint.port};
    copy_out(&netlink, sizeof netlink, address, length);
  } else if (socket->family == AF_INET) {
    struct sockaddr_in ipv4 = {
        .sin_family = AF_INET, .sin_port = port, .sin_addr = {__builtin_bswap32(endpoint.address)}};
    copy_out(&ipv4, sizeof ipv4, address, length);
  } else {
    struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6, .sin6_port = port, .sin6_addr = ipv6_of(endpoint.address)};
    copy_out(&ipv6, sizeof ipv6, address, length);
  }
}

struct in6_addr ipv6_of(uint32_t address) {
  struct in6_addr ipv6 = {0};
  ipv6.s6_addr32[2] = address == 0 || address == IPV6_LOOPBACK ? 0 : MAPPED_PREFIX;
  ipv6.s6_addr32[3] = __builtin_bswap32(address == IPV6_LOOPBACK ? 1 : address);
  return ipv6;
}
