/* What both the supervisor and the programs do to the state in `network.h`. */
#pragma once
#include "messages.h"
#include "shared.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/uio.h>

/* In READY_FD, the far end of a token has this in place of a task's id. */
#define TOKEN_TAG 0xffffffffU
#define DEFAULT_HOPS 64

static inline int slot_of(const struct socket *socket) { return (int)(socket - shared->network.sockets); }
static inline bool is_loopback(uint32_t address) { return address >> 24 == 127; }
static inline bool is_local(uint32_t address) { return is_loopback(address) || address == shared->address; }
static inline bool is_same(struct endpoint a, struct endpoint b) { return a.address == b.address && a.port == b.port; }

/* Ends the run. The shim and the supervisor each have their own. */
_Noreturn void exceed_limit(int limit, const char *what);

/* queues.c */

void append_bytes(struct queue *queue, const void *bytes, size_t count);
/* Appends `count` bytes of the parts, after their first `skip`. */
void append_parts(struct queue *queue, const struct iovec *parts, size_t skip, size_t count);
/* Copies `count` bytes, after the queue's first `skip`. */
void peek_bytes(const struct queue *queue, size_t skip, void *bytes, size_t count);
void drop_bytes(struct queue *queue, size_t count);
/* Puts a record into the outbox. Its bytes must follow. */
void post(struct message record);

/* watches.c */

static inline int source_of_epoll(int epoll) { return MAX_SOCKETS + epoll; }
/* Adds it at the end of its source's list. */
struct watch *add_watch(struct watch watch);
void remove_watch(struct watch *watch);
void remove_watches(int source);
/* Whether an epoll instance or a waiting thread watches the source. */
bool is_watched(int source);
/* Puts it on its instance's ready list. Returns whether that woke a thread. */
bool queue_interest(struct watch *interest);
/* Wakes what waits for one of these events, or everything if they are 0. Returns whether that woke a thread. */
bool wake_watchers(int source, uint32_t events);
/* Asks the kernel which awaited descriptors are ready, and which tokens were closed. */
void wake_ready_tasks(void);

/* sockets.c */

struct socket *new_socket(enum socket_kind kind);
/* After the last `close`. */
void close_socket(struct socket *socket);
/* As `poll` reports them. */
uint32_t events_of(struct socket *socket);
size_t send_buffer_of(const struct socket *socket);
size_t receive_buffer_of(const struct socket *socket);
/* Whether packets to this address of the machine reach it. */
bool serves(const struct socket *socket, uint32_t address);
/* The listener or datagram socket that gets a packet, or NULL. */
struct socket *receiver_of(enum socket_kind kind, struct endpoint from, struct endpoint to);
/* `datagram->length` bytes of the parts. It is dropped if the socket has no room. */
void receive_datagram(struct socket *socket, struct datagram datagram, const struct iovec *parts);
/* A datagram from `from` has found no socket at `to`. */
void refuse_datagram(struct endpoint from, struct endpoint to);

/* tcp.c */

/* Tells the simulator how many more connections a listener takes. */
void post_listener(const struct socket *listener);
void post_keep_alive(const struct socket *socket);
/* Adds an established connection to a listener's queue. */
struct socket *queue_connection(struct socket *listener, struct endpoint local, struct endpoint peer);
/* The oldest connection in a listener's queue, which must not be empty. */
struct socket *dequeue_connection(struct socket *listener);
void establish(struct socket *socket);
/* Bytes that it has written, and that the peer's machine has not taken. */
size_t unsent_bytes(const struct socket *socket);
/* Returns false, and arranges a wake-up, if too little of its send buffer is free. */
bool is_writable(struct socket *socket);
/* It is woken when the peer has acknowledged enough. */
void ask_for_room(struct socket *socket);
void on_acknowledged(struct socket *socket);
void send_data(struct socket *socket, const struct iovec *parts, size_t skip, size_t count);
void receive_data(struct socket *socket, const struct iovec *parts, size_t skip, size_t count);
/* The program has read this much of the input. */
void consume_input(struct socket *socket, size_t count);
void send_end(struct socket *socket);
void receive_end(struct socket *socket);
void fail_connection(struct socket *socket, int error);
/* Resets its connection, or those in its queue, and leaves it as if it had never connected or listened. */
void disconnect(struct socket *socket);
bool resets_on_close(const struct socket *socket);
void close_stream(struct socket *socket);
