/* How the supervisor directs parked threads and frozen processes while it saves or resumes. See `../snapshot`. */
#pragma once
#include <stdint.h>

/* The value of a thread's `turn` that asks it to carry out the command in the mailbox. */
#define COMMAND_TURN 2
#define MAX_FROZEN 4096
/* Where a frozen process keeps its copies of shared memory. */
#define STASH_ADDRESS 0x570000000000

/* The comments give the values. */
enum command {
  COMMAND_PREPARE, /* Answers whether a real signal is pending. */
  COMMAND_CALLS,
  COMMAND_FREEZE, /* the slot of `frozen`. The copy answers with its id. */
  COMMAND_COPY,   /* target, source, bytes. Copies the resident pages, and answers with their size. */
  COMMAND_THAW,   /* process group, or 0 for a new one. The copy answers with its id. */
  COMMAND_REVIVE, /* Creates the process's other threads. */
};

/* No snapshot includes it. */
struct mailbox {
  /* Futexes: of the supervisor, and of each frozen process. */
  uint32_t done, frozen[MAX_FROZEN];
  enum command command;
  long values[3], result;
  int call_count;
  /* They stop at the first error, which is the answer. */
  struct remote_call {
    long number, arguments[6];
  } calls[512];
  char data[65536] __attribute__((aligned(16)));
};

/* The supervisor has created this Unix socket again, so the kernel names the wrong process as its peer. */
struct restored_peer {
  uint64_t inode;
  int real_id;
};

#define MAX_RESTORED_PEERS 1024
