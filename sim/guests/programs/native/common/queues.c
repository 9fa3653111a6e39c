/* The buffers of sockets: lists of chunks from one pool. */
#include "common.h"

/* The shim's `memcpy` copies single bytes. */
static void copy_bytes(char *to, const char *from, size_t count) {
  struct __attribute__((packed)) block {
    uint64_t words[4];
  };
  size_t at = 0;
  for (; at + sizeof(struct block) <= count; at += sizeof(struct block))
    *(struct block *)(to + at) = *(const struct block *)(from + at);
  for (; at < count; at++) to[at] = from[at];
}

static void add_chunk(struct queue *queue) {
  struct network *network = &shared->network;
  int chunk = network->free_chunk;
  if (chunk != 0) network->free_chunk = network->next_chunks[chunk];
  else chunk = ++network->chunk_count;
  if (chunk == MAX_CHUNKS) exceed_limit(MAX_CHUNKS / 1024 * CHUNK_BYTES / 1024, "MiB in the buffers of sockets");
  network->next_chunks[chunk] = 0;
  if (queue->first == 0) queue->first = chunk;
  else network->next_chunks[queue->last] = chunk;
  queue->last = chunk;
}

void append_bytes(struct queue *queue, const void *bytes, size_t count) {
  for (size_t done = 0; done < count;) {
    size_t used = (queue->offset + queue->bytes) % CHUNK_BYTES, step = MIN(count - done, CHUNK_BYTES - used);
    if (used == 0) add_chunk(queue);
    copy_bytes(shared->network.chunks[queue->last] + used, (const char *)bytes + done, step);
    queue->bytes += step;
    done += step;
  }
}

void append_parts(struct queue *queue, const struct iovec *parts, size_t skip, size_t count) {
  for (; count > 0; parts++) {
    size_t skipped = MIN(skip, parts->iov_len), step = MIN(count, parts->iov_len - skipped);
    if (step > 0) append_bytes(queue, (const char *)parts->iov_base + skipped, step);
    skip -= skipped;
    count -= step;
  }
}

void peek_bytes(const struct queue *queue, size_t skip, void *bytes, size_t count) {
  size_t offset = queue->offset + skip;
  for (int chunk = queue->first; count > 0; chunk = shared->network.next_chunks[chunk]) {
    size_t skipped = MIN(offset, CHUNK_BYTES), step = MIN(count, CHUNK_BYTES - skipped);
    copy_bytes(bytes, shared->network.chunks[chunk] + skipped, step);
    bytes = (char *)bytes + step;
    offset -= skipped;
    count -= step;
  }
}

void drop_bytes(struct queue *queue, size_t count) {
  struct network *network = &shared->network;
  queue->offset += count;
  queue->bytes -= count;
  while (queue->first != 0 && (queue->offset >= CHUNK_BYTES || queue->bytes == 0)) {
    int chunk = queue->first;
    queue->first = network->next_chunks[chunk];
    queue->offset -= MIN(queue->offset, CHUNK_BYTES);
    network->next_chunks[chunk] = network->free_chunk;
    network->free_chunk = chunk;
  }
}

void post(struct message record) { append_bytes(&shared->network.outbox, &record, sizeof record); }
