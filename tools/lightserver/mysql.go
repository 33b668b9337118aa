//go:build unix

package main

import (
	"bytes"
	"encoding/binary"
)

// mysqlSession speaks the prepared statements of MySQL's protocol, with parameters as strings. The ID of a statement is
// its number of parameters: 1 for the read, and 2 for the write.
type mysqlSession struct{ isLoggedIn bool }

// The payloads of replies.
const (
	oneRowChanged = "\x00\x01\x00\x02\x00\x00\x00"
	endOfList     = "\xfe\x00\x00\x02\x00"
	textColumn    = "\x03def\x00\x00\x00\x01v\x00\x0c\x21\x00\x01\x00\x00\x00\xfd\x00\x00\x00\x00\x00"
)

// appendPackets appends consecutive packets. first is the sequence number of the first one.
func appendPackets(reply []byte, first byte, payloads ...string) []byte {
	for i, payload := range payloads {
		reply = append(reply, byte(len(payload)), 0, 0, first+byte(i))
		reply = append(reply, payload...)
	}
	return reply
}

func (*mysqlSession) greeting() []byte {
	const version, connectionID, salt = "\x0a8.0.0\x00", "\x01\x00\x00\x00", "12345678\x00"
	const capabilities, reserved = "\x01\x82\x21\x02\x00\x08\x00\x15", "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	return appendPackets(nil, 0, version+connectionID+salt+capabilities+reserved+"123456789012\x00mysql_native_password\x00")
}

func (s *mysqlSession) answer(reply, received []byte) (_ []byte, length int) {
	const header = 4
	const quit, prepare, execute, closeStatement = 0x01, 0x16, 0x17, 0x19
	if len(received) < header {
		return reply, 0
	}
	length = header + int(binary.LittleEndian.Uint16(received))
	if len(received) < length {
		return reply, 0
	}
	switch command, body := received[header], received[header+1:length]; {
	case !s.isLoggedIn:
		s.isLoggedIn = true
		reply = appendPackets(reply, 2, oneRowChanged)
	case command == prepare && bytes.HasPrefix(body, []byte("SELECT")):
		const oneColumnOneParameter = "\x00\x01\x00\x00\x00\x01\x00\x01\x00\x00\x00\x00"
		reply = appendPackets(reply, 1, oneColumnOneParameter, textColumn, endOfList, textColumn, endOfList)
	case command == prepare:
		const twoParameters = "\x00\x02\x00\x00\x00\x00\x00\x02\x00\x00\x00\x00"
		reply = appendPackets(reply, 1, twoParameters, textColumn, textColumn, endOfList)
	case command == execute:
		reply = executeMySQL(reply, body)
	case command != quit && command != closeStatement:
		reply = appendPackets(reply, 1, oneRowChanged)
	}
	return reply, length
}

func executeMySQL(reply, body []byte) []byte {
	const hasTypesAt = 10 // after the ID, the flags, the number of iterations and the bitmap of NULLs
	count := int(body[0])
	values := body[hasTypesAt+1+2*count*int(body[hasTypesAt]):]
	first, rest := values[1:1+values[0]], values[1+values[0]:]
	if isWrite := count == 2; isWrite {
		put(rest[1:], first)
		return appendPackets(reply, 1, oneRowChanged)
	}
	reply = appendPackets(reply, 1, "\x01", textColumn, endOfList)
	value, found := get(first)
	if !found {
		return appendPackets(reply, 4, endOfList)
	}
	row := append([]byte{0, 0, byte(len(value))}, value...)
	return appendPackets(reply, 4, string(row), endOfList)
}
