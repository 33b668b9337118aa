//go:build !js

package cmd

import (
	"context"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/play/counterexample"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/result"
)

// isCase reports whether a file is a case that consbench check has saved.
func isCase(path string) bool { return isJSON(path) && result.IsCaseSchema(result.SchemaOf(path)) }

func (k *playing) ofCase(path string) (*page.Page, error) {
	if err := k.rejectRunFlags(path); err != nil {
		return nil, err
	}
	p, c, err := counterexample.Read(path, k.protocols)
	if err != nil {
		return nil, failed(err)
	}
	made, err := counterexample.Page(context.Background(), *p, c, config.Program()+" check --replay "+config.Quote(path))
	return made, failed(err)
}
