package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/procfs"
)

// This file reads /proc. Where a function has the argument root, it reads the system files below that directory.

// readProc returns what one method of [procfs.FS] reads.
func readProc[T any](root string, method func(procfs.FS) (T, error)) (value T, err error) {
	fs, err := procfs.NewFS(filepath.Join(root, "proc"))
	if err != nil {
		return value, err
	}
	return method(fs)
}

func cpuModel() string {
	cores, _ := readProc("/", procfs.FS.CPUInfo) // There are none after an error.
	return modelOf(cores)
}

// modelOf returns the model of a processor, or "". Kernels for arm64 give no name, but the numbers of the implementer
// and the design of each core. A processor can mix several designs.
func modelOf(cores []procfs.CPUInfo) string {
	var designs []string
	for _, core := range cores {
		if core.ModelName != "" {
			return core.ModelName
		}
		if isNumbered := strings.HasPrefix(core.VendorID, "0x"); isNumbered {
			designs = append(designs, fmt.Sprintf("Arm implementer %s part %s", core.VendorID, core.Model))
		}
	}
	slices.Sort(designs)
	return strings.Join(slices.Compact(designs), " + ")
}

// busy returns the busy time of each processor, or nothing if that is unknown.
func busy(root string) map[int]time.Duration {
	const tick = 10 * time.Millisecond // The kernel counts whole ticks, which procfs converts to seconds.
	stat, _ := readProc(root, procfs.FS.Stat)
	all := map[int]time.Duration{}
	for id, cpu := range stat.CPU {
		seconds := cpu.User + cpu.Nice + cpu.System + cpu.IRQ + cpu.SoftIRQ + cpu.Steal // User includes the guests.
		all[int(id)] = time.Duration(seconds * float64(time.Second)).Round(tick)
	}
	return all
}

// installedMemory returns the bytes of physical memory and of swap space. Both are 0 if they are unknown.
func installedMemory(root string) (physical, swap int64) {
	info, _ := readProc(root, procfs.FS.Meminfo)
	if info.MemTotalBytes != nil {
		physical = int64(*info.MemTotalBytes)
	}
	if info.SwapTotalBytes != nil {
		swap = int64(*info.SwapTotalBytes)
	}
	return physical, swap
}

// ownProcess is looked up once, because [Memory.Guard] polls it while runs count their allocations.
var ownProcess = sync.OnceValues(procfs.Self)

// memoryInUse returns the bytes of address space that this process has mapped, and how many bytes of
// its own are resident. Both are 0 if they are unknown.
func memoryInUse() (mapped, resident int64) {
	self, err := ownProcess()
	if err != nil {
		return 0, 0
	}
	pages, _ := self.Statm() // All counts are 0 after an error.
	pageSize := int64(os.Getpagesize())
	return int64(pages.Size) * pageSize, int64(pages.Resident-pages.Shared) * pageSize
}

// ownGroup returns the path of this process's control group in the hierarchy that has a controller, and the type of
// that hierarchy's file system. A controller is in one hierarchy only: of version 1, if there is one that has it.
func ownGroup(root, controller string) (path, fsType string) {
	self, err := readProc(root, procfs.FS.Self)
	if err != nil {
		return "", ""
	}
	all, _ := self.Cgroups() // There are none after an error.
	for _, g := range all {
		if slices.Contains(g.Controllers, controller) {
			return g.Path, "cgroup"
		}
		if g.HierarchyID == 0 {
			path, fsType = g.Path, "cgroup2"
		}
	}
	return path, fsType
}

// groups returns the directories of this process's control groups, from its own up to the highest that can be seen
// from here. See cgroups(7) and proc_pid_mountinfo(5).
func groups(root, controller string) (dirs []string) {
	path, fsType := ownGroup(root, controller)
	unescape := strings.NewReplacer(`\040`, " ", `\134`, `\`) // procfs leaves the kernel's escapes in paths.
	mounts, _ := readProc(root, procfs.FS.GetMounts)
	for _, mount := range mounts {
		_, hasController := mount.SuperOptions[controller]
		if mount.FSType != fsType || fsType == "cgroup" && !hasController {
			continue
		}
		below, err := filepath.Rel(unescape.Replace(mount.Root), path)
		if err != nil || strings.HasPrefix(below, "..") || strings.HasPrefix(path, "/..") {
			continue // another part of the hierarchy is mounted here
		}
		top := filepath.Join(root, unescape.Replace(mount.MountPoint))
		for ; below != "."; below = filepath.Dir(below) {
			dirs = append(dirs, filepath.Join(top, below))
		}
		return append(dirs, top)
	}
	return nil
}
