/*
 * The state of one simulated machine, in memory that its processes share with their supervisor. Exactly one of their
 * threads has the turn, and only that thread touches this memory, so nothing here needs a lock.
 */
#pragma once
#include "tree.h"
#include "attributes.h"
#include "mailbox.h"
#include <signal.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NEVER INT64_MAX
#define MICROSECOND 1000LL
#define MILLISECOND 1000000LL
#define SECOND 1000000000LL
#define PAGE 4096
#define COUNT(array) ((int)(sizeof(array) / sizeof *(array)))
#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))

#define MAX_TASKS 4096
#define MAX_PROCESSES 1024
#define MAX_TIMERS 2048
#define MAX_QUEUED_SIGNALS 1024
#define MAX_PIDFDS 1024
#define MAX_PATH 4096
#define SIGNALS 64
#define MAX_PROCESSORS 1024
enum { ANY_PROCESSOR = -1, UNKNOWN_PROCESSOR = -2 };

/* A program has the descriptors below MAX_DESCRIPTORS. Ours come after them, and it cannot close them. */
#define MAX_DESCRIPTORS 2048
enum { SHARED_FD = MAX_DESCRIPTORS, CONTROL_FD, READY_FD, SHIM_FD, VDSO_FD, CARRY_FD, FIRST_WATCH_FD };
#define DESCRIPTOR_LIMIT 4096

/* Every process has the same layout, so that addresses are the same in every run. */
#define EXECUTABLE_ADDRESS 0x555500000000
#define SHARED_ADDRESS 0x590000000000
#define VDSO_ADDRESS 0x591000000000
#define INTERPRETER_ADDRESS 0x592000000000
#define STACK_TOP 0x593000000000
#define LISTING_ADDRESS 0x594000000000
#define SHIM_ADDRESS 0x5a0000000000
#define SHIM_BYTES 0x100000
#define HEAP_ADDRESS (SHIM_ADDRESS + 0x48000000)
#define MAPPINGS_TOP 0x6f0000000000
#define STACK_BYTES (8 << 20)

/* What a program sees. Unless the first process is itself process 1, its parent is 1, which does not exist. */
#define FIRST_PROCESS_ID 7
#define USER_ID 1000

/* A program that polls must not keep the clock still: it sleeps once it has done this much work at one instant. */
#define WORK_PER_INSTANT 20000

/*
 * A sleep of less than this ends without a visit to the simulator, so the clock may be this much ahead of it.
 * Go's monitor thread sleeps for 20 µs after every event. Linux's timers have the same slack.
 */
#define TIMER_SLACK (50 * MICROSECOND)

#define SIGNAL_BIT(signal) (1ULL << ((signal)-1))

/* The kernel's `struct sigaction`, which differs from the C library's. */
struct action {
  uintptr_t handler;
  unsigned long flags;
  uintptr_t restorer;
  uint64_t mask;
};

/* The fields of `siginfo_t` that describe a pending signal. For a timer they are its name and its overruns. */
struct origin {
  int code, sender, status;
  uint64_t value;
  uint32_t user;
};

/* A real-time signal that waits behind another of its number. `task` is 0 if it is for the whole process. */
struct queued {
  int process, task, signal;
  struct origin origin;
};

/* The pipe that stands for it, and the id of the process, which is 0 if the slot is free. */
struct pidfd {
  uint64_t device, inode;
  int process;
};

enum process_state { PROCESS_FREE, PROCESS_ALIVE, PROCESS_ZOMBIE };

struct process {
  enum process_state state;
  /* Simulated ids, except `real_id`. Every process is really a child of the supervisor. */
  int id, parent, group, session, real_id;
  /* As `wait` reports it. While the process lives, a stop or a continuation that it has not reported yet, or 0. */
  int status;
  bool is_stopped, is_subreaper;
  /* The thread whose end sends it `death_signal`, unless that is 0. */
  int parent_task, death_signal;
  /* In virtual time; see `shim/threads/clocks.c`. */
  int64_t cpu_time, children_cpu_time;
  /* On the steady clock. */
  int64_t started;
  struct process_attributes attributes;
  int executions;
  /* The id of the thread that waits until this process executes a program or ends, or 0. */
  int vfork_parent;
  uint64_t random;
  /* Signals that every thread blocked when they were sent. */
  uint64_t pending;
  /* An eventfd that stands for its signalfd, or -1. */
  int signal_fd;
  uint64_t signal_fd_mask;
  /* A timer or a signal may have made one of its eventfds readable. */
  bool has_events;
  struct action actions[SIGNALS];
  struct origin origins[SIGNALS];
  struct credentials credentials;
  char executable[MAX_PATH];
  char name[16];
};

enum wait { WAIT_OTHER, WAIT_FUTEX, WAIT_CHILD, WAIT_SYNC };

/* The fault `stall` suspends the thread that makes the last of `calls`. They count from the next input. */
struct stall {
  int fault, calls;
  bool is_counting, counts_all, is_at_mutex;
};

/* A thread. */
struct task {
  /* 0 if the slot is free. */
  int id;
  int real_id;
  int process;
  /* The real processor to which it is confined. */
  int processor;
  /* The futex on which it waits for its turn. */
  uint32_t turn;
  bool is_runnable;
  enum wait wait;
  int64_t deadline;
  /* `awaited` has the signals of a `sigtimedwait`. */
  uint64_t blocked, pending, awaited;
  uintptr_t futex;
  uint32_t futex_bits;
  bool is_futex_private;
  uint64_t futex_order;
  int sync_error;
  /* The `stall` that has suspended it, or 0. */
  int stalled_by;
  /* How often it was paused in a loop since its last system call. */
  int spins;
  /* It sleeps for less than TIMER_SLACK. Linux cannot do that, so the thread only wants to look at memory again soon.
   */
  bool is_polling;
  int *id_to_clear;
  void *robust_list;
  /* Set while it waits after a command of a snapshot. */
  void *parked;
  /* See `shim/threads/carriers.c`. Its stack pointer, while it waits and any real thread of its process may continue it. */
  void *saved_stack;
  /* 1 more than the slot of the thread whose real thread runs it, or 0 if that is its own. */
  int carrier;
  /* Either keeps it on its own real thread. */
  bool is_pinned, may_have_real_signal;
  /* As of its latest call. */
  stack_t signal_stack;
  int64_t cpu_time, started;
  struct task_attributes attributes;
  /* The call that it is in, until the trace has shown it. */
  const void *traced_call;
};

enum timer_kind { TIMER_FREE, TIMER_ALARM, TIMER_POSIX, TIMER_DESCRIPTOR };

struct timer {
  enum timer_kind kind;
  /* `name` is a POSIX timer's id or an eventfd. `task` is the id of the thread to signal, or 0. */
  int process, name, clock, signal, task;
  uint64_t value, expirations;
  int64_t deadline, interval;
  /* A timer of CPU time has no deadline. It has this much left, or 0, of the time of `cpu_task` or else its process. */
  int64_t cpu_left;
  int cpu_task, overruns;
};

#include "network.h"
#include "disk.h"
#include "marks.h"

/* Process 1 is only an entry in /proc, or an init that passes signals to the first process, or that process itself. */
enum init { INIT_ABSENT, INIT_FORWARDS, INIT_IS_FIRST };

/* What OP_SETTINGS has set for a boot. */
struct settings {
  enum init init;
  bool is_stdin_open, has_published_ports;
  int limit_count;
  struct given_limit {
    uint64_t resource;
    struct limit limit;
  } limits[RESOURCES];
};

struct shared {
  /* Virtual time in nanoseconds. */
  int64_t steady, wall;
  /* How far `steady` may advance in this request. */
  int64_t horizon;
  /* For scheduling. Each process has its own generator for `getrandom`. */
  uint64_t random;
  uint64_t boot_seed, cycles, last_order;
  /* At this instant. */
  int work, unlocks;
  /* How often in a row a thread has been made to pause, and until when. */
  int64_t pauses, pause_end;
  /* Since the boot. */
  uint32_t system_calls;
  /* A bit for each of `io_setup` and `io_uring_setup`, if it was called and is missing. */
  uint32_t missing_calls;
  /* How many of the latest system calls in a row were sleeps of polling threads. */
  uint32_t idle_polls;
  /* The running thread is delayed when this many more calls have been made; never if 0. */
  int calls_until_delay;
  struct stall stall;
  bool reports_file_steps;
  bool may_preempt, is_disk_full, reports_inputs, has_filter, has_moved_folder;
  bool traces_calls;
  /* See `shim/threads/carriers.c`. */
  bool has_carriers;
  int supervisor_id, real_user, last_id;
  /* The kernel's page size, which on arm64 may be a multiple of PAGE. */
  uintptr_t page_bytes;
  uint32_t address;
  char host_name[65];
  struct settings settings;
  /* Real paths. Programs may write only below the second, which is `disk` in the first. */
  char private_folder[1000], writable_folder[1024];

  /* The real processor on which this request runs. Nothing that a program sees depends on it. */
  int processor;
  uint64_t allowed_processors[MAX_PROCESSORS / 64];

  /* The task that has the turn. */
  int current;
  /* In each table, no slot from its count on is in use. */
  int task_count, process_count, timer_count;
  int queued_count, pidfd_count;
  int cpuid_count;
  struct cpuid {
    uint32_t leaf, subleaf, registers[4];
  } cpuids[128];
  struct tree tree;
  struct task tasks[MAX_TASKS];
  struct timer timers[MAX_TIMERS];
  struct queued queued[MAX_QUEUED_SIGNALS];
  struct pidfd pidfds[MAX_PIDFDS];
  struct process processes[MAX_PROCESSES];
  /* Since the boot. Either keeps some states from being saved. */
  bool has_unusual_clone, has_watched_files;
  int restored_peer_count;
  struct restored_peer restored_peers[MAX_RESTORED_PEERS];
  struct marks marks;
  struct network network;
  struct disk disk;
  /* A snapshot has everything before it. */
  struct mailbox mailbox;
};

#ifdef IN_SUPERVISOR
extern struct shared *shared;
#else
#define shared ((struct shared *)SHARED_ADDRESS)
#endif

#define EACH(type, one, table, count) for (struct type *one = shared->table; one < shared->table + shared->count; one++)
#define EACH_TASK(one) EACH(task, one, tasks, task_count)
#define EACH_PROCESS(one) EACH(process, one, processes, process_count)
#define EACH_PIDFD(one) EACH(pidfd, one, pidfds, pidfd_count)
#define EACH_TIMER(one) EACH(timer, one, timers, timer_count)

static inline int first_process_id(void) { return shared->settings.init == INIT_IS_FIRST ? 1 : FIRST_PROCESS_ID; }
static inline struct task *current_task(void) { return &shared->tasks[shared->current]; }
static inline struct process *process_of(const struct task *task) { return &shared->processes[task->process]; }
static inline struct process *current_process(void) { return process_of(current_task()); }
static inline struct task *carrier_of(struct task *task) {
  int carrier = task->carrier;
  return carrier == 0 ? task : &shared->tasks[carrier - 1];
}
static inline bool belongs_to(const struct task *task, const struct process *process) {
  return task->id != 0 && process_of(task) == process;
}

/* SplitMix64. */
static inline uint64_t next_random(uint64_t *state) {
  uint64_t z = (*state += 0x9e3779b97f4a7c15);
  z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
  z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
  return z ^ (z >> 31);
}

static inline int64_t random_below(int64_t bound) { return (int64_t)(next_random(&shared->random) % (uint64_t)bound); }
