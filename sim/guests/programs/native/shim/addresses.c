/* Converts socket addresses. The simulated network is IPv4, and IPv6 sockets reach it through mapped addresses. */
#include "shim.h"
#include <linux/netlink.h>
#include <netinet/in.h>

#define MAPPED_PREFIX __builtin_bswap32(0xffff)

static long read_ipv6(const struct socket *socket, const struct sockaddr_in6 *address, struct endpoint *endpoint) {
  const uint32_t *words = address->sin6_addr.s6_addr32;
  uint32_t last = __builtin_bswap32(words[3]);
  if (words[0] != 0 || words[1] != 0 || (words[2] != MAPPED_PREFIX && (words[2] != 0 || last > 1))) return -ENETUNREACH;
  bool is_ipv6_only = words[2] == 0 && (last == 1 || option_of(socket, IPPROTO_IPV6, IPV6_V6ONLY, 0));
  *endpoint = (struct endpoint){is_ipv6_only ? IPV6_LOOPBACK : last, __builtin_bswap16(address->sin6_port)};
  return 0;
}

long read_address(const struct socket *socket, const void *address, socklen_t length, struct endpoint *endpoint) {
  if (address == NULL) return -EFAULT;
  *endpoint = (struct endpoint){0};
  if (socket->kind == SOCKET_NETLINK) return 0;
  if (length < sizeof(struct sockaddr_in)) return -EINVAL;
  union {
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
  } copy = {.ipv6 = {0}};
  memcpy(&copy, address, MIN(length, sizeof copy));
  if (copy.ipv4.sin_family == AF_INET6 && socket->family == AF_INET6) return read_ipv6(socket, &copy.ipv6, endpoint);
  if (copy.ipv4.sin_family != AF_INET) return -EAFNOSUPPORT;
  *endpoint = (struct endpoint){__builtin_bswap32(copy.ipv4.sin_addr.s_addr), __builtin_bswap16(copy.ipv4.sin_port)};
  return 0;
}

static void copy_out(const void *value, socklen_t size, void *address, socklen_t *length) {
  memcpy(address, value, MIN(size, *length));
  *length = size;
}

void write_address(const struct socket *socket, struct endpoint endpoint, void *address, socklen_t *length) {
  if (address == NULL || length == NULL) return;
  uint16_t port = __builtin_bswap16((uint16_t)endpoint.port);
  if (socket->family == AF_NETLINK) {
    struct sockaddr_nl netlink = {.nl_family = AF_NETLINK, .nl_pid = endpoint.port};
    copy_out(&netlink, sizeof netlink, address, length);
  } else if (socket->family == AF_INET) {
    struct sockaddr_in ipv4 = {
        .sin_family = AF_INET, .sin_port = port, .sin_addr = {__builtin_bswap32(endpoint.address)}};
    copy_out(&ipv4, sizeof ipv4, address, length);
  } else {
    struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6, .sin6_port = port};
    uint32_t *words = ipv6.sin6_addr.s6_addr32;
    if (endpoint.address == IPV6_LOOPBACK) words[3] = __builtin_bswap32(1);
    else if (endpoint.address != 0) words[2] = MAPPED_PREFIX, words[3] = __builtin_bswap32(endpoint.address);
    copy_out(&ipv6, sizeof ipv6, address, length);
  }
}
