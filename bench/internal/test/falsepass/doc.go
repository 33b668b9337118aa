// Package falsepass contains only tests. They draw commands such as a newcomer would type, and look for limits that
// get the exit status 0 although a reference run clearly misses them. They also count the limits that do not pass
// although all references meet them easily.
//
// The tests drive the command line, in this process or with the binary that -falsepass.binary names:
//
//	go test -tags long,nightly ./bench/internal/test/falsepass -falsepass.binary /usr/local/bin/consbench
package falsepass
