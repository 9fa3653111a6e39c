/* Sockets on the loopback interface. */
#pragma once
#include "check.h"
#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>

#define ADDRESS(name) ((struct sockaddr *)&(name)), sizeof(name)

/* Of the socket that was bound last. */
static struct sockaddr_in address;

static inline void set_option(int fd, int level, int name, int value) {
  CHECK(setsockopt(fd, level, name, &value, sizeof value) == 0);
}

static inline int option(int fd, int level, int name) {
  int value;
  CHECK(getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) == 0);
  return value;
}

static inline int bound(int type) {
  int fd = socket(AF_INET, type, 0);
  address = (struct sockaddr_in){.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  CHECK(bind(fd, ADDRESS(address)) == 0);
  CHECK(getsockname(fd, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0);
  return fd;
}

static inline int listening(int backlog) {
  int fd = bound(SOCK_STREAM);
  CHECK(listen(fd, backlog) == 0);
  return fd;
}

static inline int connected(int type) {
  int fd = socket(AF_INET, type, 0);
  CHECK(connect(fd, ADDRESS(address)) == 0);
  return fd;
}

/* All its events, once it has one of `awaited`. */
static inline int events_after(int fd, short awaited) {
  struct pollfd first = {fd, awaited, 0}, all = {fd, POLLIN | POLLOUT | POLLRDHUP, 0};
  CHECK(poll(&first, 1, 10000) == 1 && poll(&all, 1, 0) >= 0);
  return all.revents;
}
