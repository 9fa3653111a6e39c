/* What a new process or thread inherits from its creator. */
#pragma once
#include <stdbool.h>
#include <stdint.h>

#define RESOURCES 16
#define COMM_BYTES 16

struct process_attributes {
  struct limit {
    uint64_t soft, hard;
  } limits[RESOURCES];
  unsigned personality;
  /* That of its main thread, which a zombie still shows. */
  char comm[COMM_BYTES];
  bool is_undumpable;
};

/* They are kept and reported, and do not affect the choice of a thread. */
struct task_attributes {
  int nice, policy, io_priority;
  bool resets_on_fork;
  /* Its name, as `ps` shows it. */
  char comm[COMM_BYTES];
  /* 0 for the default. */
  long timer_slack;
};
