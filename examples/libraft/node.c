/* The event loop of a node that runs libraft, with the time and randomness hooks of raft_io. */
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "adapter.h"

#define MS 1000000LL /* consbench counts nanoseconds, and libraft counts milliseconds. */

struct raft server;
static bool started, simulated, approximate_timers;
static json_int_t now, next_tick, tick_interval;
static const char *last_role;
static raft_io_tick_cb on_tick;
static raft_io_recv_cb on_message;

void require(bool ok, const char *problem) {
    if (!ok) {
        fprintf(stderr, "%s\n", problem);
        exit(1);
    }
}

json_int_t number(const json_t *object, const char *key) {
    return json_integer_value(json_object_get(object, key));
}

const char *text(const json_t *object, const char *key) {
    const char *value = json_string_value(json_object_get(object, key));
    return value ? value : "";
}

void emit(const char *dest, const char *kind, json_t *body) {
    json_t *message = json_pack("{ss ss ss* so}", "src", server.address, "dest", dest, "kind", kind, "body", body);
    json_dumpf(message, stdout, JSON_COMPACT);
    putchar('\n');
    json_decref(message);
}

/* Reports the status if it has changed. libraft has no callback for that. */
void report_status(void) {
    static raft_term last_term;
    static raft_id last_leader;
    require(server.state != RAFT_UNAVAILABLE, "libraft has shut itself down; set LIBRAFT_TRACE=1 to see why");
    const char *role = server.state == RAFT_LEADER ? "leader" : "follower";
    if (server.state == RAFT_CANDIDATE)
        role = server.candidate_state.in_pre_vote ? "pre-candidate" : "candidate";
    raft_id leader;
    const char *name;
    raft_leader(&server, &leader, &name);
    if (strcmp(role, last_role) == 0 && server.current_term == last_term && leader == last_leader)
        return;
    last_role = role;
    last_term = server.current_term;
    last_leader = leader;
    emit("consbench", NULL,
         json_pack("{ss ss sI ss?}", "type", "status", "role", role, "term", last_term, "leader", name));
}

static int io_init(struct raft_io *io, raft_id id, const char *address) { return 0; }

static void io_close(struct raft_io *io, raft_io_close_cb done) { done(io); }

static raft_time io_time(struct raft_io *io) { return now / MS; }

static int io_random(struct raft_io *io, int min, int max) { return min + random() % (max - min); }

static int io_start(struct raft_io *io, unsigned msecs, raft_io_tick_cb tick, raft_io_recv_cb receive) {
    on_tick = tick;
    on_message = receive;
    tick_interval = msecs * MS;
    /* Simulated nodes start at the same instant. If they ticked in phase, they would split votes
     * much more often than real nodes do. */
    next_tick = now + 1 + (json_int_t)(random() / 0x1p31 * tick_interval);
    return 0;
}

/* Sets the timers, and returns whether libraft can follow the options exactly. */
static bool set_timers(const json_t *options) {
    json_int_t election = number(options, "election_min"), heartbeat = number(options, "heartbeat");
    unsigned heartbeat_ms = heartbeat < MS ? 1 : heartbeat / MS;
    require(heartbeat_ms < election / MS, "libraft needs a heartbeat that is at least 1ms shorter than the election timeout");
    raft_set_election_timeout(&server, election / MS);
    raft_set_heartbeat_timeout(&server, heartbeat_ms);
    return election % MS == 0 && heartbeat % MS == 0 && number(options, "election_max") == 2 * election;
}

static void start(const char *client, const json_t *init) {
    static struct raft_io io = {
        .version = 1, .init = io_init, .start = io_start, .close = io_close, .time = io_time, .random = io_random};
    static struct raft_fsm fsm;
    if (started) { /* This is the reuse extension. */
        raft_close(&server, NULL);
        storage_close();
        kv_close();
    }
    server = (struct raft){0};
    last_role = "";
    const json_t *options = json_object_get(init, "consbench");
    require(options, "the first message must be an init from consbench");
    simulated = json_is_true(json_object_get(options, "simulated"));
    srandom(number(options, "seed"));
    network_init(&io);
    storage_init(&io, options, json_object_get(init, "node_ids"));
    kv_init(&fsm);
    const char *name = text(init, "node_id");
    require(raft_init(&server, &io, &fsm, id_of(name), name) == 0, "raft_init failed");
    raft_set_pre_vote(&server, json_is_true(json_object_get(options, "pre_vote")));
    raft_set_snapshot_threshold(&server, UINT_MAX); /* The adapter has no snapshots. */
    const char *timers = set_timers(options) || approximate_timers ? "timers" : NULL;
    emit(client, NULL,
         json_pack("{ss sI s[s s s s s*]}", "type", "init_ok", "in_reply_to", number(init, "msg_id"),
                   "extensions", "data_dir", "status", "simulation", "reuse", timers));
    fflush(stdout);
    require(raft_start(&server) == 0, "raft_start failed");
    started = true;
}

/* Runs the timer if it is due, and completes the work that the input has started. */
static void finish_step(void) {
    if (now >= next_tick) {
        next_tick = now + tick_interval;
        on_tick(server.io);
    }
    report_status();
    kv_propose();
    storage_finish();
    network_finish();
    if (simulated)
        emit("consbench", NULL, json_pack("{ss sI}", "type", "idle", "wake", next_tick));
    fflush(stdout);
}

static json_int_t real_time(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000 * MS + t.tv_nsec;
}

static void handle(const char *line, size_t length) {
    json_error_t error;
    json_t *message = json_loadb(line, length, 0, &error);
    require(message, error.text);
    const json_t *body = json_object_get(message, "body");
    const char *src = text(message, "src");
    now = json_object_get(message, "now") ? number(message, "now") : real_time();
    if (!started || strcmp(text(body, "type"), "init") == 0)
        start(src, body);
    else if (strcmp(text(body, "type"), "tick") == 0)
        finish_step();
    else if (src[0] == 'n')
        network_receive(on_message, src, body);
    else
        kv_request(src, body);
    json_decref(message);
}

/* Reads once and handles the complete lines. It avoids stdio, whose buffer would hide lines from poll. */
static void read_input(void) {
    enum { CHUNK = 1 << 16 };
    static char *buffer;
    static size_t used;
    buffer = realloc(buffer, used + CHUNK);
    require(buffer, "out of memory");
    ssize_t count = read(STDIN_FILENO, buffer + used, CHUNK);
    require(count >= 0, "cannot read stdin");
    if (count == 0)
        exit(0);
    char *line = buffer, *end = buffer + used + count;
    for (char *newline; (newline = memchr(line, '\n', end - line)); line = newline + 1)
        handle(line, newline - line);
    used = end - line;
    memmove(buffer, line, used);
}

int main(int argc, char **argv) {
    approximate_timers = argc == 2 && strcmp(argv[1], "--approximate-timers") == 0;
    require(argc == 1 || approximate_timers, "usage: libraft-node [--approximate-timers]");
    while (!started || simulated)
        read_input();
    for (;;) {
        now = real_time();
        finish_step();
        json_int_t wait = (next_tick - real_time() + MS - 1) / MS;
        if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, wait > 0 ? wait : 0) > 0)
            read_input();
    }
}
