/* What a parked thread does for a snapshot. The supervisor decides everything, and waits for each command. */
#include "shim.h"
#include <linux/futex.h>

uint32_t await_word(uint32_t *word) {
  uint32_t value;
  while ((value = __atomic_exchange_n(word, 0, __ATOMIC_ACQUIRE)) == 0) RAW(futex, word, FUTEX_WAIT, 0, NULL);
  return value;
}

bool has_real_signal(void) {
  uint64_t pending = 0;
  RAW(rt_sigpending, &pending, sizeof pending);
  return pending != 0;
}

void correct_peer(int fd, void *credentials, size_t size) {
  struct stat status;
  if (shared->restored_peer_count == 0 || size < sizeof(int) || RAW(fstat, fd, &status) < 0) return;
  EACH(restored_peer, peer, restored_peers, restored_peer_count)
    if (peer->inode == status.st_ino) memcpy(credentials, &peer->real_id, sizeof peer->real_id);
}

#ifdef __x86_64__
#include <asm/prctl.h>
#include <sched.h>
#include <sys/prctl.h>

#define MAILBOX (&shared->mailbox)
#define THREAD (CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS)
/* The frames of a thread that waits for its next command, and their red zone, fit into this. */
#define WAITING_BYTES 256

/* What creates a thread again. It is on the thread's stack, below the signal frame with the program's registers. */
struct parked {
  void *jump[5];
  uintptr_t stack;
  uint64_t tls, second_tls, mask;
  stack_t signal_stack;
  char name[COMM_BYTES];
};

static void answer(long result) {
  MAILBOX->result = result;
  __atomic_store_n(&MAILBOX->done, 1, __ATOMIC_RELEASE);
  RAW(futex, &MAILBOX->done, FUTEX_WAKE, 1);
}

static long make_calls(void) {
  for (const struct remote_call *call = MAILBOX->calls; call < MAILBOX->calls + MAILBOX->call_count; call++) {
    const long *a = call->arguments;
    long result = raw_call(call->number, a[0], a[1], a[2], a[3], a[4], a[5]);
    if (is_error(result)) return result;
  }
  return 0;
}

static _Noreturn void revive(struct parked *parked) {
  parked->signal_stack.ss_flags &= ~SS_ONSTACK;
  die_with_supervisor();
  RAW(sigaltstack, &parked->signal_stack, NULL);
  RAW(arch_prctl, ARCH_SET_GS, parked->second_tls);
  RAW(rt_sigprocmask, SIG_SETMASK, &parked->mask, NULL, sizeof parked->mask);
  RAW(prctl, PR_SET_NAME, parked->name);
  __builtin_longjmp(parked->jump, 1);
}

/* The new thread starts on the unused part of the old one's stack. */
static long clone_parked(struct parked *parked) {
  register long r8 __asm__("r8") = (long)parked->tls, r12 __asm__("r12") = (long)revive;
  register long r13 __asm__("r13") = (long)parked;
  long result;
  __asm__ volatile("syscall\n"
                   "test %%rax, %%rax\n"
                   "jnz 1f\n"
                   "mov %%r13, %%rdi\n"
                   "call *%%r12\n"
                   "1:"
                   : "=a"(result)
                   : "a"(SYS_clone), "D"(THREAD), "S"(parked->stack), "r"(r8), "r"(r12), "r"(r13)
                   : "rcx", "r11", "memory");
  return result;
}

static long revive_others(const struct task *self) {
  EACH_TASK(task) {
    if (task == self || !belongs_to(task, process_of(self))) continue;
    long id = clone_parked(task->parked);
    if (id < 0) return id;
    task->real_id = (int)id;
  }
  return 0;
}

/* Reading a hole of shared memory would fill it. */
static long copy_resident(char *to, const char *from, size_t bytes) {
  long copied = 0;
  for (size_t done = 0, part; done < bytes; done += part) {
    part = MIN(bytes - done, sizeof MAILBOX->data * PAGE);
    long error = RAW(mincore, from + done, part, MAILBOX->data);
    if (error < 0) return error;
    for (size_t at = 0; at < part; at += PAGE) {
      if ((MAILBOX->data[at / PAGE] & 1) == 0) continue;
      void *target = to + done + at;
      const void *source = from + done + at;
      size_t count = PAGE;
      __asm__ volatile("rep movsb" : "+D"(target), "+S"(source), "+c"(count) : : "memory");
      copied += PAGE;
    }
  }
  return copied;
}

/* Returns only in a thawed copy. */
static void stay_frozen(uint32_t *word) {
  const long *values = MAILBOX->values;
  die_with_supervisor();
  RAW(setpgid, 0, 0);
  /* They would keep pipes and sockets open. */
  RAW(close_range, 0, MAX_DESCRIPTORS - 1, 0);
  RAW(close_range, CONTROL_FD, READY_FD, 0);
  RAW(close_range, FIRST_WATCH_FD, ~0U, 0);
  RAW(chdir, "/");
  answer(RAW(getpid));
  for (;;) {
    await_word(word);
    long child;
    if (MAILBOX->command == COMMAND_CALLS) answer(make_calls());
    else if (MAILBOX->command == COMMAND_COPY)
      answer(copy_resident((char *)values[0], (const char *)values[1], (size_t)values[2]));
    else if ((child = RAW(clone, CLONE_PARENT)) < 0) answer(child);
    else if (child == 0) break;
  }
  die_with_supervisor();
  if (RAW(setpgid, 0, values[0]) < 0) RAW(exit_group, 70);
}

static void freeze(void) {
  long child = RAW(clone, CLONE_PARENT);
  if (child < 0) answer(child);
  if (child != 0) return;
  stay_frozen(&MAILBOX->frozen[MAILBOX->values[0]]);
  answer(RAW(getpid));
}

__attribute__((noinline)) static void carry_out(const struct task *self) {
  if (MAILBOX->command == COMMAND_PREPARE) answer(has_real_signal());
  else if (MAILBOX->command == COMMAND_CALLS) answer(make_calls());
  else if (MAILBOX->command == COMMAND_REVIVE) answer(revive_others(self));
  else freeze();
}

__attribute__((noinline)) static void record(struct parked *parked) {
  parked->stack = ((uintptr_t)__builtin_frame_address(0) - WAITING_BYTES) & ~(uintptr_t)15;
  RAW(arch_prctl, ARCH_GET_FS, &parked->tls);
  RAW(arch_prctl, ARCH_GET_GS, &parked->second_tls);
  RAW(sigaltstack, NULL, &parked->signal_stack);
  RAW(rt_sigprocmask, SIG_BLOCK, NULL, &parked->mask, sizeof parked->mask);
  RAW(prctl, PR_GET_NAME, parked->name);
}

void obey(struct task *volatile self) {
  struct parked parked;
  record(&parked);
  self->parked = &parked;
  if (__builtin_setjmp(parked.jump) == 0) carry_out(self);
  while (await_word(&self->turn) == COMMAND_TURN) carry_out(self);
  self->parked = NULL;
}

#else

/* The supervisor declines every save here. */
void obey(struct task *self) { ASSERT(self == NULL); }

#endif
