/* Loaders expect a vDSO to be one read-only segment. */
PHDRS {
  image PT_LOAD FLAGS(5) FILEHDR PHDRS;
  dynamic PT_DYNAMIC FLAGS(4);
}

SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :image
  .gnu.hash : { *(.gnu.hash) }
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :image :dynamic
  .text : { *(.text*) *(.rodata*) *(.got*) } :image
  /DISCARD/ : { *(.eh_frame*) *(.note*) }
}

VERSION {
  LINUX_2.6 {
    global: __vdso_*;
    local: *;
  };
  LINUX_2.6.39 {
    global: __kernel_*;
  };
}
