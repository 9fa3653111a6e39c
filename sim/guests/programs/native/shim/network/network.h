/* The shim's system calls for sockets and polling. `common/network.h` describes the model. */
#pragma once
#include <sys/un.h>

/* sources.c: what a descriptor is. */
enum { NO_SOURCE = -1 };
/* NULL unless it is an Internet or netlink socket. */
struct socket *socket_with(uint64_t inode);
struct socket *socket_at(int fd);
/* 0 unless it is an epoll instance. */
uint32_t epoll_id_at(int fd);
/* Returns a new descriptor for a socket that is yet to be attached with `attach_token`. */
long open_token(int flags, int *far_end);
void attach_token(struct socket *socket, int fd, int far_end);
long sys_epoll_create(int flags);
/* Called when these descriptors are closed or replaced. */
void forget_sources(unsigned first, unsigned last);
/* Closes the sockets whose last descriptor this process has closed. */
void close_forgotten_sockets(void);
/* `close`, with what it does to a lingering socket or an epoll instance. */
long close_descriptor(int fd);

/* polling.c */
/* Whether a read would return at once, if only with an error. */
bool is_readable(int fd);
long await_descriptor(int fd, short events, int64_t deadline);
/* Also keeps the socket open, as a blocked call does on Linux. */
long await_events(struct socket *socket, uint32_t events, int64_t deadline);
/* The result of a wait that began at `start`, when `begin_wait` returned `mask`. */
long finish_polling(uint64_t mask, long result, int64_t start, int64_t deadline);
long sys_poll(struct pollfd *fds, unsigned count, int64_t deadline, const uint64_t *mask);
long sys_select(int count, uint64_t *sets[3], int64_t deadline, const uint64_t *mask);

/* epoll.c */
/* The slot of an instance, which is valid until the thread waits. */
int epoll_with(uint32_t id);
/* Whether it has an event of a simulated socket. */
bool has_ready_socket(int epoll);
void remove_interests(int epoll);
long sys_epoll_ctl(int fd, int operation, int target, const struct epoll_event *event);
long sys_epoll_wait(int fd, struct epoll_event *events, int count, int64_t deadline, const uint64_t *mask);

/* addresses.c */
/* As a peer's address, the unspecified one means the loopback interface. */
long read_address(const struct socket *socket, const void *address, socklen_t length, bool is_peer, struct endpoint *);
void write_address(const struct socket *socket, struct endpoint endpoint, void *address, socklen_t *length);
struct in6_addr ipv6_of(uint32_t address);
/* Truncates the value to `*length`, which becomes its whole size. */
void copy_out(const void *value, socklen_t size, void *address, socklen_t *length);
/* The address from which a socket reaches `peer`, or an error. */
long source_address(const struct socket *socket, uint32_t peer);

/* ports.c */
/* Whether its local address conflicts with another socket's. */
bool is_port_taken(const struct socket *socket);
/* Gives it a port if it has none. */
void bind_any(struct socket *socket);
long bind_to(struct socket *socket, struct endpoint local);

/* sockets.c */
/* A call that may block. `socket` is NULL for a Unix socket, and `deadline` is 0 until the first wait. */
struct blocking {
  int fd, flags;
  struct socket *socket;
  int64_t deadline;
};
bool is_blocking(const struct blocking *call);
/* Waits if the socket blocks. Returns 0 if the call should be tried again. Without events, it only waits a moment. */
long await_socket(struct blocking *call, uint32_t events);
long take_error(struct socket *socket);
long sys_socket(int family, int type, int protocol);
long sys_bind(int fd, const void *address, socklen_t length);
long sys_listen(int fd, int backlog);
long sys_connect(int fd, const void *address, socklen_t length);
long sys_accept(int fd, void *address, socklen_t *length, int flags);
long sys_shutdown(int fd, int how);
long get_address(const struct call *call, bool is_peer);
/* FIONREAD and TIOCOUTQ, for any descriptor. */
long count_bytes(const struct call *call);

/* socket-options.c */
void set_default_options(struct socket *socket);
long sys_setsockopt(const struct call *call);
long sys_getsockopt(const struct call *call);

/* socket-io.c */
/* Copies `count` bytes of the input, after its first `skip`, to the message's parts, after their first `done`. */
void copy_input(const struct socket *socket, size_t skip, const struct msghdr *message, size_t done, size_t count);
/* A received message has no address, ancillary data or flags. Returns 0. */
long clear_extras(struct msghdr *message);
long sys_sendmsg(int fd, struct socket *socket, const struct msghdr *message, int flags);
long sys_recvmsg(int fd, struct socket *socket, struct msghdr *message, int flags);
long sys_sendto(int fd, void *data, size_t size, int flags, void *address, socklen_t length);
long sys_recvfrom(int fd, void *data, size_t size, int flags, void *address, socklen_t *length);
long transfer_messages(int fd, struct mmsghdr *messages, unsigned count, int flags, bool sends);

/* datagrams.c */
/* The control message after `previous`, or the first if that is NULL. NULL at the end, or at a malformed one. */
struct cmsghdr *next_control(const struct msghdr *message, struct cmsghdr *previous);
long send_datagram(struct socket *socket, const struct msghdr *message, int flags);
long read_datagram(struct blocking *call, struct msghdr *message);

/* unix-names.c */
long read_unix_name(const void *address, socklen_t length, struct unix_name *name);
/* An abstract name for a socket that asks for any. */
struct unix_name next_unix_name(void);
/* Its place in the table, or -1. */
int number_of_name(const struct unix_name *name, bool adds);
/* Completes a name for the kernel. */
void append_name_number(char *buffer, size_t size, int number);
/* Turns an address from the kernel into the program's. */
void write_unix_name(const struct sockaddr_un *real, socklen_t real_length, void *address, socklen_t *length);

/* unix-sockets.c */
long bind_unix(int fd, const void *address, socklen_t length);
long connect_unix(int fd, const void *address, socklen_t length);
long accept_unix(int fd, void *address, socklen_t *length, int flags);
long get_unix_address(const struct call *call);
long get_unix_option(const struct call *call);
/* These two do not wait. */
long send_unix(int fd, struct msghdr message, int flags);
long receive_unix(int fd, struct msghdr *message, int flags);
