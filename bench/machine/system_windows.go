package machine

import (
	"unsafe"

	"golang.org/x/sys/windows"
	"golang.org/x/sys/windows/registry"
)

func cpuModel() string {
	const firstProcessor = `HARDWARE\DESCRIPTION\System\CentralProcessor\0`
	key, err := registry.OpenKey(registry.LOCAL_MACHINE, firstProcessor, registry.QUERY_VALUE)
	if err != nil {
		return ""
	}
	defer key.Close()
	model, _, _ := key.GetStringValue("ProcessorNameString") // It is empty after an error.
	return model
}

// memoryStatus is the structure MEMORYSTATUSEX.
type memoryStatus struct {
	length      uint32
	_           uint32
	physical    uint64 // ullTotalPhys
	_           uint64
	commitLimit uint64 // ullTotalPageFile, which covers the physical memory and the page files
	_           [4]uint64
}

var globalMemoryStatusEx = windows.NewLazySystemDLL("kernel32.dll").NewProc("GlobalMemoryStatusEx")

// readMemoryStatus returns zeros if the system call fails.
func readMemoryStatus() memoryStatus {
	status := memoryStatus{length: uint32(unsafe.Sizeof(memoryStatus{}))}
	if ok, _, _ := globalMemoryStatusEx.Call(uintptr(unsafe.Pointer(&status))); ok == 0 {
		return memoryStatus{}
	}
	return status
}

func physicalMemory() int64 { return int64(readMemoryStatus().physical) }

// systemMemory returns the limit that all processes share.
func systemMemory() Memory { return Memory{Shared: int64(readMemoryStatus().commitLimit)} }

// freeSpace returns the bytes that this user may still write to the file system of dir.
func freeSpace(dir string) (free int64, known bool) {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0, false
	}
	var available uint64
	err = windows.GetDiskFreeSpaceEx(name, &available, nil, nil)
	return int64(available), err == nil
}
