package collect

import "github.com/consbench/consbench/bench/measure"

// responses returns the response times of all workers. It is nil, because the workers keep no
// [measure.ResponseLog] yet.
func (r *Run) responses() *measure.Responses { return nil }
