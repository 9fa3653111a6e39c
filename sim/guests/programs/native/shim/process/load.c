/* Maps an ELF file into memory, as the kernel does for `execve`. */
#include "../shim.h"
#include <elf.h>
#include <sys/mman.h>

#define MAX_SEGMENTS 64

static Elf64_Ehdr header;
static Elf64_Phdr segments[MAX_SEGMENTS];

/* -ELIBBAD means an executable for another processor, or a 32-bit one. */
long check_image(int fd) {
  if (RAW(pread64, fd, &header, sizeof header, 0) != sizeof header) return -ENOEXEC;
  if (!starts_with((const char *)header.e_ident, ELFMAG)) return -ENOEXEC;
  if (header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_machine != ELF_MACHINE) return -ELIBBAD;
  if ((header.e_type != ET_EXEC && header.e_type != ET_DYN) || header.e_phnum > MAX_SEGMENTS) return -ENOEXEC;
  long bytes = header.e_phnum * (long)sizeof *segments;
  return RAW(pread64, fd, segments, bytes, header.e_phoff) == bytes ? 0 : -ENOEXEC;
}

static uintptr_t page_start(uintptr_t address) { return address & ~(shared->page_bytes - 1); }
static uintptr_t page_end(uintptr_t address) { return page_start(address + shared->page_bytes - 1); }

static long map_segment(int fd, uintptr_t base, const Elf64_Phdr *segment) {
  int access = (segment->p_flags & PF_R ? PROT_READ : 0) | (segment->p_flags & PF_W ? PROT_WRITE : 0) |
               (segment->p_flags & PF_X ? PROT_EXEC : 0);
  uintptr_t address = base + segment->p_vaddr, start = page_start(address);
  uintptr_t data_end = address + segment->p_filesz, end = page_end(address + segment->p_memsz);
  long result = 0;
  if (segment->p_filesz > 0) {
    result = RAW(mmap, start, data_end - start, access, MAP_PRIVATE | MAP_FIXED, fd, page_start(segment->p_offset));
    if (is_error(result)) return result;
    start = page_end(data_end);
    if (segment->p_memsz > segment->p_filesz && access & PROT_WRITE) memset((void *)data_end, 0, start - data_end);
  }
  if (start < end) result = RAW(mmap, start, end - start, access, MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0);
  return is_error(result) ? result : 0;
}

long load_image(int fd, uintptr_t address, struct image *image) {
  long error = check_image(fd);
  uintptr_t base = header.e_type == ET_DYN ? address : 0;
  *image = (struct image){.base = base, .entry = base + header.e_entry, .header_count = header.e_phnum};
  for (const Elf64_Phdr *segment = segments; error >= 0 && segment < segments + header.e_phnum; segment++) {
    if (segment->p_type == PT_INTERP)
      error = RAW(pread64, fd, image->interpreter, MIN(segment->p_filesz, sizeof image->interpreter - 1),
                  segment->p_offset);
    if (segment->p_type != PT_LOAD) continue;
    error = map_segment(fd, base, segment);
    if (header.e_phoff >= segment->p_offset && header.e_phoff < segment->p_offset + segment->p_filesz)
      image->headers = base + segment->p_vaddr + header.e_phoff - segment->p_offset;
  }
  return MIN(error, 0);
}
