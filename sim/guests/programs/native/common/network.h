/*
 * The Internet sockets of one machine. A socket's whole state is here, with its buffers and its readiness, and follows
 * Linux's `tcp.c` and `af_inet.c`. The program's descriptor is only a token: one end of a Unix socket pair that carries
 * no data. The kernel copies it on `fork`, `dup` and SCM_RIGHTS, and hangs up the other end after the last `close`.
 *
 * Two sockets of one machine exchange data directly, within the sender's system call, as on Linux's loopback interface.
 * Everything else goes through the outbox to the simulator's TCP, which retransmits and keeps connections alive.
 */
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define MAX_SOCKETS 8192
#define MAX_EPOLLS 8192
#define MAX_WATCHES 65536
#define MAX_TIME_WAITS 8192
#define MAX_UNIX_NAMES 65536
#define MAX_OPTIONS 96
#define CHUNK_BYTES 4096
#define MAX_CHUNKS 262144

#define LOOPBACK 0x7f000001
/* Stands for ::1. The simulated network is IPv4, and other IPv6 addresses are mapped ones. */
#define IPV6_LOOPBACK 0x7f000006

/* In host byte order. */
struct endpoint {
  uint32_t address, port;
};

/* Bytes in a list of chunks. The first `offset` bytes of the first chunk are gone. */
struct queue {
  int first, last;
  size_t offset, bytes;
};

/* In a socket's input, this precedes the bytes of each datagram. */
struct datagram {
  struct endpoint from, to;
  uint32_t length;
  int hops, traffic_class;
  int64_t time;
};

enum socket_kind { SOCKET_FREE, SOCKET_STREAM, SOCKET_DATAGRAM, SOCKET_NETLINK };
/* What `connect` has reported so far. It lags behind the TCP state. */
enum phase { PHASE_UNCONNECTED, PHASE_CONNECTING, PHASE_CONNECTED, PHASE_DISCONNECTING };
enum { INPUT_SHUT = 1, OUTPUT_SHUT = 2, BOTH_SHUT = 3 };
/* Values of `partner` that are no slot. */
enum { NO_PARTNER = -1, CLOSED_PARTNER = -2 };

/* The options that take effect. `shim/network/socket-options.c` lists the others after them. */
enum option {
  REUSE_ADDRESS,
  REUSE_PORT,
  BROADCAST,
  KEEP_ALIVE,
  KEEP_IDLE,
  KEEP_INTERVAL,
  KEEP_PROBES,
  USER_TIMEOUT,
  SEND_BUFFER,
  RECEIVE_BUFFER,
  LOW_WATER,
  IPV6_ONLY,
  IPV4_HOPS,
  IPV4_CLASS,
  IPV6_HOPS,
  IPV6_CLASS,
  WANTS_MICROSECONDS,
  WANTS_NANOSECONDS,
  WANTS_IPV4_ADDRESS,
  WANTS_IPV4_HOPS,
  WANTS_IPV4_CLASS,
  WANTS_IPV6_ADDRESS,
  WANTS_IPV6_HOPS,
  WANTS_IPV6_CLASS,
};

struct socket {
  enum socket_kind kind;
  /* The simulator's name for its connection or listener, or 0. Programs create even ids, and the simulator odd ones. */
  uint32_t id;
  /* Of its token. 0 until it is accepted. */
  uint64_t inode;
  /* TCP_CLOSE, TCP_LISTEN and so on. A connected datagram socket is TCP_ESTABLISHED. */
  int state;
  enum phase phase;
  int family, error, shut;
  struct endpoint local, peer;
  /* A socket that has released its port still reports it. What `bind` named is never released. */
  bool has_port, is_port_named, is_address_named;
  /* The peer's FIN has arrived. */
  bool has_peer_ended;
  /* Its last descriptor is closed. It stays while a thread is blocked in a call on it. */
  bool is_abandoned;
  /* A writer has found no room. */
  bool wants_room;
  /* What the simulator was last told of its input. */
  bool is_full, would_reset;
  /* The slot of the other end, if that is on this machine. */
  int partner;
  struct queue input;
  /* Bytes that it has given to the simulator, and that the peer has not acknowledged. */
  size_t unacknowledged;
  /* `queued` counts a listener's connections, or the datagrams in the input. */
  int backlog, queued;
  /* Until it is accepted: its listener's slot, and its place in the queue. Otherwise `order` is 0. */
  int listener;
  uint64_t order;
  bool lingers;
  int linger_seconds;
  /* 0 if there is none. */
  int64_t receive_timeout, send_timeout;
  int options[MAX_OPTIONS];
};

/* A connection that this machine closed first. It keeps its port from being bound. */
struct time_wait {
  struct endpoint local, peer;
  int family;
  bool reuses_address, reuses_port;
  int64_t until;
};

/* A thread's wait for a source, or an epoll instance's interest in it. A source is a socket or an epoll instance. */
struct watch {
  /* In the source's list, and in the instance's list of ready interests. 0 ends a list. */
  int next, next_ready;
  int source;
  uint32_t events;
  /* Of an interest. `epoll` is 0 for a wait. */
  int epoll, fd;
  uint64_t data;
  bool is_queued;
  /* Of a wait. It has ended once the task's entry in `waits` differs. */
  int task;
  uint64_t wait;
  bool keeps_open;
};

/* The part of an epoll instance that is about simulated sockets. The kernel has the rest. */
struct epoll {
  uint32_t id;
  int interests, first_ready, last_ready;
  /* The last wait had no room left for the kernel's events. */
  bool kernel_goes_first;
};

/* `sun_path`. A path's length includes a zero byte, also after the longest one. */
struct unix_name {
  uint32_t length;
  char bytes[109];
};

struct network {
  /* No slot from a count on is in use. Slot 0 of the chunks, the watches and the epoll instances never is. */
  int socket_count, chunk_count, watch_count, epoll_count, unix_name_count;
  int free_chunk, free_watch, abandoned_count;
  uint32_t last_id, last_port, last_epoll_id, last_unix_name;
  uint64_t last_order, time_wait_count;
  /* Records for the simulator. */
  struct queue outbox;
  int watch_lists[MAX_SOCKETS + MAX_EPOLLS];
  /* By task slot. */
  struct task_wait {
    int task_id;
    uint64_t number;
  } waits[MAX_TASKS];
  struct socket sockets[MAX_SOCKETS];
  struct epoll epolls[MAX_EPOLLS];
  struct watch watches[MAX_WATCHES];
  /* A ring. */
  struct time_wait time_waits[MAX_TIME_WAITS];
  struct unix_name unix_names[MAX_UNIX_NAMES];
  int next_chunks[MAX_CHUNKS];
  char chunks[MAX_CHUNKS][CHUNK_BYTES];
};

#define EACH_SOCKET(one) EACH(socket, one, network.sockets, network.socket_count)
/* An entry whose `until` has passed is gone. */
#define EACH_TIME_WAIT(one) \
  for (struct time_wait *one = shared->network.time_waits; \
       one < shared->network.time_waits + MIN(shared->network.time_wait_count, MAX_TIME_WAITS); one++)
