/* The key-value store. Every request, including a read, becomes a command in the log.
 * A command is the string "CLIENT MSG_ID TYPE KEY FROM TO". */
#include <stdlib.h>
#include <string.h>

#include "adapter.h"

enum { COMMAND_SIZE = 128 };

static json_t *values;
static struct raft_buffer *waiting;
static unsigned waiting_count;

static json_t *failure(int code) { return json_pack("{ss si}", "type", "error", "code", code); }

static void answer(const char *command, json_t *body) {
    char client[32];
    json_int_t id;
    require(sscanf(command, "%31s %lld", client, &id) == 2, "a command is malformed");
    json_object_set_new(body, "in_reply_to", json_integer(id));
    emit(client, NULL, body);
}

static json_t *execute(const char *command) {
    char type[8], key[32];
    json_int_t from, to;
    require(sscanf(command, "%*s %*s %7s %31s %lld %lld", type, key, &from, &to) == 4, "a command is malformed");
    bool is_write = strcmp(type, "write") == 0;
    if (!is_write && !json_object_get(values, key))
        return failure(20);
    if (strcmp(type, "read") == 0)
        return json_pack("{ss sI}", "type", "read_ok", "value", number(values, key));
    if (!is_write && number(values, key) != from)
        return failure(22);
    json_object_set_new(values, key, json_integer(to));
    return json_pack("{ss}", "type", is_write ? "write_ok" : "cas_ok");
}

/* The current leader answers, even if an earlier leader received the request. */
static int apply(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
    json_t *body = execute(command->base);
    if (raft_state(&server) == RAFT_LEADER)
        answer(command->base, body);
    else
        json_decref(body);
    *result = NULL;
    return 0;
}

void kv_init(struct raft_fsm *fsm) {
    values = json_object();
    *fsm = (struct raft_fsm){.version = 1, .apply = apply};
}

void kv_close(void) { json_decref(values); }

/* Keeps a request until the end of the step. */
void kv_request(const char *client, const json_t *body) {
    const char *type = text(body, "type");
    char *command = raft_malloc(COMMAND_SIZE);
    waiting = realloc(waiting, (waiting_count + 1) * sizeof *waiting);
    require(command && waiting, "out of memory");
    snprintf(command, COMMAND_SIZE, "%s %lld %s %lld %lld %lld", client, number(body, "msg_id"), type,
             number(body, "key"), number(body, "from"), number(body, strcmp(type, "cas") == 0 ? "to" : "value"));
    waiting[waiting_count++] = (struct raft_buffer){command, strlen(command) + 1};
}

static void release(struct raft_apply *request, int status, void *result) { free(request); }

/* Proposes the requests of this step together, so that they share their messages. */
void kv_propose(void) {
    if (raft_state(&server) != RAFT_LEADER) {
        for (unsigned i = 0; i < waiting_count; i++) {
            answer(waiting[i].base, failure(11));
            raft_free(waiting[i].base);
        }
    } else if (waiting_count > 0) {
        struct raft_apply *request = malloc(sizeof *request);
        require(request && raft_apply(&server, request, waiting, waiting_count, release) == 0, "raft_apply failed");
    }
    waiting_count = 0;
}
