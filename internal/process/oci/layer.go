package oci

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/selfware/selfware/internal/wire/layout"
)

// This file decides where the layer of a container is. Normally that is the store's disk. If the disk is full, the layer
// is a small tmpfs instead. Space that is set aside on the disk would not do: once it is released for a start, the
// program that has filled the disk takes it.

const (
	// memoryLayer is where the tmpfs is mounted, in the memory folder of a bundle.
	memoryLayer = "layer"
	// memoryLayerSize is the size of a layer in memory. It is used if the disk has less room than that.
	memoryLayerSize = 128 << 20
	// minFreeInodes is how many files the disk must have room for.
	minFreeInodes = 1000
)

// DiskFolder returns the folder of the container's layer on the disk. It does not exist if the layer is in memory.
func (b *Bundle) DiskFolder() string { return filepath.Join(b.place.Disk, b.ID) }

// layerPath returns the path of an entry in the container's layer, wherever that is.
func (b *Bundle) layerPath(name string) string {
	inMemory := b.memoryPath(memoryLayer)
	if _, err := os.Lstat(inMemory); err == nil {
		return filepath.Join(inMemory, name)
	}
	return filepath.Join(b.DiskFolder(), name)
}

// LacksDiskSpace reports whether Create would now put the container's layer in memory.
func (b *Bundle) LacksDiskSpace() bool {
	var disk unix.Statfs_t
	if b.Inside != "" || unix.Statfs(filepath.Dir(b.place.Disk), &disk) != nil {
		return false
	}
	// A file system that reports no blocks or no inodes has no such limit.
	return disk.Blocks > 0 && disk.Bavail*uint64(disk.Frsize) < memoryLayerSize || disk.Files > 0 && disk.Ffree < minFreeInodes
}

// MeasureMemoryLayer returns the bytes that the container's layer uses in memory, and its size. The size is 0 if the layer
// is on the disk.
func (b *Bundle) MeasureMemoryLayer() (used, size int64) {
	var fs unix.Statfs_t
	if unix.Statfs(b.memoryPath(memoryLayer), &fs) != nil {
		return 0, 0
	}
	return int64(fs.Blocks-fs.Bfree) * int64(fs.Frsize), int64(fs.Blocks) * int64(fs.Frsize)
}

// createLayer creates the container's layer and its root, and returns the container's mounts.
func (b *Bundle) createLayer(s *Start) ([]Mount, error) {
	if !b.LacksDiskSpace() {
		mounts, err := b.createLayerOnDisk(s)
		if !errors.Is(err, unix.ENOSPC) && !errors.Is(err, unix.EDQUOT) {
			return mounts, err
		}
		b.Unmount() // Remove deletes what the attempt has left
	}
	folder := b.memoryPath(memoryLayer)
	if err := makeFolders(folder); err != nil {
		return nil, err
	}
	if err := unix.Mount("tmpfs", folder, "tmpfs", 0, fmt.Sprintf("size=%d,mode=710,gid=%d", memoryLayerSize, layout.FirstID)); err != nil {
		return nil, fmt.Errorf("the disk of the store is full, and a tmpfs cannot be mounted in its place: %w", err)
	}
	return b.fillLayer(s)
}

func (b *Bundle) createLayerOnDisk(s *Start) ([]Mount, error) {
	if err := makeFolders(b.place.Disk, b.DiskFolder()); err != nil {
		return nil, err
	}
	return b.fillLayer(s)
}

func (b *Bundle) fillLayer(s *Start) ([]Mount, error) {
	if err := b.mountRoot(s.Image.root); err != nil {
		return nil, err
	}
	return b.createMounts(s)
}
