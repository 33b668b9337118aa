//go:build unix

package main

import (
	"bytes"
	"encoding/binary"
)

// postgresSession speaks the extended query protocol of PostgreSQL, with parameters as text.
type postgresSession struct {
	isLoggedIn bool
	reads      map[string]bool // by the names of the prepared statements
	isRead     bool            // the statement that was named last
	parameters [][]byte
}

func (*postgresSession) greeting() []byte { return nil }

// appendMessage appends a message of the given type.
func appendMessage(reply []byte, kind byte, body string) []byte {
	reply = binary.BigEndian.AppendUint32(append(reply, kind), uint32(4+len(body)))
	return append(reply, body...)
}

// cutName removes a string that ends with the byte 0.
func cutName(body []byte) (name, rest []byte) {
	name, rest, _ = bytes.Cut(body, []byte{0})
	return name, rest
}

func (s *postgresSession) answer(reply, received []byte) (_ []byte, length int) {
	start := 1 // The messages before the login have no type.
	if !s.isLoggedIn {
		start = 0
	}
	if len(received) < start+4 {
		return reply, 0
	}
	length = start + int(binary.BigEndian.Uint32(received[start:]))
	if len(received) < length {
		return reply, 0
	}
	body := received[start+4 : length]
	if s.isLoggedIn {
		return s.answerQuery(reply, received[0], body), length
	}
	if asksForEncryption := len(body) == 4; asksForEncryption {
		return append(reply, 'N'), length
	}
	s.isLoggedIn = true
	reply = appendMessage(reply, 'R', "\x00\x00\x00\x00")
	reply = appendMessage(reply, 'S', "server_version\x0015.0\x00")
	return appendMessage(reply, 'Z', "I"), length
}

func (s *postgresSession) answerQuery(reply []byte, kind byte, body []byte) []byte {
	const parse, describe, bind, execute, sync = 'P', 'D', 'B', 'E', 'S'
	const textType = "\x00\x00\x00\x19"
	const oneTextColumn = "\x00\x01v\x00" + "\x00\x00\x00\x00\x00\x00" + textType + "\xff\xff\xff\xff\xff\xff\x00\x00"
	switch kind {
	case parse:
		name, text := cutName(body)
		s.isRead = bytes.HasPrefix(text, []byte("SELECT"))
		s.reads[string(name)] = s.isRead
		return appendMessage(reply, '1', "")
	case describe: // The clients do not need the types of the parameters.
		if s.isRead {
			return appendMessage(reply, 'T', oneTextColumn)
		}
		return appendMessage(reply, 'n', "")
	case bind:
		s.bind(body)
		return appendMessage(reply, '2', "")
	case execute:
		return s.execute(reply)
	case sync:
		return appendMessage(reply, 'Z', "I")
	}
	return reply
}

// bind notes the parameters, which stay valid because the message that executes them arrives with it.
func (s *postgresSession) bind(body []byte) {
	_, body = cutName(body)
	name, body := cutName(body)
	s.isRead = s.reads[string(name)]
	formats := binary.BigEndian.Uint16(body)
	body = body[2+2*formats:]
	count := binary.BigEndian.Uint16(body)
	body, s.parameters = body[2:], s.parameters[:0]
	for range count {
		end := 4 + binary.BigEndian.Uint32(body)
		s.parameters, body = append(s.parameters, body[4:end]), body[end:]
	}
}

func (s *postgresSession) execute(reply []byte) []byte {
	if !s.isRead {
		put(s.parameters[1], s.parameters[0])
		return appendMessage(reply, 'C', "UPDATE 1\x00")
	}
	value, found := get(s.parameters[0])
	if !found {
		return appendMessage(reply, 'C', "SELECT 0\x00")
	}
	row := binary.BigEndian.AppendUint32([]byte{0, 1}, uint32(len(value)))
	reply = appendMessage(reply, 'D', string(row)+string(value))
	return appendMessage(reply, 'C', "SELECT 1\x00")
}
