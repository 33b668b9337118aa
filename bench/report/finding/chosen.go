package finding

import "github.com/consbench/consbench/bench/config"

// ChosenSettingDiffers reports whether a setting has several values in configs, and not only because its default does.
func ChosenSettingDiffers(configs []config.Config, name string) bool {
	return differIn(configs, name) && chosenSettings(configs)[name]
}
