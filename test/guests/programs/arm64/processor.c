/* Prints, as JSON, what a program on arm64 can learn without a system call. */
#include <stdio.h>
#include <sys/auxv.h>
#include <unistd.h>

#define READ(name) \
  ({ \
    unsigned long value; \
    __asm__ volatile("mrs %0, " name : "=r"(value)); \
    value; \
  })

/* Return addresses are signed with the same key, which the kernel generates for each execution. */
static unsigned long sign(unsigned long address) {
  register unsigned long x17 __asm__("x17") = address, x16 __asm__("x16") = 0;
  __asm__ volatile("pacia1716" : "+r"(x17) : "r"(x16));
  return x17;
}

int main(void) {
  unsigned long start = READ("cntvct_el0");
  sleep(1);
  double seconds = (double)(READ("cntvct_el0") - start) / READ("cntfrq_el0");
  unsigned long last = 0, equal_timings = 0, signatures = 0;
  for (unsigned long round = 0; round < 1000; round++) {
    unsigned long before = READ("cntvct_el0"), took = READ("cntvct_el0") - before;
    equal_timings += took == last;
    last = took;
    signatures += sign(round) != round;
  }
  printf("{\"seconds\":%f,\"counter\":%lu,\"equalTimings\":%lu,\"signs\":%d,\"hasRndr\":%d}\n", seconds,
         READ("cntvct_el0"), equal_timings, signatures != 0, (getauxval(AT_HWCAP2) & HWCAP2_RNG) != 0);
}
