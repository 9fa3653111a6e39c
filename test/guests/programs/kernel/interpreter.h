/*
 * Runs sequences of system calls, and prints one line for each step. A step is a line such as `p0 listen a 1`: a
 * process, a call and its arguments. Letters name descriptors. An empty line ends a sequence.
 */
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define COUNT(array) ((int)(sizeof(array) / sizeof *(array)))
enum { PROCESSES = 3, PORTS = 3, SLOTS = 26, MAX_ARGUMENTS = 6, LINE = 512 };
/* The conductor ends a blocked call with this signal. Sequences do not use it. */
#define INTERRUPT SIGWINCH

enum progress { IDLE, POSTED, CALLING, RETURNED };

struct worker {
  /* `id` stays when the process has been reaped. After that it may belong to a stranger, and gets no signal. */
  volatile pid_t id, parent;
  volatile bool is_reaped;
  volatile enum progress progress;
  volatile int caught[NSIG];
  sem_t has_step;
  char step[LINE], result[LINE];
};

/* Shared by the conductor and the processes of one sequence. */
struct stage {
  struct worker workers[PROCESSES];
  volatile unsigned events;
  /* A loopback address that only this sequence uses, and ports that are reserved for it. In network byte order. */
  in_addr_t address;
  in_port_t ports[PORTS];
  char abstract_prefix[32];
};

extern struct stage *stage;
extern struct worker *self;

/* conductor.c */
int catch_signal(int signal, int flags);
/* Starts a process as `worker`, which inherits the caller's descriptors. */
pid_t start_worker(struct worker *worker);

/* calls.c */
void run_step(char *step);

/* words.c */
/* Appends to the result of the running step. */
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));
long value_of(char *expression);
/* Says the names of the flags in `bits` that start with `prefix`. */
void say_flags(const char *prefix, long bits);
void say_process(pid_t id);
socklen_t address_of(const char *word, struct sockaddr_storage *address);
void say_address(const struct sockaddr_storage *address, socklen_t length);
