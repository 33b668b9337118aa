package advise

import (
	"testing"

	"github.com/consbench/consbench/bench/config"
)

func TestEtcdIsPredictedWithoutBatchWaitAndPipeline(t *testing.T) {
	if settings := etcdSettings(new(config.Defaults())); settings != nil {
		t.Errorf("the defaults need further runs with %q", settings)
	}
	for name, value := range map[string]string{"batch-wait": "5ms", "pipeline": "1"} {
		base, err := config.NewInput(config.RunSettings).With(name, value).Resolve()
		if err != nil {
			t.Fatal(err)
		}
		etcd, err := config.NewInput(config.RunSettings).With(name, value).With(etcdSettings(&base)...).Resolve()
		if err != nil || etcd.BatchWait != 0 || etcd.Pipeline != 0 {
			t.Errorf("with --%s, etcd has a batch wait of %v and a pipeline of %d: %v", name, etcd.BatchWait, etcd.Pipeline, err)
		}
	}
}
