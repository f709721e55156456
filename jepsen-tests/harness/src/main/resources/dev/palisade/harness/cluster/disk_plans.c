// The third part of disk_shim.c: in the mode PLANNED, fails the n-th call that changes a folder.
// PALISADE_DISK_BELOW names one directory. Its folders 1, 2, 3 ... each have a plan at that index
// of the control file, so that one process can try many failures at a time.

#include <sys/prctl.h>

// These threads run beside the others. Each counts for itself, so a number means the same call in
// every run.
static const char *const CALLERS[] = {"", "rocksdb:high", "rocksdb:low", "zero-writer"};

// FailingCalls.java has the same layout.
struct plan {
  _Atomic uint32_t calls[4];  // so far, by caller
  _Atomic uint32_t caller;
  _Atomic uint32_t call;      // the one that fails, counted from 1; 0 for none
  _Atomic uint32_t error;
  _Atomic uint32_t for_good;  // whether all later calls of all callers fail too
  char failed[96];            // that call and its file, once it has failed
};

enum { PLANS = 4096 / sizeof(struct plan) };

static uint32_t caller(void) {
  char name[16] = "";
  prctl(PR_GET_NAME, name);
  for (uint32_t each = 1; each < 4; each++)
    if (strncmp(name, CALLERS[each], strlen(CALLERS[each])) == 0) return each;
  return 0;
}

static void pause_millis(long millis) {
  struct timespec pause = {0, millis * 1000000};
  syscall(SYS_nanosleep, &pause, NULL);
}

static int planned(const char *call, const char *path) {
  if (!concerns(path)) return 0;
  char *rest;
  long folder = strtol(path + strlen(below) + 1, &rest, 10);
  if (folder < 1 || folder >= PLANS || (*rest != '/' && *rest != 0)) return 0;
  struct plan *plan = (struct plan *)control + folder;
  uint32_t who = caller();
  uint32_t number = atomic_fetch_add(&plan->calls[who], 1) + 1;
  if (who == plan->caller && number == plan->call) {
    pause_millis(100);  // A disk fails slowly, and the other threads go on meanwhile.
    snprintf(plan->failed, sizeof plan->failed, "%.8s %.86s", call, rest);
    return (int)plan->error;
  }
  return plan->for_good && plan->failed[0] ? (int)plan->error : 0;
}

static int planned_for_file(const char *call, int fd) {
  char path[PATH_MAX];
  return mode() == PLANNED && path_of(fd, path) ? planned(call, path) : 0;
}

static int planned_for_name(const char *call, int at, const char *path) {
  char full[PATH_MAX];
  return mode() == PLANNED && path && full_path(at, path, full) ? planned(call, full) : 0;
}

// Java copies files with these two.
ssize_t copy_file_range(int from, off64_t *from_at, int fd, off64_t *at, size_t bytes,
                        unsigned flags) {
  FAIL_WITH(planned_for_file("write", fd));
  return syscall(SYS_copy_file_range, from, from_at, fd, at, bytes, flags);
}

ssize_t sendfile64(int fd, int from, off64_t *from_at, size_t bytes) {
  FAIL_WITH(planned_for_file("write", fd));
  return syscall(SYS_sendfile, fd, from, from_at, bytes);
}

#ifdef __GLIBC__
extern void *__libc_malloc(size_t);

// Work in memory makes no call that could fail, and is so short that a failure on another thread
// would hardly ever meet it. So large blocks come slowly, as on a machine that is short of memory.
void *malloc(size_t bytes) {
  if (bytes > 64 << 10 && bytes <= 256 << 10 && mode() == PLANNED && caller() == 0) pause_millis(20);
  return __libc_malloc(bytes);
}
#endif
