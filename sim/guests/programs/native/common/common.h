/* Code that both the supervisor and the programs run. */
#pragma once
#include "messages.h"
#include "raw.h"
#include "shared.h"
#include "sockets.h"

/* A failure is our bug. It ends the run as an internal error. */
#define ASSERT(condition) ((condition) ? (void)0 : fail_assertion(__FILE__ ":" AS_TEXT(__LINE__) ": " #condition))
#define AS_TEXT(macro) QUOTED(macro)
#define QUOTED(text) #text
/* The shim and the supervisor each have their own. */
_Noreturn void fail_assertion(const char *text);

/* invariants.c */

void check_invariants(void);

/* schedule.c; `scheduling.h` has an overview. */

struct task *new_task(struct process *process, int id);
struct process *new_process(void);
struct task *find_task(int id);
struct process *find_process(int id);
/* A random runnable task other than `excluded`, or NULL. */
struct task *pick_task(const struct task *excluded);
/* Sets where a real thread may run. 0 is the caller. */
void confine_thread(int real_id, int processor);
/* All of `give_turn` but the wake-up. */
void prepare_turn(struct task *task);
/* After this the caller must not touch shared memory. */
void give_turn(struct task *task);
/* It has expired this many times. */
void fire_timer(struct timer *timer, int64_t periods);
/* Makes the tasks runnable whose deadlines have passed, and fires timers. */
void expire_deadlines(void);
int64_t next_deadline(void);
void move_clocks(int64_t steady);
/* Lets time pass until the next deadline. Returns false if that is beyond the horizon. */
bool skip_to_deadline(void);
/* With some probability, arranges that a thread is delayed within the next few calls. */
void plan_delay(void);

/* pending.c */

enum disposition { SIGNAL_IGNORED, SIGNAL_HANDLED, SIGNAL_STOPS, SIGNAL_KILLS };
enum disposition disposition_of(const struct process *process, int signal);
/* Removes a signal that is pending for the thread or its process. */
struct origin take_pending(struct task *task, int signal);
void discard_signals(struct process *process, uint64_t signals);
void signal_task(struct task *task, int signal, struct origin origin);
void signal_process(struct process *process, int signal, struct origin origin);
/* Makes one of its threads bring its eventfds up to date. */
void announce_events(struct process *process);

/* family.c */

/* `status` is as `wait` reports it. */
struct origin origin_of_status(const struct process *child, int status);
void stop_process(struct process *process, int signal);
void continue_process(struct process *process);
/* Frees a thread. `heir` takes over its children, and is NULL if the whole process ends. */
void end_task(struct task *task, const struct task *heir);
/* Frees its threads, except `survivor`, and lets a parent go on that waits in `vfork`. */
void end_threads(struct process *process, const struct task *survivor);
void end_process(struct process *process, int status);

/* undo.c */

struct file *find_file(uint64_t device, uint64_t inode);
/* Its length ends at the end of `range` or of the page. The caller fills `saved_bytes`. */
struct undo *add_undo(struct file *file, struct range range, int64_t time);
char *saved_bytes(const struct undo *undo);
long save_data(struct file *file, int reader, struct range range);
/* Whether a sync of this range would write its page. */
bool is_dirty_in(const struct undo *undo, struct range range);
/* Whether the write may have needed a new block or size. */
bool allocates(const struct undo *undo);
/* Writes up to this order, or up to this time, can no longer be lost. */
void forget_undos(struct file *file, struct range range, uint64_t order, int64_t time);
/* A sync of the writes up to this order has failed, and no later sync repeats them. */
void drop_pages(struct file *file, struct range range, uint64_t order);
/* Linux also writes everything back when too many pages are dirty. */
void write_back_all(void);
/* Returns the order of the new change. */
uint64_t add_to_journal(void);
bool has_uncommitted_changes(void);
void commit_journal(uint64_t order);
/* Its writes so far become durable with the journal's next commit. */
void flush_with_commit(struct file *file);
