/* Everything that depends on the processor, for x86-64. */
#include "../shim.h"
#include <asm/prctl.h>
#include <cpuid.h>
#include <elf.h>
#include <linux/audit.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>

const uint32_t AUDIT_ARCHITECTURE = AUDIT_ARCH_X86_64;
const uint16_t ELF_MACHINE = EM_X86_64;
const char MACHINE_NAME[] = "x86_64";

/* Unwinders recognize a signal frame by the exact instructions of `return_from_signal`, and gdb by its second name. */
__asm__(".text\n"
        ".globl _start, return_from_signal, __restore_rt\n"
        "_start:\n"
        "  mov %rsp, %rdi\n"
        "  call start\n"
        "  nop\n"
        "return_from_signal:\n"
        "__restore_rt:\n"
        "  movq $15, %rax\n"
        "  syscall\n"
        ".type __restore_rt, @function\n"
        ".size __restore_rt, . - __restore_rt\n");

struct call call_in(const siginfo_t *info, ucontext_t *context) {
  (void)info;
  const greg_t *r = context->uc_mcontext.gregs;
  return (struct call){r[REG_RAX], {r[REG_RDI], r[REG_RSI], r[REG_RDX], r[REG_R10], r[REG_R8], r[REG_R9]}, context};
}

void set_result(const struct call *call, long result) { call->context->uc_mcontext.gregs[REG_RAX] = result; }

void restart_call(const struct call *call) { call->context->uc_mcontext.gregs[REG_RIP] -= 2; }

long clone_onto(const struct call *call, long flags, char *stack, stack_t signal_stack, long tls,
                void (*start)(struct task *), struct task *task) {
  /* The copy returns through a signal frame of its own, which lies below the red zone of its stack. */
  enum { EXTENDED_STATE_MARK = 464 };
  fpregset_t floats = (fpregset_t)(((uintptr_t)stack - 128 - sizeof *floats) & ~(uintptr_t)63);
  ucontext_t *frame = (ucontext_t *)(((uintptr_t)floats - sizeof *frame) & ~(uintptr_t)15);
  memcpy(frame, call->context, offsetof(ucontext_t, uc_sigmask) + sizeof(uint64_t));
  frame->uc_mcontext.gregs[REG_RAX] = 0;
  frame->uc_mcontext.gregs[REG_RSP] = (greg_t)stack;
  /* It inherits the rounding mode. Without the mark of an extended state, the kernel reads only the first 512 bytes. */
  frame->uc_mcontext.fpregs = memcpy(floats, call->context->uc_mcontext.fpregs, sizeof *floats);
  memset((char *)floats + EXTENDED_STATE_MARK, 0, sizeof *floats - EXTENDED_STATE_MARK);
  frame->uc_stack = signal_stack;
  register long r8 __asm__("r8") = tls, r12 __asm__("r12") = (long)start, r13 __asm__("r13") = (long)task;
  long result;
  __asm__ volatile("syscall\n"
                   "test %%rax, %%rax\n"
                   "jnz 1f\n"
                   "mov %%r13, %%rdi\n"
                   "call *%%r12\n"
                   "jmp return_from_signal\n"
                   "1:"
                   : "=a"(result)
                   : "a"(SYS_clone), "D"(flags), "S"(frame), "r"(r8), "r"(r12), "r"(r13)
                   : "rcx", "r11", "memory");
  return result;
}

void exit_to(struct task *next) {
  shared->current = (int)(next - shared->tasks);
  __asm__ volatile("movl $1, (%%rdi)\n"
                   "syscall\n"
                   "mov %[exit], %%eax\n"
                   "xor %%edi, %%edi\n"
                   "syscall"
                   :
                   : "a"(SYS_futex), "D"(&next->turn), "S"(FUTEX_WAKE), "d"(1), [exit] "i"(SYS_exit)
                   : "memory");
  __builtin_unreachable();
}

void jump_to(uintptr_t entry, void *stack) {
  __asm__ volatile("mov %1, %%rsp\n"
                   "xor %%ebp, %%ebp\n"
                   "jmp *%0"
                   :
                   : "a"(entry), "c"(stack), "d"(0)
                   : "memory");
  __builtin_unreachable();
}

void trap_instructions(void) {
  require(RAW(prctl, PR_SET_TSC, PR_TSC_SIGSEGV), "PR_SET_TSC");
  /* Only some processors can trap `cpuid`. On the others a program can find and use `rdrand`. */
  RAW(arch_prctl, ARCH_SET_CPUID, 0);
}

/* Programs ask `cpuid` instead. */
uint64_t visible_features(uint64_t type, uint64_t features) {
  (void)type;
  return features;
}

/* Hides the hardware's random numbers, and the number of the core that the process happens to run on. */
static struct cpuid real_cpuid(uint32_t leaf, uint32_t subleaf) {
  struct cpuid answer = {leaf, subleaf, {0}};
  uint32_t *r = answer.registers;
  require(RAW(arch_prctl, ARCH_SET_CPUID, 1), "ARCH_SET_CPUID");
  __cpuid_count(leaf, subleaf, r[0], r[1], r[2], r[3]);
  require(RAW(arch_prctl, ARCH_SET_CPUID, 0), "ARCH_SET_CPUID");
  if (leaf == 1) {
    r[1] &= 0x00ffffff;
    r[2] &= ~(uint32_t)bit_RDRND;
  } else if (leaf == 7 && subleaf == 0) {
    r[1] &= ~(uint32_t)bit_RDSEED;
    r[2] &= ~(uint32_t)bit_RDPID;
  }
  if (leaf == 0xb || leaf == 0x1f) r[3] = 0;
  return answer;
}

static struct cpuid simulated_cpuid(uint32_t leaf, uint32_t subleaf) {
  /* These take no subleaf, so its register holds anything. */
  if (leaf <= 3 || (leaf >= 0x80000000 && leaf <= 0x80000008)) subleaf = 0;
  EACH(cpuid, known, cpuids, cpuid_count)
    if (known->leaf == leaf && known->subleaf == subleaf) return *known;
  struct cpuid answer = real_cpuid(leaf, subleaf);
  if (shared->cpuid_count < COUNT(shared->cpuids)) shared->cpuids[shared->cpuid_count++] = answer;
  return answer;
}

bool emulate_instruction(const siginfo_t *info, ucontext_t *context) {
  greg_t *r = context->uc_mcontext.gregs;
  const unsigned char *code = (const unsigned char *)r[REG_RIP];
  if (info->si_code != SI_KERNEL || code[0] != 0x0f) return false;
  if (code[1] == 0xa2) {
    struct cpuid answer = simulated_cpuid((uint32_t)r[REG_RAX], (uint32_t)r[REG_RCX]);
    const uint32_t *out = answer.registers;
    r[REG_RAX] = out[0];
    r[REG_RBX] = out[1];
    r[REG_RCX] = out[2];
    r[REG_RDX] = out[3];
    r[REG_RIP] += 2;
    return true;
  }
  bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
  if (code[1] != 0x31 && !is_rdtscp) return false;
  uint64_t cycles = read_cycle_counter();
  r[REG_RAX] = (uint32_t)cycles;
  r[REG_RDX] = (greg_t)(cycles >> 32);
  if (is_rdtscp) r[REG_RCX] = 0;
  r[REG_RIP] += is_rdtscp ? 3 : 2;
  return true;
}
