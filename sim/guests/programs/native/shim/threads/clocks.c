/*
 * Reading clocks. Computing takes no virtual time, so a thread uses CPU time only while it is paused for having done
 * too much at one instant, and a little for each reading, so that the clock is seen to advance.
 */
#include "../shim.h"
#include <sys/resource.h>
#include <sys/times.h>

#define READING_TIME MICROSECOND
#define CLOCK_TICK (10 * MILLISECOND)
/* The negative id of another thread's or process's clock has the complement of its id above these bits. */
#define CLOCK_KIND_BITS 3
#define CLOCK_OF_THREAD 4

bool is_cpu_clock(int clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

int thread_of_clock(int clock) {
  if (clock >= 0) return clock == CLOCK_THREAD_CPUTIME_ID ? current_task()->id : 0;
  return clock & CLOCK_OF_THREAD ? (~clock >> CLOCK_KIND_BITS) ?: current_task()->id : 0;
}

struct process *process_of_clock(int clock) {
  return named_process(clock < 0 ? ~clock >> CLOCK_KIND_BITS : 0);
}

int64_t clock_value(int clock) {
  if (!is_cpu_clock(clock)) return is_machine_clock(clock) ? read_clock(clock) : -EINVAL;
  if (thread_of_clock(clock) != 0) {
    const struct task *task = find_task(thread_of_clock(clock));
    return task != NULL && belongs_to(task, current_process()) ? task->cpu_time : -EINVAL;
  }
  const struct process *process = process_of_clock(clock);
  return process == NULL ? -EINVAL : process->cpu_time;
}

void use_cpu(int64_t duration) {
  current_task()->cpu_time += duration;
  current_process()->cpu_time += duration;
  advance_cpu_timers(duration);
}

static struct timeval timeval_of(int64_t ns) { return (struct timeval){ns / SECOND, ns % SECOND / MICROSECOND}; }

long sys_clock_gettime(int clock, struct timespec *time) {
  if (is_cpu_clock(clock)) use_cpu(READING_TIME);
  int64_t ns = clock_value(clock);
  if (ns < 0) return ns;
  if (time == NULL) return -EFAULT;
  *time = timespec_of(ns);
  return 0;
}

long sys_clock_getres(int clock, struct timespec *resolution) {
  if (clock_value(clock) < 0) return -EINVAL;
  if (resolution != NULL) *resolution = timespec_of(1);
  return 0;
}

long sys_gettimeofday(struct timeval *time, struct timezone *zone) {
  if (time != NULL) *time = timeval_of(shared->wall);
  if (zone != NULL) *zone = (struct timezone){0};
  return 0;
}

long sys_time(long *result) {
  if (result != NULL) *result = shared->wall / SECOND;
  return shared->wall / SECOND;
}

long sys_times(void *times) {
  const struct process *process = current_process();
  struct tms own = {.tms_utime = process->cpu_time / CLOCK_TICK, .tms_cutime = process->children_cpu_time / CLOCK_TICK};
  if (times != NULL) *(struct tms *)times = own;
  return read_clock(CLOCK_MONOTONIC) / CLOCK_TICK;
}

void write_usage(void *usage, int64_t cpu_time) {
  *(struct rusage *)usage = (struct rusage){.ru_utime = timeval_of(cpu_time)};
}

long sys_getrusage(int who, void *usage) {
  if (who != RUSAGE_SELF && who != RUSAGE_THREAD && who != RUSAGE_CHILDREN) return -EINVAL;
  if (usage == NULL) return -EFAULT;
  use_cpu(READING_TIME);
  int64_t own = who == RUSAGE_SELF ? current_process()->cpu_time : current_task()->cpu_time;
  write_usage(usage, who == RUSAGE_CHILDREN ? current_process()->children_cpu_time : own);
  return 0;
}

/*
 * An entropy source, such as AWS-LC's, times a loop, and aborts after 30 equal results in a row. A process gets noise
 * once it has read the counter in such a loop. Until then the counter is an exact clock.
 */
static uint64_t cycle_jitter(void) {
  enum { EXACT_READINGS = 24, MAX_JITTER = 256 };
  static int64_t instant;
  static int readings;
  if (readings < EXACT_READINGS) {
    readings = instant == shared->steady ? readings + 1 : 1;
    instant = shared->steady;
    return 0;
  }
  uint64_t state = shared->boot_seed ^ shared->cycles;
  return next_random(&state) % MAX_JITTER;
}

uint64_t read_cycle_counter(void) {
  shared->cycles = MAX(shared->cycles + 1 + cycle_jitter(), (uint64_t)read_clock(CLOCK_MONOTONIC));
  return shared->cycles;
}
