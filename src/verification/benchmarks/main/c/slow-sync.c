/*
 * Usage: slow-sync FILE COMMAND...
 *
 * Runs a command whose calls of fsync and fdatasync, and those of its descendants, first wait for the
 * number of microseconds that FILE contains at that moment. Calls of different threads wait at the same
 * time. A preloaded library would not affect Go programs such as etcd, so this uses the user
 * notifications of seccomp. Needs Linux 5.19, but not root.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <signal.h>
#include <stddef.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

/* More than the syncs that the threads of seven nodes can have in progress. */
#define THREADS 64

static int delay_file;
static int listener;

static void *delay_calls(void *unused) {
  for (;;) {
    struct seccomp_notif call = {0};
    /* This fails if the caller has been killed meanwhile. */
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, &call) != 0) continue;
    char text[32] = {0};
    if (pread(delay_file, text, sizeof text - 1, 0) > 0 && atol(text) > 0) usleep(atol(text));
    struct seccomp_notif_resp resume = {.id = call.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &resume);
  }
  return unused;
}

int main(int count, char **arguments) {
  if (count < 3) errx(2, "needs a file and a command");
  delay_file = open(arguments[1], O_RDONLY | O_CLOEXEC);
  if (delay_file < 0) err(1, "%s", arguments[1]);

  struct sock_filter rules[] = {
      BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
      BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
  };
  struct sock_fprog filter = {sizeof rules / sizeof *rules, rules};
  /* A signal must not restart a wait, and the filter must not turn on slow mitigations. */
  int flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV |
              SECCOMP_FILTER_FLAG_SPEC_ALLOW;
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
  if (listener < 0) err(1, "cannot delay syncs, which needs Linux 5.19");

  pid_t helper = fork();
  if (helper < 0) err(1, "fork");
  if (helper > 0) {
    execvp(arguments[2], arguments + 2);
    err(127, "%s", arguments[2]);
  }
  /* The helper ends with the command, and not earlier, because syncs fail without it. */
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  signal(SIGINT, SIG_IGN);
  for (int i = 1; i < THREADS; i++) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, delay_calls, NULL) != 0) errx(1, "cannot start a thread");
  }
  delay_calls(NULL);
}
