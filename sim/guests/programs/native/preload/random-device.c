/* libstdc++'s std::random_device uses `rdseed`, which cannot be hidden on a processor that does not trap `cpuid`. */
#include "../common/raw.h"

unsigned random_device_value(void) __asm__("_ZNSt13random_device9_M_getvalEv");

unsigned random_device_value(void) {
  unsigned value = 0;
  RAW(getrandom, &value, sizeof value, 0);
  return value;
}
