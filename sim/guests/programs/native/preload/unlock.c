/*
 * Loaded into dynamically linked programs through /etc/ld.so.preload. Releasing a mutex that no thread waits for makes
 * no system call, so without this no other thread could ever run between two critical sections.
 */
#include "../common/raw.h"
#include "../common/scheduling.h"
#include <dlfcn.h>
#include <pthread.h>

/* After this many unlocks at one instant, the program computes and serves no request. */
#define MAX_UNLOCKS 256

/* Programs that do not link libdl, which older C libraries keep apart, do not use threads either. */
#pragma weak dlsym

static void count_for_stall(void) {
  struct stall *stall = &shared->stall;
  if (!stall->is_counting || !stall->counts_all || --stall->calls > 0) return;
  stall->is_at_mutex = true;
  RAW(getpid);
}

int pthread_mutex_unlock(pthread_mutex_t *mutex) {
  static int (*real)(pthread_mutex_t *);
  if (real == NULL && dlsym != NULL) real = (int (*)(pthread_mutex_t *))dlsym(RTLD_NEXT, "pthread_mutex_unlock");
  int result = real == NULL ? 0 : real(mutex);
  if (!shared->may_preempt || shared->task_count == 1) return result;
  /* A thread that polls under a mutex must let time pass. */
  if (++shared->work > WORK_PER_INSTANT) RAW(getpid);
  if (shared->unlocks >= MAX_UNLOCKS) return result;
  shared->unlocks++;
  count_for_stall();
  if (shared->calls_until_delay > 1) shared->calls_until_delay--;
  else if (shared->calls_until_delay == 1) RAW(getpid);
  else if (random_below(SWITCH_ODDS) == 0) RAW(sched_yield);
  return result;
}
