// A library for LD_PRELOAD on Linux with glibc, which scripts/dev/age compiles. It adds the nanoseconds in the
// eight-byte file $TIME_LAPSE to the wall clock and the monotonic clock. Raising that number moves the time of all
// processes that share the file at once. A timed wait on a condition notices the jump within half a second.
// Waking sooner would spend most of a run on background tasks, such as reloading the certificates after every jump.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
static int64_t none;
static volatile int64_t *ahead = &none;

__attribute__((constructor)) static void start(void) {
  int file = open(getenv("TIME_LAPSE"), O_RDONLY);
  if (file < 0) abort();
  ahead = mmap(0, 8, PROT_READ, MAP_SHARED, file, 0);
  if (ahead == MAP_FAILED) abort();
  close(file);
}

static int64_t nanos(const struct timespec *t) { return t->tv_sec * SECOND + t->tv_nsec; }
static struct timespec spec(int64_t n) { return (struct timespec){n / SECOND, n % SECOND}; }
static int real_clock(clockid_t id, struct timespec *t) {
  static int (*real)(clockid_t, struct timespec *);
  if (!real) real = dlsym(RTLD_NEXT, "clock_gettime");
  return real(id, t);
}

int clock_gettime(clockid_t id, struct timespec *t) {
  int failed = real_clock(id, t);
  if (!failed && (id == CLOCK_REALTIME || id == CLOCK_MONOTONIC)) *t = spec(nanos(t) + *ahead);
  return failed;
}

int gettimeofday(struct timeval *t, void *zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *t = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *t) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return t ? *t = now.tv_sec : now.tv_sec;
}

// Returns early without an error, which POSIX allows as a spurious wake-up.
int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t id, const struct timespec *deadline) {
  static int (*real)(pthread_cond_t *, pthread_mutex_t *, clockid_t, const struct timespec *);
  if (!real) real = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
  struct timespec now;
  real_clock(id, &now);
  // A deadline that is centuries away would overflow in nanoseconds.
  int64_t due = deadline->tv_sec > 9 * SECOND ? INT64_MAX : nanos(deadline) - *ahead;
  int64_t soon = nanos(&now) + SECOND / 2;
  struct timespec until = spec(due < 0 ? 0 : due < soon ? due : soon);
  int result = real(condition, mutex, id, &until);
  return result == ETIMEDOUT && due > soon ? 0 : result;
}

// A condition does not reveal its clock, but only the wall clock has passed a billion seconds.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  return pthread_cond_clockwait(condition, mutex, deadline->tv_sec > SECOND ? CLOCK_REALTIME : CLOCK_MONOTONIC, deadline);
}
