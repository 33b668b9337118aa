module github.com/consbench/consbench/examples/raftlab

go 1.22
