/* Marks and stacks. See `../common/marks.h`. */
#pragma once
#include "../shim.h"

/* marks.c; each does nothing unless marks are on. */
/* `parts` is NULL for a receive. */
void mark_transfer(const struct socket *socket, const struct iovec *parts, size_t skip, size_t count);
/* For a stream whose SYN is about to leave. */
void mark_connection(const struct socket *socket);
/* `parts` is NULL unless it is a write. */
void mark_file(enum mark_kind kind, int fd, const struct iovec *parts, size_t count);
/* The paths are real. `to` is empty unless it is a rename. */
void mark_path(enum mark_kind kind, const char *path, const char *to);
/* Where a thread's wait began. Its mark comes when it ends. */
struct wait_start {
  int64_t steady;
  uint32_t marks;
};
struct wait_start start_of_wait(void);
void mark_descheduling(struct wait_start start);
/* Does nothing unless the call was a sleep, or a long wait for a mutex or a condition. */
void mark_sleep(const struct call *call, struct wait_start start);
/* Called first for each system call. Returns whether the call was for us, and is not part of the run. */
bool intercept(const struct call *call);

/* stack.c */
/* Reports the caller's stack, and changes nothing that the program can see. */
void report_stack(void);
void send_part(enum stack_part part, const void *bytes, size_t count);
/* If the supervisor wants only the stack, reports that and gives the turn back. */
bool answers_survey(void);
bool is_copy(void);
long dispatch_in_copy(const struct call *call);

/* runtimes.c, only in a copy */
/* `start` is where the beginning of a file is mapped. */
void note_module(const char *start);
/* Asks the program's runtime for the stack, if it has one that we know. A later attempt uses a simpler method. */
_Noreturn void ask_runtime(ucontext_t *context, uintptr_t stack_pointer, int attempt);
