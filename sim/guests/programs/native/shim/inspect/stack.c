/*
 * Reports a thread's stack from a forked copy of its process, so that nothing in the run changes. The copy shares no
 * memory and no writable descriptor with the program, and its system calls change neither the simulation nor any file.
 */
#include "marks.h"
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#define REPORTED_STACK_BYTES (256 << 10)
/* A larger shared mapping becomes read-only instead. */
#define MAX_COPIED_BYTES (16 << 20)
#define MAPS_BYTES (4 << 20)
#define COPY_SECONDS 20
#define ATTEMPTS 2
#define EARLY_FDS 64
/* A copy that does this many calls is waiting for a thread that it does not have. */
#define MAX_CALLS_OF_COPY 50000

static bool is_in_copy;

bool is_copy(void) { return is_in_copy; }

void send_part(enum stack_part part, const void *bytes, size_t count) {
  struct message record = {RECORD_STACK, (uint32_t)current_task()->id, 0, {(uint32_t)current_process()->id, part}};
  for (size_t done = 0; done < count; done += record.length) {
    record.length = (uint32_t)MIN(count - done, MAX_NOTICE_BYTES);
    notify(record, (const char *)bytes + done, -1);
  }
}

static long print(const struct iovec *parts, long count) {
  for (long at = 0; at < count; at++) send_part(PART_TEXT, parts[at].iov_base, parts[at].iov_len);
  return (long)total_length(parts, (size_t)count);
}

long dispatch_in_copy(const struct call *call) {
  static int calls;
  const long *a = call->arguments;
  if (++calls > MAX_CALLS_OF_COPY) RAW(exit_group, 1);
  bool is_output = (int)a[0] == 1 || (int)a[0] == 2;
  switch (call->number) {
  case SYS_write: return is_output ? print(&(struct iovec){(void *)a[1], (size_t)a[2]}, 1) : -EBADF;
  case SYS_writev: return is_output ? print((const struct iovec *)a[1], (int)a[2]) : -EBADF;
  case SYS_pread64: return RAW(pread64, a[0], a[1], a[2], a[3]);
  case SYS_futex:
    /* No other thread could end a wait. */
    if ((a[1] & FUTEX_CMD_MASK) == FUTEX_WAIT || (a[1] & FUTEX_CMD_MASK) == FUTEX_WAIT_BITSET) RAW(exit_group, 1);
    return 0;
  case SYS_getpid: return current_process()->id;
  case SYS_gettid: return current_task()->id;
  case SYS_clock_gettime: return sys_clock_gettime((int)a[0], (struct timespec *)a[1]);
  case SYS_munmap:
  case SYS_nanosleep:
  case SYS_rt_sigprocmask:
  case SYS_sched_yield: return 0;
  case SYS_exit:
  case SYS_exit_group: return RAW(exit_group, 0);
  default: return -ENOSYS;
  }
}

static char *parse_hex(char *text, uintptr_t *number) {
  for (*number = 0; *text != '-' && *text != ' '; text++)
    *number = 16 * *number + (uintptr_t)(*text <= '9' ? *text - '0' : *text - 'a' + 10);
  return text + 1;
}

static long map_private(uintptr_t address, size_t size, int flags, int fd) {
  long result = RAW(mmap, address, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_NORESERVE | flags, fd, 0);
  return is_error(result) ? RAW(exit_group, 0) : result;
}

/* The JVM, for one, counts in a file that it has mapped. */
static void stop_sharing(uintptr_t start, size_t size) {
  if (size > MAX_COPIED_BYTES) {
    if (RAW(mprotect, start, size, PROT_READ) < 0) RAW(exit_group, 0);
    return;
  }
  long copy = map_private(0, size, MAP_ANONYMOUS, -1);
  /* Unlike a load, this survives pages beyond the end of the file. */
  struct iovec to = {(void *)copy, size}, from = {(void *)start, size};
  long self = RAW(getpid);
  RAW(process_vm_readv, self, &to, 1, &from, 1, 0);
  if (is_error(RAW(mremap, copy, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, start))) RAW(exit_group, 0);
}

/* `line` is from /proc/self/maps. */
static void visit_mapping(char *line, size_t length, uintptr_t stack_pointer, bool reports) {
  uintptr_t start, end, offset;
  char *access = parse_hex(parse_hex(line, &start), &end);
  parse_hex(access + sizeof "rwxp", &offset);
  if (access[1] == 'w' && access[3] == 's') stop_sharing(start, end - start);
  if (reports && start <= stack_pointer && stack_pointer < end)
    send_part(PART_MEMORY, (void *)stack_pointer, MIN(end - stack_pointer, REPORTED_STACK_BYTES));
  if (access[0] != 'r' || access[3] != 'p' || !contains(line, " /") || contains(line, " /memfd:")) return;
  if (offset == 0 && start != SHIM_ADDRESS && !contains(line, "(deleted)")) note_module((const char *)start);
  line[length] = '\n';
  if (reports && access[2] == 'x') send_part(PART_MAPS, line, length + 1);
}

static void visit_mappings(uintptr_t stack_pointer, bool reports) {
  char *text = (char *)map_private(0, MAPS_BYTES, MAP_ANONYMOUS, -1);
  long fd = RAW(openat, AT_FDCWD, "/proc/self/maps", O_RDONLY), size = 0, count;
  while ((count = RAW(read, fd, text + size, MAPS_BYTES - size)) > 0) size += count;
  if (count < 0 || size == MAPS_BYTES) RAW(exit_group, 0);
  RAW(close, fd);
  for (char *line = text, *at = text; at < text + size; at++) {
    if (*at != '\n') continue;
    *at = '\0';
    visit_mapping(line, (size_t)(at - line), stack_pointer, reports);
    line = at + 1;
  }
}

/* In the order of their DWARF numbers, and then the program counter. Returns the stack pointer. */
static uintptr_t send_registers(const ucontext_t *context, bool reports) {
#ifdef __x86_64__
  static const int order[] = {REG_RAX, REG_RDX, REG_RCX, REG_RBX, REG_RSI, REG_RDI, REG_RBP, REG_RSP, REG_R8,
                              REG_R9,  REG_R10, REG_R11, REG_R12, REG_R13, REG_R14, REG_R15, REG_RIP};
  greg_t values[COUNT(order)];
  for (int at = 0; at < COUNT(order); at++) values[at] = context->uc_mcontext.gregs[order[at]];
  if (reports) send_part(PART_REGISTERS, values, sizeof values);
  return (uintptr_t)context->uc_mcontext.gregs[REG_RSP];
#else
  /* `sp` and `pc` follow the 31 general registers. */
  if (reports) send_part(PART_REGISTERS, context->uc_mcontext.regs, 33 * sizeof(uint64_t));
  return context->uc_mcontext.sp;
#endif
}

/* The JVM loads the classes of a stack trace with `pread`, from a file that it opens early. */
static void close_descriptors(void) {
  for (int fd = 0; fd < EARLY_FDS; fd++)
    if ((RAW(fcntl, fd, F_GETFL) & O_ACCMODE) != O_RDONLY) RAW(close, fd);
  if (RAW(close_range, EARLY_FDS, SHARED_FD, 0) < 0)
    for (int fd = EARLY_FDS; fd <= SHARED_FD; fd++) RAW(close, fd);
}

static _Noreturn void run_copy(ucontext_t *context, int attempt) {
  is_in_copy = true;
  RAW(prctl, PR_SET_PDEATHSIG, SIGKILL);
  map_private(SHARED_ADDRESS, sizeof *shared, MAP_FIXED, SHARED_FD);
  shared->may_preempt = false;
  /* A fatal signal is sent on to these ids, and must not end the original. */
  current_process()->real_id = current_task()->real_id = (int)RAW(getpid);
  close_descriptors();
  uintptr_t stack_pointer = send_registers(context, attempt == 0);
  visit_mappings(stack_pointer, attempt == 0);
  ask_runtime(context, stack_pointer, attempt);
}

/* Returns whether it has finished its job. Polling uses some CPU time, so the watchdog does not see a blocked thread.
 */
static bool await_copy(long copy) {
  int status = 0;
  for (int waits = 0; RAW(wait4, copy, &status, WNOHANG | __WALL, NULL) == 0; waits++) {
    if (waits == COPY_SECONDS * 1000) RAW(kill, copy, SIGKILL);
    RAW(ppoll, NULL, 0, &(struct timespec){.tv_nsec = MILLISECOND}, NULL, 8);
  }
  return status == 0;
}

void report_stack(void) {
  ucontext_t *context = shared->marks.contexts[shared->current];
  /* V8 keeps its heap out of forks. The call skips what is not mapped. */
  RAW(madvise, 0, SHIM_ADDRESS, MADV_DOFORK);
  for (int attempt = 0; context != NULL && attempt < ATTEMPTS; attempt++) {
    /* Its end sends no signal. */
    long copy = RAW(clone, 0);
    if (copy == 0) run_copy(context, attempt);
    if (copy < 0 || await_copy(copy)) break;
  }
  send_part(PART_END, current_process()->name, strlen(current_process()->name) + 1);
}

bool answers_survey(void) {
  if (!shared->marks.is_surveying) return false;
  report_stack();
  notify((struct message){.kind = NOTICE_IDLE}, NULL, -1);
  return true;
}
