/*
 * Switches between the threads of one process without the kernel, whose switch costs more than most system calls.
 *
 * A waiting thread has its registers on its stack, in the signal frame of its call. So a real thread that would wake
 * another and sleep can change to that one's stack and TLS instead, and is then its *carrier*. The return from the
 * signal restores the rest, including the mask and the signal stack. The carried thread's own real thread sleeps on
 * without using a stack, and when it is woken, it continues wherever its thread has got to.
 *
 * The order of turns is the same with and without carriers. Whenever the supervisor has the turn, no thread is carried.
 */
#include "carriers.h"
#include <linux/futex.h>

bool runs_on_any_thread(long number) {
  switch (number) {
#ifdef __x86_64__
  case SYS_poll:
  case SYS_select:
#endif
  case SYS_futex:
  case SYS_sched_yield:
  case SYS_nanosleep:
  case SYS_clock_nanosleep:
  case SYS_clock_gettime:
  case SYS_timerfd_settime:
  case SYS_epoll_pwait:
  case SYS_epoll_ctl:
  case SYS_ppoll:
  case SYS_pselect6:
  case SYS_read:
  case SYS_readv:
  case SYS_pread64:
  case SYS_write:
  case SYS_writev:
  case SYS_pwrite64:
  case SYS_recvfrom:
  case SYS_sendto:
  case SYS_openat:
  case SYS_close:
  case SYS_fstat:
  case SYS_newfstatat:
  case SYS_statx:
  case SYS_faccessat:
  case SYS_getdents64:
  case SYS_fsync:
  case SYS_fdatasync:
  case SYS_munmap:
  case SYS_rt_sigprocmask:
  case SYS_getpid:
  case SYS_gettid: return true;
  default: return false;
  }
}

void note_signal_stack(ucontext_t *context) {
  const unsigned disarms_in_handler = 1U << 31;
  const stack_t none = {.ss_flags = SS_DISABLE};
  /* Without that flag, the kernel may refuse an empty stack, and keep that of the carrier's previous thread. */
  if (context->uc_stack.ss_size == 0) context->uc_stack = none;
  current_task()->signal_stack = (unsigned)context->uc_stack.ss_flags & disarms_in_handler ? none : context->uc_stack;
}

bool pin(void) {
  leave_carrier();
  bool was_pinned = current_task()->is_pinned;
  current_task()->is_pinned = true;
  return was_pinned;
}

void unpin(bool was_pinned) {
  current_task()->is_pinned = was_pinned;
  current_task()->may_have_real_signal = true;
}

/* A mark may fork the real thread, to report its stack. */
bool may_be_carried(void) {
  struct task *self = current_task();
  if (!shared->has_carriers || shared->marks.is_on || shared->has_unusual_clone || self->is_pinned) return false;
  if (self->may_have_real_signal) self->may_have_real_signal = has_real_signal();
  return !self->may_have_real_signal;
}

#ifdef __x86_64__

/* Sets `*word` to 1, and then makes the system call. */
struct wake_up {
  uint32_t *word;
  long number, arguments[3];
};

/* Saves the running thread in `*from`, and continues the one in `*to`, which it clears. That one's call returns 1. */
uint32_t change_stack(void **from, void **to);
/* Between those steps it carries out `wake_up`, and then does `await_word(turn)`, whose result the call returns. */
uint32_t change_stack_after_wait(void **from, void **to, uint32_t *turn, const struct wake_up *wake_up);

_Static_assert(SYS_futex == 202 && FUTEX_WAIT == 0, "the numbers below");
/* After the wake-up, another real thread may be using either stack. */
__asm__(".text\n"
        ".macro save_thread\n"
        "  .irp name, rbx, rbp, r12, r13, r14, r15\n"
        "  push %\\name\n"
        "  .endr\n"
        "  rdfsbase %rax\n"
        "  push %rax\n"
        "  rdgsbase %rax\n"
        "  push %rax\n"
        "  mov %rsp, (%rdi)\n"
        "  mov %rsi, %r12\n"
        ".endm\n"
        ".globl change_stack, change_stack_after_wait\n"
        "change_stack:\n"
        "  save_thread\n"
        "  mov $1, %eax\n"
        "  jmp 2f\n"
        "change_stack_after_wait:\n"
        "  save_thread\n"
        "  mov %rdx, %r13\n"
        "  mov 0(%rcx), %r8\n"
        "  mov 8(%rcx), %rax\n"
        "  mov 16(%rcx), %rdi\n"
        "  mov 24(%rcx), %rsi\n"
        "  mov 32(%rcx), %rdx\n"
        "  movl $1, (%r8)\n"
        "1:\n"
        "  syscall\n"
        "  xor %eax, %eax\n"
        "  xchg %eax, (%r13)\n"
        "  test %eax, %eax\n"
        "  jnz 2f\n"
        "  mov $202, %eax\n"
        "  mov %r13, %rdi\n"
        "  xor %esi, %esi\n"
        "  xor %edx, %edx\n"
        "  xor %r10d, %r10d\n"
        "  jmp 1b\n"
        "2:\n"
        "  mov (%r12), %rsp\n"
        "  movq $0, (%r12)\n"
        "  pop %rcx\n"
        "  wrgsbase %rcx\n"
        "  pop %rcx\n"
        "  wrfsbase %rcx\n"
        "  .irp name, r15, r14, r13, r12, rbp, rbx\n"
        "  pop %\\name\n"
        "  .endr\n"
        "  ret\n");

/* If the message cannot be sent, the supervisor has ended, and the kernel kills this process. */
static struct wake_up wake_up_of_supervisor(void) {
  static struct message idle = {.kind = NOTICE_IDLE};
  static struct iovec part = {&idle, sizeof idle};
  static struct msghdr envelope = {.msg_iov = &part, .msg_iovlen = 1};
  static uint32_t unused;
  return (struct wake_up){&unused, SYS_sendmsg, {CONTROL_FD, (long)&envelope, MSG_NOSIGNAL}};
}

static struct wake_up wake_up_of(struct task *task) {
  prepare_turn(task);
  return (struct wake_up){&task->turn, SYS_futex, {(long)&task->turn, FUTEX_WAKE, 1}};
}

static uint32_t hand_over_in_kernel(struct task *next) {
  struct task *self = current_task(), *carrier = carrier_of(self);
  self->carrier = 0;
  struct wake_up wake_up = next == NULL ? wake_up_of_supervisor() : wake_up_of(next);
  return change_stack_after_wait(&self->saved_stack, &carrier->saved_stack, &carrier->turn, &wake_up);
}

uint32_t hand_over(struct task *next) {
  struct task *self = current_task(), *carrier = carrier_of(self);
  if (next == NULL || next->process != self->process || next->saved_stack == NULL) return hand_over_in_kernel(next);
  self->carrier = 0;
  next->carrier = next == carrier ? 0 : 1 + (int)(carrier - shared->tasks);
  shared->current = (int)(next - shared->tasks);
  return change_stack(&self->saved_stack, &next->saved_stack);
}

void leave_carrier(void) {
  if (current_task()->carrier != 0) hand_over_in_kernel(current_task());
}

#else

/* `has_carriers` is never true here. */
uint32_t hand_over(struct task *next) {
  ASSERT(next == current_task());
  return 0;
}

void leave_carrier(void) {}

#endif
