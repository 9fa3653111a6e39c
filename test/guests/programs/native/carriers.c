/* What belongs to one thread stays with it, although the shim runs it on the real threads of others. */
#include "check.h"
#include <fenv.h>
#include <semaphore.h>
#include <stdint.h>
#include <sys/mman.h>

enum { THREADS = 4, ROUNDS = 12, STACK_BYTES = 65536 };

static sem_t turns[THREADS];
static char stacks[THREADS][STACK_BYTES];
static const int roundings[THREADS] = {FE_TONEAREST, FE_UPWARD, FE_DOWNWARD, FE_TOWARDZERO};
static __thread int own = -1;
static __thread volatile int handled, misplaced;
static __thread char *guarded;

/* Threads with an even number, such as the main one, have no signal stack. */
static int stack_number(void) { return own % 2 == 1 ? own : -1; }

static void pass_turn(void) {
  CHECK(sem_post(&turns[(own + 1) % THREADS]) == 0);
  while (sem_wait(&turns[own]) != 0) continue;
}

static void on_signal(int signal) {
  uintptr_t offset = (uintptr_t)&signal - (uintptr_t)stacks;
  misplaced += (offset < sizeof stacks ? (int)(offset / STACK_BYTES) : -1) != stack_number();
  handled++;
  if (signal == SIGSEGV) mprotect(guarded, 1, PROT_READ | PROT_WRITE);
  /* SIGUSR2 may be pending behind this one, while all other threads run. */
  if (signal == SIGUSR1) pass_turn();
}

static void check_own_state(int number) {
  stack_t stack;
  sigset_t mask;
  CHECK(own == number && fegetround() == roundings[number]);
  CHECK(sigaltstack(NULL, &stack) == 0);
  CHECK(stack_number() < 0 ? stack.ss_flags == SS_DISABLE : stack.ss_sp == stacks[number]);
  CHECK(pthread_sigmask(SIG_BLOCK, NULL, &mask) == 0);
  for (int other = 0; other < THREADS; other++) CHECK(sigismember(&mask, SIGRTMIN + other) == (other == number));
}

static void take_fault(void) {
  CHECK(mprotect(guarded, 1, PROT_NONE) == 0);
  pass_turn();
  *(volatile char *)guarded = 1;
  CHECK(handled == 1);
}

static void take_two_signals(int is_in_wait) {
  sigset_t both, before;
  sigemptyset(&both);
  sigaddset(&both, SIGUSR1);
  sigaddset(&both, SIGUSR2);
  CHECK(pthread_sigmask(SIG_BLOCK, &both, &before) == 0 && raise(SIGUSR1) == 0 && raise(SIGUSR2) == 0);
  pass_turn();
  if (is_in_wait) FAILS(ppoll(NULL, 0, NULL, &before), EINTR);
  CHECK(pthread_sigmask(SIG_SETMASK, &before, NULL) == 0);
  CHECK(handled == 2);
}

static void fork_child(int number) {
  pid_t child = fork();
  if (child == 0) {
    check_own_state(number);
    _exit(10 + own);
  }
  CHECK(status_of(child) == 10 + number);
}

/* In each round one thread acts, and the others only pass the turn on. */
static void *play(void *argument) {
  int number = own = (int)(intptr_t)argument;
  sigset_t mask;
  sigemptyset(&mask);
  sigaddset(&mask, SIGRTMIN + number);
  CHECK(pthread_sigmask(SIG_SETMASK, &mask, NULL) == 0 && fesetround(roundings[number]) == 0);
  if (stack_number() >= 0) CHECK(sigaltstack(&(stack_t){.ss_sp = stacks[number], .ss_size = STACK_BYTES}, NULL) == 0);
  guarded = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  CHECK(sem_wait(&turns[number]) == 0);
  for (int round = 0; round < ROUNDS * THREADS; round++) {
    int action = round % THREADS == number ? round / THREADS % 4 : -1;
    handled = 0;
    if (action == 0) take_fault();
    else if (action == 1 || action == 2) take_two_signals(action == 2);
    else pass_turn();
    if (action != 1 && action != 2) pass_turn();
    if (action == 3) fork_child(number);
    check_own_state(number);
    CHECK(misplaced == 0 && (action >= 0 || handled == 0));
  }
  CHECK(sem_post(&turns[(number + 1) % THREADS]) == 0);
  return NULL;
}

int main(void) {
  struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_ONSTACK};
  sigaddset(&action.sa_mask, SIGUSR2);
  CHECK(sigaction(SIGSEGV, &action, NULL) == 0);
  CHECK(sigaction(SIGUSR1, &action, NULL) == 0 && sigaction(SIGUSR2, &action, NULL) == 0);
  pthread_t threads[THREADS];
  for (int at = 0; at < THREADS; at++) CHECK(sem_init(&turns[at], 0, at == 0) == 0);
  for (intptr_t at = 1; at < THREADS; at++) CHECK(pthread_create(&threads[at], NULL, play, (void *)at) == 0);
  play(NULL);
  for (int at = 1; at < THREADS; at++) CHECK(pthread_join(threads[at], NULL) == 0);
  return passed();
}
