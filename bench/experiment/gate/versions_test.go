package gate

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
)

func TestOtherVersion(t *testing.T) {
	type build = result.Environment
	importing := func(version, commit string) build {
		return build{Revision: commit, Modules: map[string]string{revision.OwnModule: version}}
	}
	for name, c := range map[string]struct {
		recorded, running build
		want              string
	}{
		"another commit":      {build{Revision: "0123456789"}, build{Revision: "abcdef0123"}, "01234567"},
		"one commit":          {build{Version: "v1", Revision: "01"}, build{Version: "(devel)", Revision: "01"}, ""},
		"another release":     {build{Version: "v1"}, build{Version: "v2"}, "v1"},
		"unversioned builds":  {build{Definitions: 5}, build{Definitions: 6}, "metric definitions 5"},
		"the user's commit":   {importing("v1", "01"), importing("v1", "02"), ""},
		"an upgraded library": {importing("v1", "01"), importing("v2", "01"), "v1"},
		"unknown before":      {importing("(devel)", "01"), importing("source checksum 12", "01"), ""},
		"unknown now":         {importing("source checksum 12", "01"), importing("(devel)", "01"), ""},
	} {
		if got := otherVersion(&c.recorded, &c.running); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestUpgradeIsNamedUntilTheBaselineIsRenewed(t *testing.T) {
	path := new(fakeBuild).baseline(t, crashRun)
	new(fakeBuild).update(t, path)
	file, _ := result.Load(path)
	file.Environment.Version = "v0.1.0"
	if err := writeResult(path, file); err != nil {
		t.Fatal(err)
	}
	expect := func(when string, named bool) {
		g := checkFile(t, (&fakeBuild{messages: 0.35}).options(), path)
		if g.Verdict != result.GateFail || slices.Contains(g.OtherVersions, "v0.1.0") != named {
			t.Errorf("%s: %s, with the other versions %q", when, g.Verdict, g.OtherVersions)
		}
	}
	expect("in the source of consbench", false)
	t.Chdir(t.TempDir())
	expect("elsewhere", true)
	new(fakeBuild).update(t, path)
	expect("after an update that changed no figure", false)
}
