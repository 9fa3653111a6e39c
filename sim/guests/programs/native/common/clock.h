/* What each of a program's clocks reads. */
#pragma once
#include "shared.h"
#include <time.h>

static inline bool is_wall_clock(int clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

/* Not a clock of CPU time, and not an unknown one. */
static inline bool is_machine_clock(int clock) {
  return is_wall_clock(clock) || clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_RAW ||
         clock == CLOCK_MONOTONIC_COARSE || clock == CLOCK_BOOTTIME || clock == CLOCK_BOOTTIME_ALARM;
}

/* Some code takes a monotonic time of 0 for "never". */
static inline int64_t read_clock(int clock) { return is_wall_clock(clock) ? shared->wall : shared->steady + SECOND; }

static inline struct timespec timespec_of(int64_t ns) { return (struct timespec){ns / SECOND, ns % SECOND}; }
