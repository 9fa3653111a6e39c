/* The seccomp filter. Every system call goes to the shim, except those listed here and the shim's own. */
#include "shim.h"
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>

/* They do not wait, give the same result in every run, and change nothing outside the process. */
static const short harmless[] = {
    SYS_rt_sigreturn, SYS_mprotect,      SYS_munmap,
    SYS_brk,          SYS_madvise,       SYS_mremap,
    SYS_lseek,        SYS_pread64,       SYS_preadv,
    SYS_epoll_ctl,    SYS_epoll_create1, SYS_eventfd2,
    SYS_pipe2,        SYS_socketpair,    SYS_dup,
    SYS_shutdown,     SYS_sigaltstack,   SYS_umask,
    SYS_fchdir,       SYS_exit_group,    SYS_membarrier,
    SYS_mincore,      SYS_fadvise64,     SYS_readahead,
    SYS_memfd_create, SYS_inotify_init1, SYS_inotify_rm_watch,
#ifdef __x86_64__
    SYS_arch_prctl,   SYS_pipe,          SYS_eventfd,
    SYS_epoll_create, SYS_inotify_init,
#endif
};

#define LOAD(field, word) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + 4 * (word))
#define TEST(test, value, if_so, if_not) BPF_JUMP(BPF_JMP | (test) | BPF_K, (value), (if_so), (if_not))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, (action))

void install_filter(void) {
  const struct sock_filter head[] = {
      LOAD(arch, 0),
      TEST(BPF_JEQ, AUDIT_ARCHITECTURE, 1, 0),
      RETURN(SECCOMP_RET_KILL_PROCESS),
      LOAD(nr, 0),
  };
  const struct sock_filter tail[] = {
      /* Only a shared mapping can write to a file. */
      TEST(BPF_JEQ, SYS_mmap, 0, 2),
      LOAD(args[3], 0),
      TEST(BPF_JSET, MAP_SHARED, 0, 5),
      LOAD(instruction_pointer, 1),
      TEST(BPF_JEQ, SHIM_ADDRESS >> 32, 0, 2),
      LOAD(instruction_pointer, 0),
      TEST(BPF_JGE, SHIM_BYTES, 0, 1),
      RETURN(SECCOMP_RET_TRAP),
      RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_filter code[COUNT(head) + COUNT(harmless) + COUNT(tail)];
  memcpy(code, head, sizeof head);
  for (int at = 0; at < COUNT(harmless); at++) {
    int to_allow = COUNT(harmless) - at - 1 + COUNT(tail) - 1;
    code[COUNT(head) + at] = (struct sock_filter)TEST(BPF_JEQ, (uint32_t)harmless[at], (uint8_t)to_allow, 0);
  }
  memcpy(code + COUNT(head) + COUNT(harmless), tail, sizeof tail);
  struct sock_fprog program = {COUNT(code), code};
  require(RAW(prctl, PR_SET_NO_NEW_PRIVS, 1), "no_new_privs");
  /* The filter is no security boundary, so it does not need the slow mitigation of speculative stores. */
  require(RAW(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program), "seccomp");
}
