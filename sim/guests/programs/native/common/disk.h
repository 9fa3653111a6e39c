/*
 * The simulated disk is ext4 with its default options. A change goes to the real file system at once, after we have
 * noted how to undo it. A sync frees those notes, and a crash applies them.
 *
 * - Data is in the page cache until a sync covers it, or until it is 30 to 35 s old. Each write has undo records.
 * - A write with O_DIRECT is in the disk's own cache, which a sync of any file flushes.
 * - Names and sizes are in one journal, which is committed in order: by a sync of any file or folder, or after 5 s.
 *   Linux may also commit at any other moment, so an early commit is always correct.
 */
#pragma once

#define MAX_FILES 2048
#define MAX_UNDOS 65536
/* The supervisor holds a descriptor for each uncommitted removal. */
#define MAX_UNCOMMITTED 1024

/* Offsets in a file. `end` is exclusive. */
struct range {
  int64_t start, end;
};

#define WHOLE_FILE ((struct range){0, INT64_MAX})

/* A file that was written since the machine booted. */
struct file {
  uint64_t device, inode;
  /* Its newest undo record, or 0. */
  int newest;
  /* Changes with each sync that dropped its pages; 0 if none has. Each open file must report that once. */
  uint8_t error_mark, error_mark_of_mappings;
  bool is_mapped, may_have_holes, has_dropped_pages;
  /* The process that emptied it and has not closed it yet, or 0. */
  int emptied_by;
  /* The size that a crash leaves. */
  int64_t disk_size;
  /* The commit of `grown_order` makes `grown_size` durable, and that of `flush_order` all earlier writes. 0 is none. */
  int64_t grown_size;
  uint64_t grown_order, flush_order;
  /* Its last direct write that no sync has flushed, or 0. */
  uint64_t direct_order;
};

/* What a write replaced within one page. The old bytes are in `undo_pages`, unless it was beyond the file's end. */
struct undo {
  int older, length;
  /* How many of its bytes the crash in progress keeps. */
  int kept;
  bool is_append;
  /* Its sync failed, and the page counts as clean. Only another write to that page can still bring it to the disk. */
  bool is_dropped;
  int64_t offset, time;
  uint64_t order;
};

/* What a thread waits for, by its slot in `tasks`. */
struct file_wait {
  /* The rest is stale if another thread has the slot now. Simulated ids repeat in the next boot. */
  int real_id;
  /* The process that holds the record lock which it wants, or 0. */
  int lock_holder;
  bool wants_lock, sync_drops_pages, opens_for_reading;
  /* The named pipe whose other end it waits for, or 0. */
  uint64_t pipe_inode;
};

struct disk {
  int file_count, undo_count, free_undo;
  /* The journal is durable up to `committed_order`. It has uncommitted changes if `journal_order` is later. */
  uint64_t committed_order, journal_order;
  int64_t commit_deadline;
  int uncommitted_count;
  /* These save the search for such a file or thread. */
  bool has_errors, has_emptied_files, has_lock_waiters;
  /* The kernel's numbers of the latest inotify cookies. Programs see their positions in the sequence. */
  uint32_t cookie_count, cookies[1024];
  /* The result of FILE_LOCATE. The slot is -1 if no tracked file is mapped at the start of the range. */
  struct location {
    int slot;
    struct range range;
    /* The mapping's end in memory, or 0 if there is none. */
    int64_t next_address;
  } located;
  struct file_wait waits[MAX_TASKS];
  struct file files[MAX_FILES];
  struct undo undos[MAX_UNDOS];
  char undo_pages[MAX_UNDOS][PAGE];
};

#define EACH_FILE(one) EACH(file, one, disk.files, disk.file_count)
/* From the newest to the oldest. Record 0 is never used. */
#define EACH_UNDO(one, file) \
  for (struct undo *one = &shared->disk.undos[(file)->newest]; one != shared->disk.undos; \
       one = &shared->disk.undos[one->older])

/* The first value of a NOTICE_FILE. Its id is a slot of `files`, where it needs one. */
enum file_notice {
  FILE_TRACKED, /* with a descriptor */
  /* These have a `struct name_notice`, and a descriptor of the file that lost its name. */
  NAME_CREATED,
  NAME_REMOVED,
  NAME_MOVED,
  NAMES_EXCHANGED,
  /* These have a `struct range`. The supervisor has the turn until it has handled them. */
  FILE_SAVE,    /* Adds undo records, for a descriptor that cannot read. */
  FILE_SCAN,    /* Adds undo records for the stores to its mappings. */
  FILE_CHANGED, /* The differences from the last scan are no stores. */
  FILE_GONE,    /* Closes its descriptor, and those of committed removals. The slot is MAX_FILES if it has none. */
  FILE_LOCATE,  /* The range is in memory. Finds the file that is mapped there. */
};

struct name_notice {
  uint64_t order, committed_order;
  /* Whether the file that lost its name has others. */
  bool has_links;
  /* Real paths. The second is empty unless it is a rename. */
  char paths[2 * MAX_PATH - 64];
};
