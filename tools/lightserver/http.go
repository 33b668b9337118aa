//go:build unix

package main

import (
	"bytes"
	"strconv"
)

// httpSession stores the body of a PUT under its path, removes it for a DELETE, and takes any other request for a GET.
type httpSession struct{}

func (httpSession) greeting() []byte { return nil }

func (httpSession) answer(reply, received []byte) (_ []byte, length int) {
	head, rest, isComplete := bytes.Cut(received, []byte("\r\n\r\n"))
	_, digits, _ := bytes.Cut(head, []byte("Content-Length: "))
	digits, _, _ = bytes.Cut(digits, []byte("\r"))
	size, _ := strconv.Atoi(string(digits))
	if !isComplete || len(rest) < size {
		return reply, 0
	}
	method, target, _ := bytes.Cut(head, []byte(" "))
	key, _, _ := bytes.Cut(target, []byte(" "))
	var value []byte
	found := true
	switch string(method) {
	case "PUT":
		put(key, rest[:size])
	case "DELETE":
		delete(store.values, string(key))
	default:
		value, found = get(key)
	}
	if found {
		reply = append(reply, "HTTP/1.1 200 OK\r\nContent-Length: "...)
	} else {
		reply = append(reply, "HTTP/1.1 404 Not Found\r\nContent-Length: "...)
	}
	reply = strconv.AppendInt(reply, int64(len(value)), 10)
	reply = append(reply, "\r\n\r\n"...)
	return append(reply, value...), len(received) - len(rest) + size
}
