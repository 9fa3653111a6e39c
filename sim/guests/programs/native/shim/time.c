/* Sleeps and timers on virtual time. */
#include "shim.h"
#include <sys/times.h>

/* Later times count as never, so that no sum overflows. */
#define MAX_SECONDS 4000000000LL

int64_t nanoseconds_of(const struct timespec *time) {
  return time->tv_sec > MAX_SECONDS ? NEVER : MAX(time->tv_sec, -1) * SECOND + time->tv_nsec % SECOND;
}

int64_t deadline_after(const struct timespec *timeout) {
  int64_t ns = timeout == NULL ? NEVER : nanoseconds_of(timeout);
  return ns == NEVER ? NEVER : shared->steady + ns;
}

int64_t deadline_at(int clock, const struct timespec *time) {
  int64_t ns = time == NULL ? NEVER : nanoseconds_of(time);
  return ns == NEVER ? NEVER : shared->steady + (ns - read_clock(clock));
}

long sys_clock_gettime(int clock, struct timespec *time) {
  if (time == NULL) return -EFAULT;
  *time = timespec_of(read_clock(clock));
  return 0;
}

long sys_clock_getres(int clock, struct timespec *resolution) {
  (void)clock;
  if (resolution != NULL) *resolution = timespec_of(1);
  return 0;
}

long sys_gettimeofday(struct timeval *time, struct timezone *zone) {
  if (time != NULL) *time = (struct timeval){shared->wall / SECOND, shared->wall % SECOND / MICROSECOND};
  if (zone != NULL) *zone = (struct timezone){0};
  return 0;
}

long sys_time(long *result) {
  if (result != NULL) *result = shared->wall / SECOND;
  return shared->wall / SECOND;
}

long sys_times(void *times) {
  if (times != NULL) memset(times, 0, sizeof(struct tms));
  return read_clock(CLOCK_MONOTONIC) / (10 * MILLISECOND);
}

long sys_clock_nanosleep(int clock, int flags, const struct timespec *time, struct timespec *left) {
  if (time == NULL) return -EFAULT;
  if (time->tv_sec < 0 || time->tv_nsec < 0 || time->tv_nsec >= SECOND) return -EINVAL;
  int64_t deadline = flags & TIMER_ABSTIME ? deadline_at(clock, time) : deadline_after(time);
  if (deadline <= shared->steady) count_poll();
  struct task *task = current_task();
  task->is_polling = deadline - shared->steady < TIMER_SLACK;
  shared->idle_polls = task->is_polling ? shared->idle_polls + 1 : 0;
  while (park(deadline) == 0) continue;
  task->is_polling = false;
  if (deadline <= shared->steady) return 0;
  if (left != NULL && (flags & TIMER_ABSTIME) == 0) *left = timespec_of(deadline - shared->steady);
  return -EINTR;
}

static struct timer *find_timer(enum timer_kind kind, int name) {
  EACH_TIMER(timer)
    if (timer->kind == kind && timer->process == current_task()->process && timer->name == name) return timer;
  return NULL;
}

static struct timer *new_timer(enum timer_kind kind, int name, int clock) {
  struct timer *timer = shared->timers;
  while (timer < shared->timers + shared->timer_count && timer->kind != TIMER_FREE) timer++;
  if (timer == shared->timers + MAX_TIMERS) refuse(REFUSED_LIMIT, MAX_TIMERS, "timers");
  if (timer == shared->timers + shared->timer_count) shared->timer_count++;
  *timer = (struct timer){kind, current_task()->process, name, clock, SIGALRM, .deadline = NEVER};
  return timer;
}

static void discard_expirations(struct timer *timer) {
  uint64_t count;
  timer->expirations = 0;
  if (is_readable(timer->name)) require(RAW(read, timer->name, &count, sizeof count), "timerfd");
}

long set_timer(enum timer_kind kind, int name, int flags, const struct itimerspec *value, struct itimerspec *before) {
  struct timer *timer = find_timer(kind, name);
  if (timer == NULL && kind == TIMER_DESCRIPTOR) refuse(REFUSED_FEATURE, 0, "a copied or inherited timerfd");
  if (timer == NULL) return -EINVAL;
  int64_t left = timer->deadline == NEVER ? 0 : MAX(1, timer->deadline - shared->steady);
  struct itimerspec previous = {timespec_of(timer->interval), timespec_of(left)};
  if (value != NULL) {
    if (kind == TIMER_DESCRIPTOR) discard_expirations(timer);
    const struct timespec *first = &value->it_value;
    timer->deadline = flags & TIMER_ABSTIME ? deadline_at(timer->clock, first) : deadline_after(first);
    if (nanoseconds_of(first) == 0) timer->deadline = NEVER;
    int64_t interval = nanoseconds_of(&value->it_interval);
    timer->interval = interval == NEVER ? 0 : MAX(interval, 0);
    if (timer->deadline <= shared->steady) expire_deadlines(), update_timer_fds();
  }
  if (before != NULL) *before = previous;
  return 0;
}

static struct timespec from_timeval(struct timeval time) { return (struct timespec){time.tv_sec, time.tv_usec * 1000}; }
static struct timeval to_timeval(struct timespec time) { return (struct timeval){time.tv_sec, time.tv_nsec / 1000}; }

/* Computing takes no virtual time, so a timer of CPU time never expires. */
long sys_setitimer(int which, const struct itimerval *value, struct itimerval *before) {
  struct itimerspec wanted, previous = {0};
  if (value != NULL) wanted = (struct itimerspec){from_timeval(value->it_interval), from_timeval(value->it_value)};
  if (which == ITIMER_REAL) {
    if (find_timer(TIMER_ALARM, 0) == NULL) new_timer(TIMER_ALARM, 0, CLOCK_MONOTONIC);
    set_timer(TIMER_ALARM, 0, 0, value == NULL ? NULL : &wanted, &previous);
  }
  if (before != NULL) *before = (struct itimerval){to_timeval(previous.it_interval), to_timeval(previous.it_value)};
  return 0;
}

long sys_alarm(unsigned seconds) {
  struct itimerval before;
  sys_setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_sec = seconds}, &before);
  return before.it_value.tv_sec + (before.it_value.tv_usec > 0);
}

long sys_timer_create(int clock, const struct sigevent *event, int *name) {
  int unused = 0;
  while (find_timer(TIMER_POSIX, unused) != NULL) unused++;
  struct timer *timer = new_timer(TIMER_POSIX, unused, clock);
  *name = unused;
  if (event != NULL) {
    timer->signal = event->sigev_notify == SIGEV_NONE ? 0 : event->sigev_signo;
    timer->value = (uint64_t)event->sigev_value.sival_ptr;
    if (event->sigev_notify == SIGEV_THREAD_ID) timer->task = event->_sigev_un._tid;
  }
  if (timer->signal < 0 || timer->signal > SIGNALS) return timer->kind = TIMER_FREE, -EINVAL;
  if (clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID) timer->signal = 0;
  return 0;
}

long sys_timer_delete(int name) {
  struct timer *timer = find_timer(TIMER_POSIX, name);
  if (timer == NULL) return -EINVAL;
  timer->kind = TIMER_FREE;
  return 0;
}

/* An eventfd is read in the same way, and has the same flags. */
long sys_timerfd_create(int clock, int flags) {
  long fd = within_limit(RAW(eventfd2, 0, flags));
  if (fd >= 0) new_timer(TIMER_DESCRIPTOR, (int)fd, clock);
  return fd;
}

void update_timer_fds(void) {
  EACH_TIMER(timer) {
    if (timer->kind != TIMER_DESCRIPTOR || timer->process != current_task()->process || timer->expirations == 0)
      continue;
    require(RAW(write, timer->name, &timer->expirations, sizeof timer->expirations), "timerfd");
    timer->expirations = 0;
  }
}

void forget_timer_fds(unsigned first, unsigned last) {
  EACH_TIMER(timer) {
    bool is_closed = (unsigned)timer->name >= first && (unsigned)timer->name <= last;
    if (timer->kind == TIMER_DESCRIPTOR && timer->process == current_task()->process && is_closed)
      timer->kind = TIMER_FREE;
  }
}
