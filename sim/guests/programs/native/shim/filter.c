/* The seccomp filter. Every system call goes to the shim, except the KERNEL rows of `calls.def` and the shim's own. */
#include "shim.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>

static const short harmless[] = {
#define KERNEL(name) SYS_##name,
#include "rows.h"
};

#define LOAD(field, word) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + 4 * (word))
#define TEST(test, value, if_so, if_not) BPF_JUMP(BPF_JMP | (test) | BPF_K, (value), (if_so), (if_not))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, (action))

static const struct sock_filter trap[] = {
#ifdef __aarch64__
    /* The kernel is about to lose a first argument that ends in -516 or -514, so `call_in` gets it in `si_errno`. */
    LOAD(args[0], 0),
    BPF_STMT(BPF_ALU | BPF_ADD, 516),
    TEST(BPF_JSET, ~2U, 9, 0),
    BPF_STMT(BPF_ALU | BPF_RSH, 1),
    BPF_STMT(BPF_MISC | BPF_TAX, 0),
    LOAD(args[0], 1),
    BPF_STMT(BPF_ALU | BPF_ADD, 2),
    BPF_STMT(BPF_ALU | BPF_LSH, 1),
    BPF_STMT(BPF_ALU | BPF_OR | BPF_X, 0),
    BPF_STMT(BPF_ALU | BPF_AND, SECCOMP_RET_DATA),
    BPF_STMT(BPF_ALU | BPF_OR, SECCOMP_RET_TRAP),
    BPF_STMT(BPF_RET | BPF_A, 0),
#endif
    RETURN(SECCOMP_RET_TRAP),
};

void install_filter(void) {
  const struct sock_filter head[] = {
      LOAD(arch, 0),
      TEST(BPF_JEQ, AUDIT_ARCHITECTURE, 1, 0),
      RETURN(SECCOMP_RET_KILL_PROCESS),
      LOAD(nr, 0),
  };
  const struct sock_filter tail[] = {
      /* MADV_FREE depends on the real machine's free memory. Where it works, Redis on arm64 needs /proc/self/smaps. */
      TEST(BPF_JEQ, SYS_madvise, 0, 2),
      LOAD(args[2], 0),
      TEST(BPF_JEQ, MADV_FREE, 3, 7),
      /* Only a shared mapping can write to a file. */
      TEST(BPF_JEQ, SYS_mmap, 0, 2),
      LOAD(args[3], 0),
      TEST(BPF_JSET, MAP_SHARED, 0, 4),
      LOAD(instruction_pointer, 1),
      TEST(BPF_JEQ, SHIM_ADDRESS >> 32, 0, 3),
      LOAD(instruction_pointer, 0),
      TEST(BPF_JGE, SHIM_BYTES, 1, 0),
      RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_filter code[COUNT(head) + COUNT(harmless) + COUNT(tail) + COUNT(trap)];
  memcpy(code, head, sizeof head);
  for (int at = 0; at < COUNT(harmless); at++) {
    int to_allow = COUNT(harmless) - at - 1 + COUNT(tail) - 1;
    code[COUNT(head) + at] = (struct sock_filter)TEST(BPF_JEQ, (uint32_t)harmless[at], (uint8_t)to_allow, 0);
  }
  memcpy(code + COUNT(head) + COUNT(harmless), tail, sizeof tail);
  memcpy(code + COUNT(code) - COUNT(trap), trap, sizeof trap);
  struct sock_fprog program = {COUNT(code), code};
  require(RAW(prctl, PR_SET_NO_NEW_PRIVS, 1), "no_new_privs");
  /* The filter is no security boundary, so it does not need the slow mitigation of speculative stores. */
  require(RAW(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program), "seccomp");
}
