package node

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"sync"
)

// persist fills the lab's persister from a directory, and returns the function that stores its contents there.
func persist(lab Lab, dir string, fsync bool, send sender) (saved func()) {
	disk, last, err := openStorage(dir, fsync)
	check("read the data directory", err)
	switch persister := lab.Persister.(type) {
	case interface{ Save(state, snapshot []byte) }:
		persister.Save(last.state, last.snapshot)
	case interface{ SaveStateAndSnapshot(state, snapshot []byte) }:
		persister.SaveStateAndSnapshot(last.state, last.snapshot)
	default:
		fail("the persister has neither Save nor SaveStateAndSnapshot; restore the course's persister.go")
	}
	var mu sync.Mutex
	return func() {
		mu.Lock()
		defer mu.Unlock()
		check("write to the data directory", disk.save(lab.ReadSaved()))
		send("consbench", "", map[string]string{"type": "sync"})
	}
}

// storage saves the state and the snapshot atomically. It overwrites two files in turn, so that one is always intact.
// Renaming a new file would need two syncs, and ext4 would write it out even in runs without syncs.
type storage struct {
	files    [2]*os.File
	fsync    bool
	sequence uint64 // of the last record
}

// A record is stored as four numbers of 8 bytes, the state and the snapshot. The numbers are the checksum of all
// that follows it, the sequence number and the two lengths.
type record struct {
	sequence        uint64
	state, snapshot []byte
}

const checksumSize, headerSize = 8, 32

// openStorage also returns the last complete record, which is empty in a new directory.
func openStorage(dir string, fsync bool) (s *storage, last record, err error) {
	s = &storage{fsync: fsync}
	for i := range s.files {
		s.files[i], err = os.OpenFile(filepath.Join(dir, fmt.Sprint("persister-", i)), os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return nil, last, err
		}
		data, err := io.ReadAll(s.files[i])
		if err != nil {
			return nil, last, err
		}
		if r := parseRecord(data); r.sequence > last.sequence {
			last = r
		}
	}
	s.sequence = last.sequence
	directory, err := os.Open(dir)
	if err != nil {
		return nil, last, err
	}
	defer directory.Close()
	// The previous process may have crashed between its last write and the sync.
	return s, last, errors.Join(s.sync(s.files[s.sequence%2]), s.sync(directory))
}

func (s *storage) save(state, snapshot []byte) error {
	s.sequence++
	file := s.files[s.sequence%2]
	if _, err := file.WriteAt(record{s.sequence, state, snapshot}.bytes(), 0); err != nil {
		return err
	}
	return s.sync(file)
}

func (s *storage) sync(file *os.File) error {
	if !s.fsync {
		return nil
	}
	return file.Sync()
}

func (r record) bytes() []byte {
	data := make([]byte, checksumSize, headerSize+len(r.state)+len(r.snapshot))
	data = binary.BigEndian.AppendUint64(data, r.sequence)
	data = binary.BigEndian.AppendUint64(data, uint64(len(r.state)))
	data = binary.BigEndian.AppendUint64(data, uint64(len(r.snapshot)))
	data = append(data, r.state...)
	data = append(data, r.snapshot...)
	binary.BigEndian.PutUint64(data, uint64(crc32.ChecksumIEEE(data[checksumSize:])))
	return data
}

// parseRecord returns the record at the start of data, or an empty one if its write was interrupted.
func parseRecord(data []byte) record {
	if len(data) < headerSize {
		return record{}
	}
	number := func(i int) uint64 { return binary.BigEndian.Uint64(data[8*i:]) }
	checksum, sequence, stateSize, snapshotSize := number(0), number(1), number(2), number(3)
	available := uint64(len(data) - headerSize)
	if stateSize > available || snapshotSize > available-stateSize {
		return record{}
	}
	middle := headerSize + stateSize
	end := middle + snapshotSize
	if checksum != uint64(crc32.ChecksumIEEE(data[checksumSize:end])) {
		return record{}
	}
	return record{sequence, data[headerSize:middle:middle], data[middle:end]}
}
