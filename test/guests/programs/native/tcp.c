#include "loopback.h"
#include <sys/ioctl.h>

static char buffer[65536];

static void check_reset(void) {
  int listener = listening(5), client = connected(SOCK_STREAM), server = accept(listener, NULL, NULL);
  CHECK(write(server, "last", 4) == 4);
  CHECK(setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)) == 0);
  CHECK(close(server) == 0);
  CHECK(events_after(client, 0) == (POLLIN | POLLOUT | POLLRDHUP | POLLERR | POLLHUP));
  CHECK(read(client, buffer, 9) == 4);
  FAILS(read(client, buffer, 9), ECONNRESET);
  CHECK(read(client, buffer, 9) == 0 && (events_after(client, 0) & POLLERR) == 0);
  FAILS(getpeername(client, (struct sockaddr *)buffer, &(socklen_t){16}), ENOTCONN);

  /* After an orderly close, the first write succeeds. */
  client = connected(SOCK_STREAM);
  CHECK(close(accept(listener, NULL, NULL)) == 0 && events_after(client, POLLIN) == (POLLIN | POLLOUT | POLLRDHUP));
  CHECK(write(client, "x", 1) == 1 && events_after(client, 0) & POLLERR);
  CHECK(read(client, buffer, 1) == 0);
  FAILS(send(client, "x", 1, MSG_NOSIGNAL), EPIPE);

  client = connected(SOCK_STREAM);
  CHECK(events_after(listener, POLLIN) == POLLIN && close(listener) == 0);
  FAILS(read(client, buffer, 1), ECONNRESET);
}

static void check_connecting_again(void) {
  int server = bound(SOCK_STREAM), client = socket(AF_INET, SOCK_STREAM, 0);
  CHECK(events_after(client, 0) == (POLLOUT | POLLHUP));
  FAILS(send(client, "x", 1, MSG_NOSIGNAL), EPIPE);
  FAILS(connect(client, ADDRESS(address)), ECONNREFUSED);
  CHECK(listen(server, 1) == 0 && connect(client, ADDRESS(address)) == 0);
  FAILS(connect(client, ADDRESS(address)), EISCONN);
}

static void check_ports(void) {
  CHECK(close(listening(1)) == 0);
  int first = socket(AF_INET, SOCK_STREAM, 0), second = socket(AF_INET, SOCK_STREAM, 0);
  set_option(first, SOL_SOCKET, SO_REUSEADDR, 1);
  set_option(second, SOL_SOCKET, SO_REUSEADDR, 1);
  CHECK(bind(first, ADDRESS(address)) == 0 && bind(second, ADDRESS(address)) == 0 && listen(first, 1) == 0);
  FAILS(listen(second, 1), EADDRINUSE);

  /* The side that closes first keeps the port. */
  int client = connected(SOCK_STREAM), third = socket(AF_INET, SOCK_STREAM, 0);
  CHECK(close(accept(first, NULL, NULL)) == 0 && read(client, buffer, 1) == 0);
  CHECK(close(client) == 0 && close(first) == 0 && close(second) == 0);
  FAILS(bind(third, ADDRESS(address)), EADDRINUSE);
  set_option(third, SOL_SOCKET, SO_REUSEADDR, 1);
  CHECK(bind(third, ADDRESS(address)) == 0);
}

static void check_backlog(void) {
  int listener = listening(1), late = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  connected(SOCK_STREAM);
  connected(SOCK_STREAM);
  usleep(20000);
  FAILS(connect(late, ADDRESS(address)), EINPROGRESS);
  CHECK(poll(&(struct pollfd){late, POLLOUT, 0}, 1, 20) == 0);
  FAILS(connect(late, ADDRESS(address)), EALREADY);
  /* The SYN is repeated after a second. */
  CHECK(accept(listener, NULL, NULL) >= 0 && events_after(late, POLLOUT) == POLLOUT);
}

static void check_options(void) {
  int listener = listening(1), unread;
  set_option(listener, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000);
  set_option(listener, IPPROTO_TCP, TCP_NODELAY, 7);
  set_option(listener, SOL_SOCKET, SO_SNDBUF, 5000);
  FAILS(setsockopt(listener, IPPROTO_TCP, TCP_KEEPCNT, &(int){0}, sizeof(int)), EINVAL);
  FAILS(setsockopt(listener, SOL_SOCKET, 9999, &(int){0}, sizeof(int)), ENOPROTOOPT);
  int client = connected(SOCK_STREAM), server = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
  CHECK(option(server, IPPROTO_TCP, TCP_USER_TIMEOUT) == 3000 && option(server, IPPROTO_TCP, TCP_NODELAY) == 1);
  CHECK(option(server, SOL_SOCKET, SO_SNDBUF) == 10000);
  long sent = 0;
  for (long count; (count = write(server, buffer, sizeof buffer)) > 0;) sent += count;
  CHECK(errno == EAGAIN && sent < 500000);
  CHECK(events_after(client, POLLIN) & POLLIN && ioctl(client, FIONREAD, &unread) == 0 && unread > 0);
  for (long count; sent > 0; sent -= count) CHECK((count = read(client, buffer, sizeof buffer)) > 0);
  CHECK(events_after(server, POLLOUT) == POLLOUT);
}

static void *read_one(void *fd) { return (void *)read(*(int *)fd, buffer, 1); }

/* A blocked call keeps its socket open. */
static void check_close_during_read(void) {
  int listener = listening(1), client = connected(SOCK_STREAM), server = accept(listener, NULL, NULL);
  pthread_t reader;
  void *result;
  pthread_create(&reader, NULL, read_one, &server);
  usleep(200000);
  CHECK(close(server) == 0 && write(client, "x", 1) == 1 && pthread_join(reader, &result) == 0);
  CHECK(!IS_SIMULATED || (result == (void *)1 && read(client, buffer, 1) == 0));
}

/* Each worker keeps its one connection, so all three must be woken. */
static void check_workers(int epoll_flags) {
  int listener = listening(8), clients[3];
  pid_t workers[3];
  for (int at = 0; at < 3; at++) {
    if ((workers[at] = fork()) != 0) continue;
    struct epoll_event event = {.events = EPOLLIN | (uint32_t)epoll_flags};
    int epoll = epoll_create1(0);
    CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &event) == 0);
    if (epoll_flags != 0) CHECK(epoll_wait(epoll, &event, 1, 10000) == 1);
    int fd = accept(listener, NULL, NULL);
    _exit(write(fd, "w", 1) == 1 && read(fd, buffer, 1) == 0 ? 0 : 1);
  }
  usleep(20000);
  for (int at = 0; at < 3; at++) CHECK(read(clients[at] = connected(SOCK_STREAM), buffer, 1) == 1);
  for (int at = 0; at < 3; at++) CHECK(close(clients[at]) == 0);
  for (int at = 0; at < 3; at++) CHECK(status_of(workers[at]) == 0);
}

static int ready_count(int epoll, int timeout) {
  struct epoll_event events[4];
  return epoll_wait(epoll, events, 4, timeout);
}

static void check_epoll(void) {
  int listener = listening(1), client = connected(SOCK_STREAM), server = accept(listener, NULL, NULL);
  int epoll = epoll_create1(0), outer = epoll_create1(0), copy = dup(epoll);
  struct epoll_event event = {.events = EPOLLIN | EPOLLONESHOT};
  CHECK(epoll_ctl(epoll, EPOLL_CTL_ADD, server, &event) == 0);
  FAILS(epoll_ctl(copy, EPOLL_CTL_ADD, server, &event), EEXIST);
  CHECK(close(epoll) == 0 && epoll_ctl(outer, EPOLL_CTL_ADD, copy, &(struct epoll_event){.events = EPOLLIN}) == 0);
  CHECK(ready_count(outer, 0) == 0 && write(client, "a", 1) == 1 && ready_count(outer, 10000) == 1);
  CHECK(events_after(copy, POLLIN) == POLLIN && ready_count(copy, 0) == 1);
  CHECK(write(client, "b", 1) == 1 && ready_count(copy, 20) == 0 && ready_count(outer, 0) == 0);

  event.events = EPOLLIN | EPOLLET;
  CHECK(epoll_ctl(copy, EPOLL_CTL_MOD, server, &event) == 0 && ready_count(copy, 0) == 1 && ready_count(copy, 0) == 0);
  CHECK(write(client, "c", 1) == 1 && ready_count(copy, 10000) == 1);

  /* An interest ends with the socket's last descriptor. */
  event.events = EPOLLIN;
  int other = dup(server);
  CHECK(epoll_ctl(copy, EPOLL_CTL_MOD, server, &event) == 0 && close(server) == 0 && ready_count(copy, 0) == 1);
  CHECK(close(other) == 0 && ready_count(copy, 0) == 0);

  /* More instances than the simulator has room for at once. */
  for (int round = 0; round < 9000; round++) {
    CHECK((epoll = epoll_create1(0)) >= 0 && epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &event) == 0);
    CHECK(close(epoll) == 0);
  }
}

int main(void) {
  check_reset();
  check_connecting_again();
  check_ports();
  check_backlog();
  check_options();
  check_close_during_read();
  check_workers(0);
  check_workers(EPOLLEXCLUSIVE);
  check_epoll();
  return passed();
}
