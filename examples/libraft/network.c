/* The message hooks of raft_io, which translate between libraft's structs and JSON. */
#include <stdlib.h>
#include <string.h>

#include "adapter.h"

/* libraft expects the callback of a send only after the hook has returned. */
static struct raft_io_send **sent;
static size_t sent_count;
static bool answering_heartbeat;

raft_id id_of(const char *name) { return strtoull(name + 1, NULL, 10); }

static int io_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *m, raft_io_send_cb done) {
    if (m->server_id == 0) /* A follower has lost its leader while it was storing entries. */
        return RAFT_NOCONNECTION;
    report_status();
    if (m->type == RAFT_IO_REQUEST_VOTE) {
        const struct raft_request_vote *v = &m->request_vote;
        emit(m->server_address, "election",
             json_pack("{ss sI sI sI sb}", "type", "vote", "term", v->term, "last", v->last_log_index,
                       "last_term", v->last_log_term, "pre_vote", v->pre_vote));
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result *r = &m->request_vote_result;
        emit(m->server_address, "election",
             json_pack("{ss sI sb sb}", "type", "vote_reply", "term", r->term, "ok", r->vote_granted,
                       "pre_vote", r->pre_vote == raft_tribool_true));
    } else if (m->type == RAFT_IO_APPEND_ENTRIES) {
        const struct raft_append_entries *a = &m->append_entries;
        emit(m->server_address, a->n_entries == 0 ? "heartbeat" : "replication",
             json_pack("{ss sI sI sI sI so}", "type", "append", "term", a->term, "prev", a->prev_log_index,
                       "prev_term", a->prev_log_term, "commit", a->leader_commit,
                       "entries", encode_entries(a->entries, a->n_entries)));
    } else {
        require(m->type == RAFT_IO_APPEND_ENTRIES_RESULT, "the adapter has no snapshots or leadership transfers");
        const struct raft_append_entries_result *r = &m->append_entries_result;
        emit(m->server_address, answering_heartbeat ? "heartbeat" : "replication",
             json_pack("{ss sI sI sI}", "type", "append_reply", "term", r->term, "rejected", r->rejected,
                       "last", r->last_log_index));
    }
    request->cb = done;
    sent = realloc(sent, (sent_count + 1) * sizeof *sent);
    require(sent, "out of memory");
    sent[sent_count++] = request;
    return 0;
}

void network_init(struct raft_io *io) { io->send = io_send; }

/* Passes a message from another node to libraft. */
void network_receive(raft_io_recv_cb deliver, const char *src, const json_t *body) {
    struct raft_message m = {.server_id = id_of(src), .server_address = src};
    const char *type = text(body, "type");
    raft_term term = number(body, "term");
    bool pre_vote = json_is_true(json_object_get(body, "pre_vote"));
    if (strcmp(type, "vote") == 0) {
        m.type = RAFT_IO_REQUEST_VOTE;
        m.request_vote = (struct raft_request_vote){
            .term = term, .candidate_id = m.server_id, .pre_vote = pre_vote,
            .last_log_index = number(body, "last"), .last_log_term = number(body, "last_term")};
    } else if (strcmp(type, "vote_reply") == 0) {
        m.type = RAFT_IO_REQUEST_VOTE_RESULT;
        m.request_vote_result = (struct raft_request_vote_result){
            .term = term, .pre_vote = TO_RAFT_TRIBOOL(pre_vote),
            .vote_granted = json_is_true(json_object_get(body, "ok"))};
    } else if (strcmp(type, "append") == 0) {
        const json_t *entries = json_object_get(body, "entries");
        m.type = RAFT_IO_APPEND_ENTRIES;
        m.append_entries = (struct raft_append_entries){
            .term = term, .leader_commit = number(body, "commit"),
            .prev_log_index = number(body, "prev"), .prev_log_term = number(body, "prev_term"),
            .entries = decode_entries(entries), .n_entries = json_array_size(entries)};
        answering_heartbeat = json_array_size(entries) == 0;
    } else {
        m.type = RAFT_IO_APPEND_ENTRIES_RESULT;
        m.append_entries_result = (struct raft_append_entries_result){
            .term = term, .rejected = number(body, "rejected"), .last_log_index = number(body, "last")};
    }
    deliver(server.io, &m);
    answering_heartbeat = false;
    report_status();
}

/* Completes the sends of this step. */
void network_finish(void) {
    for (size_t i = 0; i < sent_count; i++)
        sent[i]->cb(sent[i], 0);
    sent_count = 0;
}
