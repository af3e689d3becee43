package main

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

const loopMajor = 7

// Loop devices belong to the machine. The kernel frees each of these when its last user exits, so an aborted test leaks none.
var loops = map[volume]*os.File{}

// attachLoop returns the loop device of a block volume.
func attachLoop(v volume) (*os.File, error) {
	if device := loops[v]; device != nil {
		return device, nil
	}
	backing, err := os.OpenFile(v.data(), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer backing.Close()
	config := unix.LoopConfig{Fd: uint32(backing.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	device, err := openFreeLoop()
	if err != nil {
		return nil, err
	}
	// If another process takes the device first, the kubelet repeats its call.
	if err := unix.IoctlLoopConfigure(int(device.Fd()), &config); err != nil {
		device.Close()
		return nil, fmt.Errorf("cannot configure %s: %w", device.Name(), err)
	}
	loops[v] = device
	return device, nil
}

func detachLoop(v volume) {
	if device := loops[v]; device != nil {
		device.Close()
		delete(loops, v)
	}
}

func openFreeLoop() (*os.File, error) {
	control, err := os.Open("/dev/loop-control")
	if err != nil {
		return nil, err
	}
	defer control.Close()
	number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
	if err != nil {
		return nil, fmt.Errorf("cannot find a free loop device: %w", err)
	}
	// The /dev of a namespace host does not show devices that the kernel adds later.
	path := fmt.Sprintf("/dev/loop%d", number)
	if err := unix.Mknod(path, unix.S_IFBLK|0o660, int(unix.Mkdev(loopMajor, uint32(number)))); err != nil && !errors.Is(err, unix.EEXIST) {
		return nil, fmt.Errorf("cannot create %s: %w", path, err)
	}
	return os.OpenFile(path, os.O_RDWR, 0)
}
