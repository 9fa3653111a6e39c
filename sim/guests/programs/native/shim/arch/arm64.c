/* Everything that depends on the processor, for arm64. */
#include "../shim.h"
#include <elf.h>
#include <linux/audit.h>
#include <linux/futex.h>
#include <sys/prctl.h>

#define INSTRUCTION_BYTES 4
/* Go passes values to a new thread just below its stack pointer. */
#define STACK_GAP 128

const uint32_t AUDIT_ARCHITECTURE = AUDIT_ARCH_AARCH64;
const uint16_t ELF_MACHINE = EM_AARCH64;
const char MACHINE_NAME[] = "aarch64";

/* Debuggers and unwinders recognize a signal frame by the exact instructions of `return_from_signal`. */
__asm__(".text\n"
        ".balign 4\n"
        ".globl _start, return_from_signal\n"
        "_start:\n"
        "  mov x0, sp\n"
        "  bl start\n"
        "  nop\n"
        "return_from_signal:\n"
        "  mov x8, #139\n"
        "  svc #0\n");

/*
 * x0 holds both the first argument and the result. If its low 32 bits look like one of the kernel's restart codes, as
 * in `kill(-514, ...)` or an address near STACK_TOP, the kernel acts on that before it delivers SIGSYS. For -513, and
 * for -512 under SA_RESTART, it rewinds the program counter. For -514 and -516 it replaces x0 with -EINTR, and the
 * filter passes on 2 * (the high bits + 2), plus 1 for -514.
 */
struct call call_in(const siginfo_t *info, ucontext_t *context) {
  long *x = (long *)context->uc_mcontext.regs;
  context->uc_mcontext.pc = (uintptr_t)info->si_call_addr;
  if (x[0] == -EINTR && info->si_errno != 0)
    x[0] = (info->si_errno / 2 - 2) * (1L << 32) + (uint32_t)(info->si_errno % 2 ? -514 : -516);
  return (struct call){(int)x[8], {x[0], x[1], x[2], x[3], x[4], x[5]}, context};
}

void set_result(const struct call *call, long result) { call->context->uc_mcontext.regs[0] = (uint64_t)result; }

/* x0 still has the first argument, because a call that is restarted gets no result. */
void restart_call(const struct call *call) { call->context->uc_mcontext.pc -= INSTRUCTION_BYTES; }

/* There are no old calls here, but `clone` has its last two arguments in the other order. */
void modernize(struct call *call) {
  if (call->number != SYS_clone) return;
  long tls = call->arguments[3];
  call->arguments[3] = call->arguments[4];
  call->arguments[4] = tls;
  /* glibc's `vfork` names the caller's own stack, which means the same as none. */
  if ((uint64_t)call->arguments[1] == call->context->uc_mcontext.sp) call->arguments[1] = 0;
}

/* What `rt_sigreturn` expects at the stack pointer. */
struct frame {
  siginfo_t info;
  ucontext_t context;
};

long clone_onto(const struct call *call, long flags, char *stack, stack_t signal_stack, long tls,
                void (*start)(struct task *), struct task *task) {
  /* The copy returns through a signal frame of its own. */
  struct frame *frame = (struct frame *)(((uintptr_t)stack - STACK_GAP - sizeof *frame) & ~(uintptr_t)15);
  mcontext_t *registers = &frame->context.uc_mcontext;
  /* Only the first record, FP/SIMD, is required. Later ones may point into the caller's frame. Zeros end the list. */
  size_t bytes = offsetof(ucontext_t, uc_mcontext.__reserved) + sizeof(struct fpsimd_context);
  memcpy(&frame->context, call->context, bytes);
  memset((char *)&frame->context + bytes, 0, sizeof(struct _aarch64_ctx));
  registers->regs[0] = 0;
  registers->sp = (uintptr_t)stack;
  frame->context.uc_stack = signal_stack;
  register long x0 __asm__("x0") = flags, x1 __asm__("x1") = (long)frame, x3 __asm__("x3") = tls;
  register long x8 __asm__("x8") = SYS_clone;
  __asm__ volatile("svc #0\n"
                   "cbnz x0, 1f\n"
                   "mov x0, %[task]\n"
                   "blr %[start]\n"
                   "b return_from_signal\n"
                   "1:"
                   : "+&r"(x0)
                   : "r"(x1), "r"(x3), "r"(x8), [start] "r"(start), [task] "r"(task)
                   : "memory");
  return x0;
}

void exit_to(struct task *next) {
  shared->current = (int)(next - shared->tasks);
  register long x0 __asm__("x0") = (long)&next->turn, x1 __asm__("x1") = FUTEX_WAKE, x2 __asm__("x2") = 1;
  register long x8 __asm__("x8") = SYS_futex;
  __asm__ volatile("stlr w2, [x0]\n"
                   "svc #0\n"
                   "mov x8, %[exit]\n"
                   "mov x0, #0\n"
                   "svc #0"
                   :
                   : "r"(x0), "r"(x1), "r"(x2), "r"(x8), [exit] "i"(SYS_exit)
                   : "memory");
  __builtin_unreachable();
}

/* A program registers the function in x0 with `atexit`. */
void jump_to(uintptr_t entry, void *stack) {
  register uintptr_t x16 __asm__("x16") = entry;
  __asm__ volatile("mov sp, %1\n"
                   "mov x0, #0\n"
                   "mov x29, #0\n"
                   "mov x30, #0\n"
                   "br %0"
                   :
                   : "r"(x16), "r"(stack)
                   : "memory");
  __builtin_unreachable();
}

void trap_instructions(void) {
  /* Before Linux 6.12 this fails, and a program that reads the counter register sees real time. */
  RAW(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  /* Pointer authentication would leave random bits in every stack frame. Turning it off needs Linux 5.13. */
  enum { SET_ENABLED_KEYS = 60, ALL_ADDRESS_KEYS = 0xf };
  RAW(prctl, SET_ENABLED_KEYS, ALL_ADDRESS_KEYS, 0);
}

/* Hides the hardware's random numbers, and the identification registers in which a program could also find them. */
uint64_t visible_features(uint64_t type, uint64_t features) {
  enum { HAS_ID_REGISTERS = 1 << 11, HAS_RANDOM_NUMBERS = 1 << 16 };
  return features & ~(uint64_t)(type == AT_HWCAP ? HAS_ID_REGISTERS : HAS_RANDOM_NUMBERS);
}

bool emulate_instruction(const siginfo_t *info, ucontext_t *context) {
  /* `mrs` from CNTFRQ_EL0, CNTVCT_EL0 and CNTVCTSS_EL0. The lowest five bits name the target, and 31 discards. */
  static const uint32_t READ_FREQUENCY = 0xd53be000, READ_COUNTER = 0xd53be040, READ_ORDERED_COUNTER = 0xd53be0c0;
  mcontext_t *registers = &context->uc_mcontext;
  if (info->si_code != SI_KERNEL) return false;
  uint32_t code = *(const uint32_t *)registers->pc, target = code & 31, operation = code - target;
  if (operation != READ_FREQUENCY && operation != READ_COUNTER && operation != READ_ORDERED_COUNTER) return false;
  if (target != 31) registers->regs[target] = operation == READ_FREQUENCY ? SECOND : read_cycle_counter();
  registers->pc += INSTRUCTION_BYTES;
  return true;
}
