package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// A volume is the directory with its data and its state, so both survive a restart of the driver.
type volume string

// A use is a step of the volume lifecycle. Each has a marker file for every node or path at which it is in effect.
type use string

const (
	attached  use = "attached"
	staged    use = "staged"
	published use = "published"
	// An inline volume exists only while it is published.
	inline use = "inline"
)

func volumeOf(id string) volume {
	return volume(filepath.Join(*stateDir, digest(id)))
}

func findVolume(id string) (volume, error) {
	v := volumeOf(id)
	if _, err := os.Stat(v.data()); err != nil {
		return v, status.Errorf(codes.NotFound, "volume %q does not exist", id)
	}
	return v, nil
}

// data returns the directory of a filesystem volume, or the backing file of a block volume.
func (v volume) data() string {
	return filepath.Join(string(v), "data")
}

func (v volume) isBlock() bool {
	info, err := os.Stat(v.data())
	return err == nil && !info.IsDir()
}

func (v volume) create(block bool) error {
	if err := os.MkdirAll(string(v), 0o700); err != nil {
		return err
	}
	if block {
		return touch(v.data())
	}
	return os.MkdirAll(v.data(), 0o777)
}

// grow sets the size of a block volume. A filesystem volume has no size.
func (v volume) grow(bytes int64) error {
	if !v.isBlock() {
		return nil
	}
	return os.Truncate(v.data(), bytes)
}

func (v volume) remove() error {
	detachLoop(v)
	return os.RemoveAll(string(v))
}

func (v volume) marker(u use, at string) string {
	return filepath.Join(string(v), string(u)+"-"+digest(at))
}

func (v volume) mark(u use, at string) error {
	return touch(v.marker(u, at))
}

func (v volume) unmark(u use, at string) error {
	return os.RemoveAll(v.marker(u, at))
}

func (v volume) isMarked(u use, at string) bool {
	_, err := os.Stat(v.marker(u, at))
	return err == nil
}

// checkUnused returns an error if -check-volume-lifecycle is set and one of the uses is still in effect.
func (v volume) checkUnused(uses ...use) error {
	for _, u := range uses {
		if markers, _ := filepath.Glob(filepath.Join(string(v), string(u)+"-*")); *checkLifecycle && len(markers) > 0 {
			return status.Errorf(codes.FailedPrecondition, "the volume is still %s", u)
		}
	}
	return nil
}

func digest(text string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}

func touch(path string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDONLY, 0o600)
	if err != nil {
		return err
	}
	return file.Close()
}
