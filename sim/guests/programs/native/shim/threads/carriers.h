/* See `carriers.c`. */
#pragma once
#include "../shim.h"

/* Whether the running thread may wait through `hand_over`. */
bool may_be_carried(void);
/*
 * Gives the turn to another thread, or to the supervisor for NULL. Returns when this thread has it again, or with
 * COMMAND_TURN.
 */
uint32_t hand_over(struct task *next);
/* Continues the running thread on its own real thread. No other thread runs meanwhile. */
void leave_carrier(void);
/* Keeps the running thread on its own real thread. Returns the argument for `unpin`. */
bool pin(void);
void unpin(bool was_pinned);
/* Whether it does not matter which real thread of the process makes this system call. */
bool runs_on_any_thread(long number);
/* For each entry into the shim. */
void note_signal_stack(ucontext_t *context);
