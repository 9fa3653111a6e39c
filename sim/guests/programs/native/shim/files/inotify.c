/* A cookie joins the two events of a rename. The kernel's count the renames of the whole real machine. */
#include "../shim.h"
#include <sys/inotify.h>

static uint32_t shown_cookie(uint32_t real) {
  struct disk *disk = &shared->disk;
  uint32_t slots = COUNT(disk->cookies);
  for (uint32_t shown = disk->cookie_count; shown > 0 && disk->cookie_count - shown < slots; shown--)
    if (disk->cookies[shown % slots] == real) return shown;
  disk->cookies[++disk->cookie_count % slots] = real;
  return disk->cookie_count;
}

void renumber_cookies(int fd, const struct iovec *parts, int count, size_t bytes) {
  struct inotify_event event;
  if (bytes < sizeof event || strcmp(path_of(fd), "anon_inode:inotify") != 0) return;
  for (size_t at = 0; at < bytes; at += sizeof event + event.len) {
    struct iovec rest = rest_of(parts, (size_t)count, at);
    if (rest.iov_len < sizeof event) return;
    memcpy(&event, rest.iov_base, sizeof event);
    if (event.cookie != 0) event.cookie = shown_cookie(event.cookie);
    memcpy(rest.iov_base, &event, sizeof event);
  }
}
