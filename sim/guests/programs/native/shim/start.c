/* The shim's entry point: joins the simulation, lays out the address space, and starts the program. */
#include "shim.h"
#include <elf.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#define MAX_AUXILIARIES 64
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE)

_Noreturn void start(long *stack);

/*
 * Undoes address randomization, which Docker does not let us turn off. The kernel places mappings downwards from a
 * random address, so everything between that and a fixed one is reserved. The heap's random start is skipped.
 */
static void fix_addresses(void) {
  for (long page; (page = require(RAW(mmap, 0, PAGE, PROT_NONE, ANONYMOUS, -1, 0), "mmap")) > MAPPINGS_TOP;)
    RAW(mmap, MAPPINGS_TOP, page - MAPPINGS_TOP, PROT_NONE, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
  long heap = RAW(brk, 0);
  if (RAW(brk, HEAP_ADDRESS) == HEAP_ADDRESS) require(RAW(munmap, heap, HEAP_ADDRESS - heap), "munmap");
  int flags = ANONYMOUS | MAP_FIXED | MAP_GROWSDOWN | MAP_STACK;
  require(RAW(mmap, STACK_TOP - STACK_BYTES, STACK_BYTES, PROT_READ | PROT_WRITE, flags, -1, 0), "mapping the stack");
}

/* What `execve` does to a process, in our tables. */
static void reset_process(void) {
  struct process *process = current_process();
  struct task *task = current_task();
  end_threads(process, task);
  task->id = process->id;
  task->real_id = process->real_id;
  task->is_pinned = false;
  task->may_have_real_signal = true;
  task->id_to_clear = task->robust_list = NULL;
  process->attributes.is_undumpable = false;
  process->executions++;
  process->signal_fd = -1;
  process->signal_fd_mask = 0;
  for (struct action *action = process->actions; action < process->actions + SIGNALS; action++)
    *action = (struct action){.handler = action->handler == (uintptr_t)SIG_IGN};
  const char *name = process->executable;
  for (const char *at = name; *at != '\0'; at++)
    if (*at == '/') name = at + 1;
  process->name[0] = '\0';
  append(process->name, sizeof process->name, name);
  RAW(prctl, PR_SET_NAME, process->name);
}

static struct image load(const char *path, uintptr_t address) {
  struct image image;
  long fd = RAW(openat, AT_FDCWD, path, O_RDONLY), error = fd < 0 ? fd : load_image((int)fd, address, &image);
  if (error < 0) refuse(REFUSED_EXECUTABLE, -error, path);
  RAW(close, fd);
  return image;
}

static char *top = (char *)STACK_TOP;

static char *push_text(const char *text) {
  top -= strlen(text) + 1;
  return memcpy(top, text, strlen(text) + 1);
}

static uint64_t auxiliary_value(const Elf64_auxv_t *entry, const struct image *program, const struct image *loader) {
  switch (entry->a_type) {
  case AT_PHDR: return program->headers;
  case AT_PHNUM: return program->header_count;
  case AT_ENTRY: return program->entry;
  case AT_BASE: return loader == program ? 0 : loader->base;
  case AT_SYSINFO_EHDR: return VDSO_ADDRESS;
  case AT_RANDOM: fill_random(top -= 16, 16); return (uint64_t)top;
  case AT_PLATFORM: return (uint64_t)push_text(MACHINE_NAME);
  case AT_UID: return own_credentials()->user.real;
  case AT_EUID: return own_credentials()->user.effective;
  case AT_GID: return own_credentials()->group.real;
  case AT_EGID: return own_credentials()->group.effective;
  case AT_HWCAP:
  case AT_HWCAP2: return visible_features(entry->a_type, entry->a_un.a_val);
  case AT_SECURE: return 0;
  case AT_EXECFN: {
    static char path[MAX_PATH];
    append(path, sizeof path, current_process()->executable);
    to_program_path(path);
    return (uint64_t)push_text(path);
  }
  default: return entry->a_un.a_val;
  }
}

/* Copies the kernel's initial stack: the argument count, the arguments, the environment and the auxiliary vector. */
static void *build_stack(long *stack, const struct image *program, const struct image *loader) {
  long *end = stack + stack[0] + 2;
  while (*end++ != 0) continue;
  size_t words = (size_t)(end - stack), count = 0;
  static Elf64_auxv_t auxiliaries[MAX_AUXILIARIES];
  for (const Elf64_auxv_t *entry = (void *)end; entry->a_type != AT_NULL && count < MAX_AUXILIARIES - 1; entry++)
    auxiliaries[count++] = (Elf64_auxv_t){entry->a_type, {auxiliary_value(entry, program, loader)}};
  /* In their original order, because a program that sets its title overwrites them as one piece. */
  for (size_t at = words - 1; at > 0; at--)
    if (stack[at] != 0) stack[at] = (long)push_text((const char *)stack[at]);
  size_t auxiliary_bytes = (count + 1) * sizeof *auxiliaries;
  long *copy = (long *)(((uintptr_t)top - auxiliary_bytes - words * sizeof *stack) & ~(uintptr_t)15);
  memcpy(copy, stack, words * sizeof *stack);
  memcpy(copy + words, auxiliaries, auxiliary_bytes);
  return copy;
}

/* A health check that cannot be executed has failed, as it would in a shell. */
static _Noreturn void fail_probe(const char *name, long error) {
  static char text[MAX_PATH];
  append(text, sizeof text, name);
  append(text, sizeof text, error == -ENOENT ? ": not found\n" : ": cannot be executed\n");
  RAW(write, 2, text, strlen(text));
  for (;;) RAW(exit_group, error == -ENOENT ? 127 : 126);
}

/* The first process, or a health check, has no filter yet, and its executable is not known: that may be a script. */
static _Noreturn void start_first_process(long *stack) {
  char **arguments = (char **)stack + 1;
  await_turn(current_task());
  install_filter();
  shared->has_filter = true;
  become_first_user();
  long error = execute_first(arguments[0], arguments + 1, arguments + stack[0] + 1);
  if (current_process()->id != first_process_id()) fail_probe(arguments[0], error);
  refuse(REFUSED_EXECUTABLE, -error, arguments[0]);
}

void start(long *stack) {
  int flags = MAP_SHARED | MAP_FIXED | MAP_NORESERVE;
  if (is_error(RAW(mmap, SHARED_ADDRESS, sizeof *shared, PROT_READ | PROT_WRITE, flags, SHARED_FD, 0)))
    RAW(exit_group, 70);
  die_with_supervisor();
  if (!shared->has_filter) start_first_process(stack);
  reset_process();
  fix_addresses();
  static struct image vdso, program, interpreter;
  require(load_image(VDSO_FD, VDSO_ADDRESS, &vdso), "loading the vDSO");
  program = load(current_process()->executable, EXECUTABLE_ADDRESS);
  const struct image *loader = program.interpreter[0] == '\0' ? &program : &interpreter;
  if (loader == &interpreter) interpreter = load(interpreter_path(program.interpreter), INTERPRETER_ADDRESS);
  void *program_stack = build_stack(stack, &program, loader);
  show_arguments(program_stack);
  install_handlers();
  trap_instructions();
  require(RAW(rt_sigprocmask, SIG_SETMASK, &current_task()->blocked, NULL, sizeof(uint64_t)), "sigprocmask");
  jump_to(loader->entry, program_stack);
}
