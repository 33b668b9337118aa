/* Declarations that the files of the adapter share. */
#ifndef ADAPTER_H
#define ADAPTER_H

#include <jansson.h>
#include <raft.h>

/* node.c */
extern struct raft server;
void require(bool ok, const char *problem);
json_int_t number(const json_t *object, const char *key);
const char *text(const json_t *object, const char *key);
void emit(const char *dest, const char *kind, json_t *body); /* It releases body. */
void report_status(void);

/* network.c */
void network_init(struct raft_io *io);
void network_receive(raft_io_recv_cb deliver, const char *src, const json_t *body);
void network_finish(void);
raft_id id_of(const char *name);

/* storage.c */
void storage_init(struct raft_io *io, const json_t *options, const json_t *node_ids);
void storage_finish(void);
void storage_close(void);
json_t *encode_entries(const struct raft_entry *entries, unsigned count);
struct raft_entry *decode_entries(const json_t *list);

/* kv.c */
void kv_init(struct raft_fsm *fsm);
void kv_request(const char *client, const json_t *body);
void kv_propose(void);
void kv_close(void);

#endif
