/* The memory that the supervisor shares with a server's processes. Only the process that has the turn touches it. */
#define _GNU_SOURCE
#include <stdint.h>

#define NEVER INT64_MAX
#define MAX_PROCESSES 1024
/* The supervisor's descriptors that a server inherits. */
#define CACHE_FD 3
#define SHARED_FD 4
/* In the private folder. A process receives its turns over a connection to this socket. */
#define TURN_SOCKET "turns"
#define LOCKSTEP_VARIABLE "SPLITBRAIN_LOCKSTEP"

enum state { FREE, FORKED, ALIVE, EXITED };

struct process {
  enum state state;
  /* The process id that the server sees. */
  int id;
  int real_id;
  int parent;
  /* The client connection that it was forked for, or 0. */
  uint32_t connection;
  int is_runnable;
  /* It waits for a semaphore, so it tries again after any process has posted one. */
  int wants_semaphore;
  /* It flushed a file in this turn, as a commit does. */
  int has_synced;
  int64_t deadline;
};

struct shared {
  /* Virtual time in nanoseconds. */
  int64_t steady, wall;
  uint64_t random;
  uint32_t connecting;
  int last_id;
  /* No slot from this index on is in use. Slot 0 is the server's first process. */
  int slots;
  struct process processes[MAX_PROCESSES];
};

/* SplitMix64. */
static inline uint64_t next_random(uint64_t *state) {
  uint64_t z = (*state += 0x9e3779b97f4a7c15);
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return z ^ (z >> 31);
}
