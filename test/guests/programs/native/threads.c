#include "check.h"
#include <fenv.h>
#include <semaphore.h>
#include <sys/mman.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_barrier_t barrier;
static int total;
static volatile int flag;

static void *add(void *result) {
  pthread_barrier_wait(&barrier);
  for (int round = 0; round < 20; round++) {
    pthread_mutex_lock(&lock);
    int before = total;
    usleep(100);
    total = before + 1;
    pthread_mutex_unlock(&lock);
  }
  return result;
}

static void *rounding(void *unused) { return (void)unused, (void *)(long)fegetround(); }
static void *raise_flag(void *unused) { return usleep(20000), flag = 1, unused; }
static void *sleep_long(void *unused) { return sleep(1000), unused; }

/* Ruby's threads end in this way. */
static void *drop_signal_stack(void *result) {
  stack_t stack = {.ss_size = 65536};
  stack.ss_sp = mmap(NULL, stack.ss_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  CHECK(sigaltstack(&stack, NULL) == 0);
  CHECK(mprotect(stack.ss_sp, stack.ss_size, PROT_NONE) == 0);
  CHECK(usleep(100) == 0);
  return result;
}

int main(void) {
  pthread_t threads[8];
  void *result;
  pthread_barrier_init(&barrier, NULL, 8);
  for (long at = 0; at < 8; at++) CHECK(pthread_create(&threads[at], NULL, add, (void *)at) == 0);
  for (long at = 0; at < 8; at++) CHECK(pthread_join(threads[at], &result) == 0 && result == (void *)at);
  CHECK(total == 160);

  fesetround(FE_UPWARD), pthread_create(threads, NULL, rounding, NULL);
  CHECK(pthread_join(threads[0], &result) == 0 && result == (void *)FE_UPWARD);

  pthread_create(threads, NULL, drop_signal_stack, NULL);
  CHECK(pthread_join(threads[0], NULL) == 0);

  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  struct timespec until;
  long start = now_ms();
  clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec += (until.tv_nsec + 30000000) / 1000000000, until.tv_nsec = (until.tv_nsec + 30000000) % 1000000000;
  pthread_mutex_lock(&lock);
  CHECK(pthread_cond_timedwait(&never, &lock, &until) == ETIMEDOUT);
  TOOK(start, 30);

  /* Loops that poll must let time pass. */
  pthread_create(threads, NULL, raise_flag, NULL);
  while (!flag) sched_yield();
  CHECK(pthread_join(threads[0], NULL) == 0);
  for (start = now_ms(); now_ms() < start + 20;) continue;
  flag = 0, start = now_ms(), pthread_create(threads, NULL, raise_flag, NULL);
  long polls = 0;
  for (; !flag; polls++) usleep(10);
  TOOK(start, 20);
  CHECK(pthread_join(threads[0], NULL) == 0 && (!IS_SIMULATED || polls < 50));

  pthread_create(threads, NULL, sleep_long, NULL);
  CHECK(pthread_cancel(threads[0]) == 0 && pthread_join(threads[0], &result) == 0 && result == PTHREAD_CANCELED);

  sem_t *semaphore = mmap(NULL, sizeof *semaphore, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  CHECK(sem_init(semaphore, 1, 0) == 0);
  start = now_ms();
  pid_t child = fork();
  if (child == 0) usleep(15000), _exit(sem_post(semaphore));
  CHECK(sem_wait(semaphore) == 0 && status_of(child) == 0);
  TOOK(start, 15);
  return passed();
}
