/* The files in /proc about the whole machine that change. */
#include "proc.h"

static long ticks_since_boot(void) { return read_clock(CLOCK_BOOTTIME) / TICK; }

static int count_running(void) {
  int count = 0;
  EACH_TASK(task) count += task->id != 0 && (task->is_runnable || task == current_task());
  return count;
}

/* Computing takes no virtual time, so the processor is idle. */
void emit_machine_stat(void) {
  emit("cpu  100 0 100 %ld 0 0 0 0 0 0\ncpu0 100 0 100 %ld 0 0 0 0 0 0\n", ticks_since_boot(), ticks_since_boot());
  emit("intr 0\nctxt 0\nbtime %ld\n", (long)((shared->wall - read_clock(CLOCK_BOOTTIME)) / SECOND));
  emit("processes %d\nprocs_running %d\nprocs_blocked 0\nsoftirq 0\n", shared->last_id, count_running());
}

void emit_uptime(void) {
  long seconds = ticks_since_boot() / 100, hundredths = ticks_since_boot() % 100;
  emit("%ld.%02ld %ld.%02ld\n", seconds, hundredths, seconds, hundredths);
}

void emit_loadavg(void) {
  int threads = 1;
  EACH_TASK(task) threads += task->id != 0;
  emit("0.00 0.00 0.00 %d/%d %d\n", count_running(), threads, shared->last_id);
}

void emit_host_name(void) { emit("%s\n", shared->host_name); }

/* Version 4 of RFC 4122. */
void emit_uuid(void) {
  uint16_t words[8];
  fill_random(words, sizeof words);
  emit("%04x%04x-%04x-4%03x-%04x-%04x%04x%04x\n", words[0], words[1], words[2], words[3] & 0xfff,
       (words[4] & 0x3fff) | 0x8000, words[5], words[6], words[7]);
}
