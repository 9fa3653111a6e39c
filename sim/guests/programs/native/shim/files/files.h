/* Paths, files and users. `../common/tree.h` describes the layers. */
#pragma once
#include "../../common/common.h"
#include <fcntl.h>
#include <linux/capability.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

/* For the ids of `chown` and `setresuid`. */
#define UNCHANGED 0xffffffffU

struct call;

/* How a path ended. */
enum ending { ENDS_IN_NAME, ENDS_IN_DOT, ENDS_IN_DOTS, ENDS_IN_ROOT };

/* The part of a place that a walk saves and restores. */
struct position {
  size_t length;
  uint64_t hash;
  const struct mount *mount;
  /* `node` is NULL if nothing has this path. */
  struct node *node, *parent;
  /* It is a folder that shows the entries of a lower one. */
  bool has_lower;
};

/* The result of a lookup. It is too large for a stack. */
struct place {
  struct position at;
  enum ending ending;
  bool has_final_slash;
  /* It was reached through a descriptor, and has no `path`. `fd` is -1 if that is not the caller's argument. */
  bool is_descriptor;
  int fd;
  /* Not set for a folder that has a path. */
  struct statx status;
  /* As a program sees it, without links and dots. The root's is empty. */
  char path[MAX_PATH];
  char real[MAX_PATH];
};

static inline bool is_folder(const struct node *node) { return node != NULL && S_ISDIR(node->mode); }

/* nodes.c */
/* Does not follow a final link unless `flags` is 0. */
long real_status(int folder, const char *real, int flags, struct statx *status);
struct node *find_node(const struct statx *status);
/* A cleared node for a real file, or one that no real file leads to if `status` is NULL. */
struct node *new_node(const struct statx *status);
struct node *clone_node(const struct node *original, const struct statx *status);
void attach_node(struct node *node, const struct statx *status);
/* NULL if the descriptor is not open. */
struct node *node_at(int fd, struct statx *status);
/* For a socket or a pipe, which gets its number when it is first seen. */
uint64_t shown_inode(uint64_t real_device, uint64_t real_inode);
uint64_t inode_for_path(uint64_t hash);
struct name *find_name(uint64_t hash);
struct name *name_for(uint64_t hash);
const struct owner *find_owner(uint64_t hash);
void mark_changed(struct node *node);
void mark_modified(struct node *node);
void mark_accessed(struct node *node);

/* layers.c */
const struct mount *mount_at(uint64_t hash);
/* These write MAX_PATH bytes at most, and return `real`. */
char *private_path(const struct place *place, char *real);
char *lower_path(const struct place *place, char *real);
void go_to_root(struct place *place);
/* Moves from a folder to one of its entries, which need not exist. It follows no link, and does not set `real`. */
long go_down(struct place *place, const char *name, size_t length);
void go_back(struct place *place, const struct position *position);
/* Moves to a path without links and dots, which may be a prefix of the place's own. */
long go_to(struct place *place, const char *path, size_t length);
void set_real_path(struct place *place);
/* The entry is about to leave its path. */
void hide_lower(const struct place *place);

/* copies.c */
/* Each makes `place->real` a private path. The second is for an entry that is about to be created. */
long copy_up(struct place *place, bool keeps_data);
void copy_up_parent(struct place *place);
long copy_up_tree(struct place *place);
/* For a private folder: its subfolders, and those of its files that a program is likely to change. */
long copy_up_entries(struct place *place);
/* Moves a descriptor of a lower file to the file's private copy. */
long make_private(int fd);
/* Call it before reading a regular file, with its real status. */
void before_read(int fd, const struct stat *status);
void before_shared_mapping(int fd);

/* paths.c */
/* A flag for `resolve`, beside AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH: not even a final slash follows a link. */
#define NAMES_ENTRY 0x40000000
/* Another, for O_CREAT: a final slash is an error. */
#define CREATES_FILE 0x20000000
/* It succeeds, with no node, if only the last name is missing. */
long resolve(int folder, const char *path, int flags, struct place *place);
long resolve_existing(int folder, const char *path, int flags, struct place *place);
long resolve_descriptor(int fd, struct place *place);
/* Unlike that, it finds the path of a folder's descriptor, or of AT_FDCWD. */
long resolve_folder(int folder, struct place *place);
/* Turns a real path into a program's, in place. The buffer has MAX_PATH bytes. */
void to_program_path(char *path);
/* The real, absolute path of a descriptor or of AT_FDCWD, in a static buffer. Empty if it has none. */
char *path_of(int fd);
/* "/proc/self/fd/N", in a static buffer. */
const char *link_to(int fd);
/* A file below /proc/PID belongs to the user of that process. */
void describe_process_file(const char *path, struct node *node);
long sys_getcwd(char *buffer, size_t size);
long sys_readlinkat(int folder, const char *path, char *buffer, size_t size);

/* guard.c */
/* `wanted` has R_OK, W_OK and X_OK. */
long check_access(const struct node *node, int wanted);
long check_creation(const struct place *place);
long check_removal(const struct place *place);
bool acts_as_owner(const struct node *node);
/* Whether a file of this group may keep its set-group-ID bit. */
bool may_set_group_bit(uint32_t group);
long sys_faccessat(int folder, const char *path, int wanted, int flags);

/* files.c */
long sys_openat(int folder, const char *path, int flags, int mode);
long sys_truncate(const char *path, int64_t size);
long sys_chdir(const char *path);
long sys_chroot(const char *path);
long sys_fchdir(int fd);
long sys_inotify_add_watch(int fd, const char *path, uint32_t mask);

/* entries.c */
/* Between these two, the caller creates `place->real`. `mode` has the type, and the umask does not apply to it yet. */
long begin_entry(int folder, const char *path, struct place *place);
void finish_entry(struct place *place, uint32_t mode);
/* A descriptor of the real folder that is to get such an entry. */
long open_parent(const char *real);
/* The part of `begin_entry` that follows the lookup. */
long prepare_entry(struct place *place);
/* Describes a file that was just created in `parent`. `flags` are for `real_status`. */
struct node *adopt_entry(const char *real, int flags, const struct node *parent, uint32_t mode);
/* The real user can always use a private file. */
uint32_t real_mode(uint32_t mode);
long sys_mkdirat(int folder, const char *path, uint32_t mode);
long sys_mknodat(int folder, const char *path, uint32_t mode);
long sys_symlinkat(const char *target, int folder, const char *path);
long sys_linkat(int from_folder, const char *from, int to_folder, const char *to, int flags);
long sys_unlinkat(int folder, const char *path, int flags);
long sys_renameat(int from_folder, const char *from, int to_folder, const char *to, unsigned flags);

/* metadata.c, xattrs.c */
/* Finds a file whose node is about to change. A null path means the descriptor itself. */
long resolve_for_change(int folder, const char *path, int flags, struct place *place);
/* Sets the modification time of an open file to virtual time. */
void stamp(int fd);
long sys_chmod(int folder, const char *path, uint32_t mode, int flags);
long sys_chown(int folder, const char *path, uint32_t user, uint32_t group, int flags);
long sys_utimensat(int folder, const char *path, const struct timespec times[2], int flags);
long sys_futimesat(int folder, const char *path, const struct timeval times[2]);
long sys_utime(const char *path, const time_t times[2]);
/* All twelve calls for extended attributes. */
long sys_xattr(const struct call *call);
void free_attributes(struct node *node);

/* status.c */
long sys_fstatat(int folder, const char *path, struct stat *status, int flags);
long sys_statx(int folder, const char *path, int flags, struct statx *status);
long sys_statfs(const struct call *call, bool has_path);

/* folders.c */
/* The sorted names that a folder may have. Some may turn out not to exist. */
struct listing {
  struct dirent64 **entries;
  size_t count;
};
/* It overwrites all earlier listings, except `outer` and those that `outer` kept. */
long list_folder(const struct place *folder, const struct listing *outer, struct listing *listing);
bool is_dots(const char *name);
bool is_empty_folder(struct place *folder);
long sys_getdents(int fd, char *buffer, size_t size);
long sys_old_getdents(int fd, char *buffer, size_t size);

/* execute.c */
/* The real path of a program's ELF interpreter, in a static buffer. */
const char *interpreter_path(const char *path);
/* As `execvpe`, a name without a slash is searched for. */
long execute_first(const char *name, char *const *arguments, char *const *environment);

/* users.c, capabilities.c */
static inline struct credentials *own_credentials(void) { return &current_process()->credentials; }
static inline bool has_capability(const struct credentials *who, int number) { return who->effective >> number & 1; }
static inline bool is_capable(int number) { return has_capability(own_credentials(), number); }
bool is_in_group(const struct credentials *who, uint32_t group);
/* Gives the caller the user and the working folder of the first process. */
void become_first_user(void);
/* The calls that get and set user ids, group ids and supplementary groups. */
long sys_user_ids(const struct call *call);
void grant_root_capabilities(struct credentials *who);
void adjust_capabilities(struct ids before);
void apply_executable(const struct node *file);
long sys_capget(struct __user_cap_header_struct *header, struct __user_cap_data_struct *sets);
long sys_capset(struct __user_cap_header_struct *header, const struct __user_cap_data_struct *sets);
/* The options of `prctl` that concern privileges. Any other gives -EINVAL. */
long privilege_prctl(const struct call *call);
