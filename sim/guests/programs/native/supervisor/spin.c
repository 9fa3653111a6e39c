/*
 * Takes the turn from a thread that waits in a loop without any call, such as `while (!done);`. Nothing else would ever
 * run again. When the loop is noticed depends on the machine, but that leaves no mark on the run: every round of the
 * loop is the same, and the thread always stops at the same instruction.
 */
#include "supervisor.h"
#include <signal.h>
#include <sys/ptrace.h>
#include <sys/user.h>
#include <sys/wait.h>

#ifdef __x86_64__

/*
 * A loop that counts in memory shows that only in the parity flag. Within its period of 256, parity never repeats a
 * sequence three times in a row.
 */
#define MAX_PERIOD 200
#define ROUNDS 3
#define SYSCALL_INSTRUCTION 0x050f

struct registers {
  struct user_regs_struct general;
  struct user_fpregs_struct floats;
};

/* `signal` is one that the thread was about to receive, and must get when it is released. */
struct tracee {
  pid_t id;
  int signal;
};

static bool await_stop(struct tracee *thread, struct registers *registers) {
  siginfo_t info;
  if (waitid(P_PID, (id_t)thread->id, &info, WSTOPPED | WEXITED | WNOWAIT | __WALL) < 0) return false;
  if (info.si_code != CLD_TRAPPED) {
    /* The end of a process is for `reap`, which would take that of another thread for a kill. */
    bool is_process = false;
    EACH_PROCESS(process) is_process |= process->real_id == thread->id;
    if (!is_process) waitpid(thread->id, NULL, __WALL);
    return false;
  }
  if ((info.si_status & 0xff) != SIGTRAP) {
    thread->signal = info.si_status;
    return false;
  }
  *registers = (struct registers){0};
  if (ptrace(PTRACE_GETREGS, thread->id, NULL, &registers->general) < 0) return false;
  return ptrace(PTRACE_GETFPREGS, thread->id, NULL, &registers->floats) == 0;
}

/* A system call could block, and the supervisor with it. */
static bool step(struct tracee *thread, struct registers *registers) {
  long code = ptrace(PTRACE_PEEKTEXT, thread->id, registers->general.rip, NULL);
  if (code == -1 || (code & 0xffff) == SYSCALL_INSTRUCTION) return false;
  return ptrace(PTRACE_SINGLESTEP, thread->id, NULL, NULL) == 0 && await_stop(thread, registers);
}

static int compare(const struct registers *a, const struct registers *b) { return memcmp(a, b, sizeof *a); }

/* If the thread's registers repeat, leaves it where they are least. */
static bool follow_loop(struct tracee *thread, struct registers now) {
  static struct registers seen[MAX_PERIOD];
  /* The first stop is of another kind than those after a step. */
  if (!step(thread, &now)) return false;
  int period = 0, least = 0;
  do {
    if (period == MAX_PERIOD) return false;
    seen[period] = now;
    if (compare(&now, &seen[least]) < 0) least = period;
    period++;
    if (!step(thread, &now)) return false;
  } while (compare(&now, &seen[0]) != 0);
  for (int at = period + 1; at <= ROUNDS * period + least; at++)
    if (!step(thread, &now) || compare(&now, &seen[at % period]) != 0) return false;
  return true;
}

static bool is_in_loop(struct tracee *thread) {
  struct registers first;
  /* A step would restart a system call that the stop has interrupted. */
  if (!await_stop(thread, &first) || (long)first.general.orig_rax >= 0) return false;
  /* If SIGTRAP were blocked, the first step would remove its handler. */
  uint64_t mask;
  if (ptrace(PTRACE_GETSIGMASK, thread->id, sizeof mask, &mask) < 0) return false;
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof mask, &(uint64_t){mask & ~SIGNAL_BIT(SIGTRAP)});
  bool repeats = follow_loop(thread, first);
  ptrace(PTRACE_SETSIGMASK, thread->id, sizeof mask, &mask);
  return repeats;
}

bool interrupt_spin(pid_t id) {
  struct tracee thread = {id, 0};
  if (ptrace(PTRACE_SEIZE, id, NULL, NULL) < 0) return false;
  bool is_spinning = ptrace(PTRACE_INTERRUPT, id, NULL, NULL) == 0 && is_in_loop(&thread);
  ptrace(PTRACE_DETACH, id, NULL, (long)(is_spinning ? SIGSYS : thread.signal));
  return is_spinning;
}

#else

/* On arm64 a single step makes an atomic operation fail and repeat, which would look like such a loop. */
bool interrupt_spin(pid_t id) {
  (void)id;
  return false;
}

#endif
