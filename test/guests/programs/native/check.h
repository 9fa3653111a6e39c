/*
 * Each program here checks what POSIX and Linux specify. The tests run it on the real kernel first, so that an
 * expectation cannot come from the shim's own behaviour. Checks behind IS_SIMULATED are about the simulation alone.
 */
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define IS_SIMULATED (getenv("SPLITBRAIN_INDEX") != NULL)

static int checks;

#define CHECK(condition) \
  do { \
    checks++; \
    if (condition) break; \
    printf("line %d: %s (errno %d)\n", __LINE__, #condition, errno); \
    exit(1); \
  } while (0)
#define FAILS(call, code) CHECK((call) == -1 && errno == (code))

static inline long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* The real kernel may be late by any amount. The seed delays a thread by a few milliseconds at most. */
#define TOOK(start, ms) CHECK(now_ms() - (start) >= (ms) - 1 && (!IS_SIMULATED || now_ms() - (start) <= (ms) + 10))

static inline int status_of(pid_t child) {
  int status;
  CHECK(waitpid(child, &status, 0) == child);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status);
}

static inline int passed(void) { return printf("passed\n"), checks == 0; }
