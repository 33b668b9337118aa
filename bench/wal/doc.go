// Package wal implements a replica's write-ahead log. A [Log] stores the opaque records of
// each smr.Ready and reports which Ready was the last to become durable.
//
// There are two implementations. [Disk] stores the log in segment files. It runs either on
// real files ([Open]) or on a simulated device that models the page cache ([NewSimulated]),
// so simulation tests the same code that benchmarks measure. Both devices support the same
// faults. [Memory] keeps the records in memory and models only the latency of a sync.
//
// # Group commit
//
// The device works on one batch at a time, which is a write followed by an fdatasync. If
// the device is idle, Append submits a batch immediately and returns. Records appended in
// the meantime form the next batch. The replica's own goroutine submits that batch when
// Poll finds the device idle again. This costs one wake-up between syncs, but the buffers
// need no lock. New segments and snapshots are written on separate queues, so that commits
// do not wait for them.
//
// Each record is copied once, into the batch buffer, because the write outlasts the Append
// call. The record's checksum is computed there. The log does not reuse the checksums of
// the entries inside a record, because it does not know where entries begin.
//
// # Files
//
// A log directory holds a marker file named consbench-wal, segments (*.seg), snapshots
// (*.snap), unfinished snapshots (*.tmp) and spare segment files (*.spare).
//
// A checkpoint (see smr.Ready.Baseline) always starts a new segment. All segments before a
// durable checkpoint can therefore be removed, and recovery finds the latest checkpoint by
// reading only the start of each segment. Usually the starts of later segments also prove
// that the whole checkpoint was synced. If they do not, recovery reads the checkpoint
// twice.
//
// The files of removed segments are reused, because freeing their blocks would stall the
// syncs of every log on the device, and overwriting blocks is faster than writing new ones.
// Each use of a file has its own key, which masks its frames. Leftover data from an earlier
// use therefore does not decode as a frame.
//
// # File format
//
// All integers are little endian, and all checksums are CRC-32C. A segment is a header
// followed by frames. After the last frame, the file holds zeros or leftover data.
//
//		0          8          16   20    28      32
//		+----------+----------+----+-----+-------+-------+-------+-- - -
//		| CBWSEG1\n| sequence | id | key | check | frame | frame |
//		+----------+----------+----+-----+-------+-------+-------+-- - -
//
//	  - sequence is the number of the segment.
//	  - id identifies the log and is the same in all its files.
//	  - key is a random number that differs from those of earlier uses of the file.
//	  - check is the checksum of the preceding 28 bytes.
//
// A frame holds one record or marks a point in the log:
//
//		0      4      5       6      8         16    20      24
//		+------+------+-------+------+---------+-----+-------+---------+---------+
//		| size | kind | flags | zero | durable | sum | check | payload | padding |
//		+------+------+-------+------+---------+-----+-------+---------+---------+
//
//	  - size is the length of the payload.
//	  - kind is 1 for a record, 2 for the end of a segment and 3 for the seal that Close
//	    writes.
//	  - flags has bit 0 set on the first record of a checkpoint, bit 2 on its other records,
//	    and bit 1 on the last record of any Ready.
//	  - durable is the position (segment << 32 | offset) up to which the log was known to be
//	    synced when the frame was created. It is 0 under the policy [Off].
//	  - sum is the checksum of the masked payload and padding.
//	  - check is the checksum of the preceding 20 bytes. Its initial value depends on the
//	    log's id, the segment and the offset, so a misplaced frame is invalid.
//	  - padding is 1 to 8 bytes of 0xff that make the frame's length a multiple of 8. A
//	    truncated frame that ends in zeros therefore differs from a valid frame by more than
//	    one bit.
//
// The header and the payload are masked separately. In each, the first 8 bytes and the
// first 8 bytes of every following 512-byte sector are XORed with the segment's key. This
// is format 2. Format 1 is still readable: its key is 0, so it has no mask, and only zeros
// follow its last frame.
//
// A snapshot file has this layout:
//
//	0          8       16     24      32   36     40      44
//	+----------+-------+------+-------+----+------+-------+------+-------+
//	| CBWSNP1\n| index | meta | image | id | sum  | check | meta | image |
//	+----------+-------+------+-------+----+------+-------+------+-------+
//
// In the header, meta and image are the lengths of the two parts that follow, sum is the
// checksum of both parts, and check is the checksum of the preceding 40 bytes.
//
// That is version 1 of the snapshot file, which Save writes. SaveLarge writes version 2, which starts
// with "CBWSNP2\n" and has no separate metadata. Version 2 is read in parts, so it may be larger than
// the free memory. Both calls use the log's [Stream], which writes the header last, when the index
// and the length are known.
//
// # Shared logs
//
// A [Store] holds the logs of several consensus groups. [Separate] gives each group a log,
// and [Multiplex] lets them share one. A shared log on disk has format 3. The first line of
// its marker file states the number of groups, and the log opens only with that number.
// It has the segments and frames of format 2, but no snapshot files, and each payload
// starts with a tag:
//
//		0       2      3       4
//		+-------+------+-------+------+
//		| group | kind | flags | data |
//		+-------+------+-------+------+
//
//	  - group is counted from 0 within the log.
//	  - kind is 0 for a record, 1 for a record of a group's checkpoint, 2 for a part of a
//	    snapshot and 3 for the start of an epoch.
//	  - flags has bit 0 set on the first record of a checkpoint or snapshot, and bit 1 on the
//	    last. The data of a snapshot's last record is its 8-byte index.
//
// A checkpoint or snapshot takes effect at its last record, so recovery ignores an incomplete
// one. Other records may lie between its records. A checkpoint replaces all earlier records
// of its group, including those.
//
// Space is reclaimed in epochs. The record that starts an epoch is the only one whose frame
// is marked as a checkpoint, so it starts a segment. Every finished epoch contains all the live
// data of every group. Recovery therefore starts at the last finished epoch, and earlier
// segments are removed. When an epoch is larger than a segment and than twice the live data,
// the log writes again each snapshot and each group's records that began before the epoch,
// the latter as a checkpoint. Then it starts the next epoch. Busy groups need no copies,
// because they have replaced their data by then.
//
// The log keeps the live data in memory, so copying never reads from the device. Snapshots
// and copies are written in steps of 1 MiB plus twice what the groups have appended since the
// previous step, and each step waits until the previous one is durable. The records of a step
// share a sync even under the policy [Always].
//
// # Torn writes and corruption
//
// An unreadable record has one of two causes:
//
//   - A torn tail. Power failed before the record's sync completed. The record was never reported
//     as durable, so recovery discards it and everything after it.
//   - Corruption, also called rot. The record was durable and the device damaged it.
//     Recovery returns a [RotError], and the replica stays down.
//
// A checksum detects both but cannot distinguish them. Valid data after the damage proves
// nothing either, because sectors can reach the device in any order. Recovery reports
// corruption on either of two kinds of evidence:
//
//   - A later frame whose durable field lies beyond the damage. The first frame after each
//     sync provides this evidence, and so does the seal of a closed log.
//   - Damage of exactly one bit. After a power failure, a sector has either its old or its
//     new contents, and the mask makes those differ in many bits.
//
// A truncated segment is corruption too. A segment is allocated and synced before it gets
// its first record, fdatasync makes the file's length durable (see fsync(2)), and the log
// never shortens a file. The marker file records the allocated length, and recovery checks
// every segment that it replays. A crash between creating and syncing a segment can leave it
// with any length, but no frame refers to such a segment yet, so recovery removes it.
//
// The marker has no length under the policy [Off], which does not sync new segments, or if
// an older release last opened the log. Those releases shortened the last segment for a
// moment during recovery, so their logs count as truncated only if a file ends inside a
// frame, or if a later segment shows that the missing data was synced.
//
// One case remains undetected: damage of more than one bit in the data of the very last
// sync before a crash. Recovery treats it as a torn tail, so the replica may forget
// something that it acknowledged. Closing this gap would take a second sync for every
// batch.
//
// The log makes three assumptions about the device. It writes 512-byte sectors atomically.
// It keeps a directory entry once that entry is synced. When the next batch rewrites a
// partly filled sector, it never loses the unchanged bytes at the start of that sector.
//
// # Crashes
//
// A simulated device decides what survives Crash from the operations that it has seen. By
// default, a power failure loses all unsynced writes and new names. With the [Torn] fault,
// each unsynced sector and each unsynced change to the directory survives independently, so
// removed files can return. [Crashes] adds crashes of the process alone, which keep the page
// cache, and crashes during recovery. [Audit] checks each recovery against what the log had
// reported as durable.
//
// On real files, Crash only emulates a power failure. It replaces all unsynced data with
// the contents of an earlier segment and evicts the files from the page cache. With the
// [Torn] fault, a prefix or a random set of the unsynced sectors survives.
//
// # Recovery
//
// Recovery reads files in 1 MiB chunks in the background while it verifies and replays
// earlier chunks. BenchmarkRecovery compares this with a plain read from a cold cache.
// Restarting a whole replica takes longer than reading its log, because replay copies every
// entry into newly allocated memory. On a virtual machine, that page fault can cost more
// than reading the page from disk.
package wal
