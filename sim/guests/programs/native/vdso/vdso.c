/* Replaces the kernel's vDSO, through which the C library and Go read clocks without a system call. */
#include "../common/clock.h"
#include "../common/raw.h"
#include <sys/time.h>

long __vdso_clock_gettime(int clock, struct timespec *time);
long __vdso_gettimeofday(struct timeval *time, struct timezone *zone);
long __vdso_time(long *result);

static int64_t now(int clock) {
  /* The shim handles this call, and lets time pass. */
  if (++shared->work > WORK_PER_INSTANT) RAW(getpid);
  return read_clock(clock);
}

long __vdso_clock_gettime(int clock, struct timespec *time) {
  if (!is_machine_clock(clock)) return RAW(clock_gettime, clock, time);
  *time = timespec_of(now(clock));
  return 0;
}

long __vdso_gettimeofday(struct timeval *time, struct timezone *zone) {
  int64_t ns = now(CLOCK_REALTIME);
  if (time != NULL) *time = (struct timeval){ns / SECOND, ns % SECOND / MICROSECOND};
  if (zone != NULL) *zone = (struct timezone){0};
  return 0;
}

long __vdso_time(long *result) {
  long seconds = now(CLOCK_REALTIME) / SECOND;
  if (result != NULL) *result = seconds;
  return seconds;
}

/* Their names on arm64. */
__typeof__(__vdso_clock_gettime) __kernel_clock_gettime __attribute__((alias("__vdso_clock_gettime")));
__typeof__(__vdso_gettimeofday) __kernel_gettimeofday __attribute__((alias("__vdso_gettimeofday")));
