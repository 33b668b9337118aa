/* The storage hooks of raft_io. Each change is one JSON line of an append-only file.
 *
 * An entry is [term, command]. The first entry is the configuration. It never changes and every
 * node derives it from node_ids, so it is written as [1, null]. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "adapter.h"

static FILE *file;
static bool use_fsync;
static struct raft_buffer configuration;
static struct raft_io_append **unsynced;
static size_t unsynced_count;

json_t *encode_entries(const struct raft_entry *entries, unsigned count) {
    json_t *list = json_array();
    for (unsigned i = 0; i < count; i++) {
        const char *command = entries[i].type == RAFT_COMMAND ? entries[i].buf.base : NULL;
        json_array_append_new(list, json_pack("[I s?]", entries[i].term, command));
    }
    return list;
}

static struct raft_buffer data_of(const json_t *entry) {
    const char *command = json_string_value(json_array_get(entry, 1));
    return command ? (struct raft_buffer){(void *)command, strlen(command) + 1} : configuration;
}

/* Returns entries for libraft to own. It expects their data in one allocation, the batch. */
struct raft_entry *decode_entries(const json_t *list) {
    size_t i, size = 0;
    json_t *entry;
    json_array_foreach(list, i, entry) size += data_of(entry).len;
    if (size == 0)
        return NULL;
    struct raft_entry *entries = raft_calloc(json_array_size(list), sizeof *entries);
    char *batch = raft_malloc(size), *next = batch;
    require(entries && batch, "out of memory");
    json_array_foreach(list, i, entry) {
        struct raft_buffer data = data_of(entry);
        entries[i].term = json_integer_value(json_array_get(entry, 0));
        entries[i].type = data.base == configuration.base ? RAFT_CHANGE : RAFT_COMMAND;
        entries[i].buf = (struct raft_buffer){memcpy(next, data.base, data.len), data.len};
        entries[i].batch = batch;
        next += data.len;
    }
    return entries;
}

static void write_record(json_t *record) {
    require(json_dumpf(record, file, JSON_COMPACT) == 0 && fputc('\n', file) != EOF, "cannot write the log");
    json_decref(record);
}

static void sync_file(void) {
    require(fflush(file) == 0, "cannot write the log");
    if (use_fsync) {
        fflush(stdout); /* The followers sync while the leader does. */
        require(fsync(fileno(file)) == 0, "cannot sync the log");
    }
    emit("consbench", NULL, json_pack("{ss}", "type", "sync"));
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
                   raft_index *first, struct raft_entry **entries, size_t *count) {
    json_t *log = json_pack("[[i n]]", 1);
    *term = 1;
    *vote = 0;
    char *line = NULL;
    size_t capacity = 0;
    off_t complete = 0;
    for (ssize_t length; (length = getline(&line, &capacity, file)) > 0 && line[length - 1] == '\n'; complete += length) {
        json_t *record = json_loads(line, 0, NULL);
        require(record, "the log is corrupt");
        if (json_is_array(record)) {
            json_array_extend(log, record);
        } else if (number(record, "truncate")) {
            while (json_array_size(log) >= (size_t)number(record, "truncate"))
                json_array_remove(log, json_array_size(log) - 1);
        } else if (number(record, "term")) {
            *term = number(record, "term");
            *vote = 0;
        } else {
            *vote = number(record, "vote");
        }
        json_decref(record);
    }
    free(line);
    /* A crash may have torn the last line, which was then never acknowledged. */
    require(!ferror(file) && ftruncate(fileno(file), complete) == 0 && fseek(file, 0, SEEK_END) == 0,
            "cannot recover the log");
    *snapshot = NULL;
    *first = 1;
    *entries = decode_entries(log);
    *count = json_array_size(log);
    json_decref(log);
    return 0;
}

/* The term and the vote must each be durable when their hook returns. */
static int io_set_term(struct raft_io *io, raft_term term) {
    write_record(json_pack("{sI}", "term", term));
    sync_file();
    return 0;
}

static int io_set_vote(struct raft_io *io, raft_id vote) {
    write_record(json_pack("{sI}", "vote", vote));
    sync_file();
    return 0;
}

static int io_truncate(struct raft_io *io, raft_index index) {
    write_record(json_pack("{sI}", "truncate", index));
    return 0;
}

static int io_append(struct raft_io *io, struct raft_io_append *request, const struct raft_entry entries[],
                     unsigned count, raft_io_append_cb done) {
    write_record(encode_entries(entries, count));
    request->cb = done;
    unsynced = realloc(unsynced, (unsynced_count + 1) * sizeof *unsynced);
    require(unsynced, "out of memory");
    unsynced[unsynced_count++] = request;
    return 0;
}

/* Completes the appends of this step with one sync. */
void storage_finish(void) {
    if (unsynced_count > 0)
        sync_file();
    for (size_t i = 0; i < unsynced_count; i++)
        unsynced[i]->cb(unsynced[i], 0);
    unsynced_count = 0;
}

void storage_init(struct raft_io *io, const json_t *options, const json_t *node_ids) {
    int directory = open(text(options, "data_dir"), O_RDONLY);
    file = fdopen(openat(directory, "raft.log", O_RDWR | O_CREAT | O_APPEND, 0600), "a+");
    require(file, "cannot open the log in data_dir");
    rewind(file);
    use_fsync = json_is_true(json_object_get(options, "fsync"));
    require(!use_fsync || (fsync(fileno(file)) == 0 && fsync(directory) == 0), "cannot sync data_dir");
    close(directory);

    struct raft_configuration voters;
    raft_configuration_init(&voters);
    for (size_t i = 0; i < json_array_size(node_ids); i++) {
        const char *name = json_string_value(json_array_get(node_ids, i));
        require(raft_configuration_add(&voters, id_of(name), name, RAFT_VOTER) == 0, "node_ids is invalid");
    }
    require(raft_configuration_encode(&voters, &configuration) == 0, "out of memory");
    raft_configuration_close(&voters);

    io->load = io_load;
    io->set_term = io_set_term;
    io->set_vote = io_set_vote;
    io->truncate = io_truncate;
    io->append = io_append;
}

void storage_close(void) {
    fclose(file);
    raft_free(configuration.base);
}
