/* Sleeps and timers on virtual time. */
#include "../shim.h"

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

bool is_valid_time(const struct timespec *time) {
  return time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND;
}

long sys_clock_nanosleep(int clock, int flags, const struct timespec *time, struct timespec *left) {
  if (clock_value(clock) < 0 || thread_of_clock(clock) != 0) return -EINVAL;
  if (is_cpu_clock(clock)) return -EOPNOTSUPP;
  if (time == NULL) return -EFAULT;
  if (!is_valid_time(time)) return -EINVAL;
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

void advance_cpu_timers(int64_t duration) {
  EACH_TIMER(timer) {
    if (timer->kind == TIMER_FREE || timer->cpu_left == 0 || timer->process != current_task()->process) continue;
    if (timer->cpu_task != 0 && timer->cpu_task != current_task()->id) continue;
    if ((timer->cpu_left -= duration) > 0) continue;
    int64_t periods = timer->interval == 0 ? 1 : 1 - timer->cpu_left / timer->interval;
    timer->cpu_left = timer->interval == 0 ? 0 : timer->cpu_left + periods * timer->interval;
    fire_timer(timer, periods);
  }
}

static void arm(struct timer *timer, int flags, const struct itimerspec *value) {
  int64_t first = nanoseconds_of(&value->it_value), interval = nanoseconds_of(&value->it_interval);
  timer->interval = interval == NEVER ? 0 : interval;
  timer->deadline = NEVER;
  timer->cpu_left = 0;
  if (first == 0 || first == NEVER) return;
  int64_t left = flags & TIMER_ABSTIME ? first - clock_value(timer->clock) : first;
  if (is_cpu_clock(timer->clock)) timer->cpu_left = MAX(left, 1);
  else timer->deadline = shared->steady + left;
  if (timer->deadline > shared->steady) return;
  expire_deadlines();
  update_timer_fds();
}

long set_timer(enum timer_kind kind, int name, int flags, const struct itimerspec *value, struct itimerspec *before) {
  struct timer *timer = find_timer(kind, name);
  if (timer == NULL && kind == TIMER_DESCRIPTOR) {
    if (RAW(fcntl, name, F_GETFD) < 0) return -EBADF;
    if (contains(path_of(name), "eventfd")) refuse(REFUSED_FEATURE, 0, "a copied or inherited timerfd");
  }
  if (timer == NULL) return -EINVAL;
  if (value != NULL && (!is_valid_time(&value->it_value) || !is_valid_time(&value->it_interval))) return -EINVAL;
  int64_t left = timer->deadline == NEVER ? timer->cpu_left : MAX(1, timer->deadline - shared->steady);
  struct itimerspec previous = {timespec_of(timer->interval), timespec_of(left)};
  if (value != NULL && kind == TIMER_DESCRIPTOR) discard_expirations(timer);
  if (value != NULL) arm(timer, flags, value);
  if (before != NULL) *before = previous;
  return 0;
}

static struct timespec from_timeval(struct timeval time) {
  return (struct timespec){time.tv_sec, MIN(MAX(time.tv_usec, -1), SECOND) * MICROSECOND};
}

static struct timeval to_timeval(struct timespec time) { return (struct timeval){time.tv_sec, time.tv_nsec / 1000}; }

long sys_setitimer(int which, const struct itimerval *value, struct itimerval *before) {
  static const int signals[] = {[ITIMER_REAL] = SIGALRM, [ITIMER_VIRTUAL] = SIGVTALRM, [ITIMER_PROF] = SIGPROF};
  if (which < 0 || which >= COUNT(signals)) return -EINVAL;
  if (find_timer(TIMER_ALARM, which) == NULL)
    new_timer(TIMER_ALARM, which, which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID)->signal =
        signals[which];
  struct itimerspec wanted = {0}, previous;
  if (value != NULL) wanted = (struct itimerspec){from_timeval(value->it_interval), from_timeval(value->it_value)};
  if (nanoseconds_of(&wanted.it_value) == 0 && is_valid_time(&wanted.it_interval)) wanted.it_interval = timespec_of(0);
  long error = set_timer(TIMER_ALARM, which, 0, value == NULL ? NULL : &wanted, &previous);
  if (error == 0 && before != NULL)
    *before = (struct itimerval){to_timeval(previous.it_interval), to_timeval(previous.it_value)};
  return error;
}

/* It rounds to the nearest second, but never reports a running timer as 0. */
long sys_alarm(unsigned seconds) {
  struct itimerval before;
  sys_setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_sec = seconds}, &before);
  const struct timeval *left = &before.it_value;
  return left->tv_sec + (left->tv_sec == 0 ? left->tv_usec > 0 : left->tv_usec >= 500000);
}

long sys_timer_create(int clock, const struct sigevent *event, int *name) {
  if (clock_value(clock) < 0) return -EINVAL;
  if (clock < 0 && thread_of_clock(clock) == 0 && process_of_clock(clock) != current_process()) return -EOPNOTSUPP;
  int unused = 0;
  while (find_timer(TIMER_POSIX, unused) != NULL) unused++;
  struct sigevent usual = {.sigev_value.sival_int = unused, .sigev_signo = SIGALRM, .sigev_notify = SIGEV_SIGNAL};
  if (event == NULL) event = &usual;
  bool is_silent = event->sigev_notify == SIGEV_NONE, is_for_thread = event->sigev_notify == SIGEV_THREAD_ID;
  if (!is_silent && (event->sigev_signo < 1 || event->sigev_signo > SIGNALS)) return -EINVAL;
  const struct task *thread = is_for_thread ? find_task(event->_sigev_un._tid) : NULL;
  if (is_for_thread && (thread == NULL || !belongs_to(thread, current_process()))) return -EINVAL;
  struct timer *timer = new_timer(TIMER_POSIX, unused, clock);
  timer->signal = is_silent ? 0 : event->sigev_signo;
  timer->value = (uint64_t)event->sigev_value.sival_ptr;
  timer->task = is_for_thread ? thread->id : 0;
  timer->cpu_task = thread_of_clock(clock);
  *name = unused;
  return 0;
}

void note_overruns(int name, int overruns) {
  struct timer *timer = find_timer(TIMER_POSIX, name);
  if (timer != NULL) timer->overruns = overruns;
}

long sys_timer_getoverrun(int name) {
  const struct timer *timer = find_timer(TIMER_POSIX, name);
  return timer == NULL ? -EINVAL : timer->overruns;
}

long sys_timer_delete(int name) {
  struct timer *timer = find_timer(TIMER_POSIX, name);
  if (timer == NULL) return -EINVAL;
  timer->kind = TIMER_FREE;
  return 0;
}

/* An eventfd is read in the same way, and has the same flags. */
long sys_timerfd_create(int clock, int flags) {
  if (!is_machine_clock(clock) || flags & ~(O_CLOEXEC | O_NONBLOCK)) return -EINVAL;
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
