package drbd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"
)

// This file finds and repairs the errors of a device's file system.

const (
	savedImagePrefix = "before-repair-"
	keepSavedImage   = 24 * time.Hour
)

// damageMessages matches what mount prints about a damaged file system.
var damageMessages = regexp.MustCompile("bad superblock|Structure needs cleaning|Bad message")

// IsDamage reports whether an error of Mount means that the file system needs a repair.
func IsDamage(err error) bool { return err != nil && damageMessages.MatchString(err.Error()) }

// CountErrors returns how many errors the mounted file system has had since its last repair. The flags of the mount do
// not show an error on newer kernels, nor on any kernel after the next mount.
func (d Device) CountErrors() int64 {
	return numberAfter(readLine("/sys/fs/ext4/drbd"+d.minor()+"/errors_count"), "")
}

// Repair checks and repairs the file system of a primary device that is not mounted.
func (d Device) Repair(ctx context.Context) (hasChanged bool, err error) {
	if err := d.RestoreSettings(); err != nil {
		return false, err
	}
	_, err = runProgram(ctx, "e2fsck", "-f", "-y", "-E", "nodiscard", d.path())
	const corrected = 1 | 2 // these bits of the exit code
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode()&^corrected == 0 {
		return true, nil
	}
	return false, err
}

// SaveImage copies the image of a device that is not mounted, and returns the path of the copy. It returns "" if there is no room.
func (d Device) SaveImage(ctx context.Context) (path string, err error) {
	if room, err := d.MeasureRoomAfterSave(); err != nil || room < 0 {
		return "", err
	}
	path = filepath.Join(d.Dir, fmt.Sprint(savedImagePrefix, time.Now().Unix()))
	partial := path + ".partial"
	defer os.Remove(partial)
	// A clone would take the reserved space away from the image.
	if _, err := runProgram(ctx, "cp", "--sparse=always", "--reflink=never", d.imagePath(), partial); err != nil {
		return "", err
	}
	if err := setTimeDurably(partial, time.Now()); err != nil {
		return "", err
	}
	return path, os.Rename(partial, path)
}

// MeasureRoomAfterSave returns the bytes that would be free after SaveImage. The result is negative if there is no room.
func (d Device) MeasureRoomAfterSave() (int64, error) {
	_, room := d.MeasureSpace()
	err := d.visitData(0, func(start, end int64) { room -= end - start })
	return room, err
}

// FindExpiredImage returns the path of a copy that SaveImage has made more than a day ago, or "".
func (d Device) FindExpiredImage() string {
	all, _ := filepath.Glob(filepath.Join(d.Dir, savedImagePrefix+"*"))
	for _, path := range all {
		if info, err := os.Stat(path); err == nil && time.Since(info.ModTime()) > keepSavedImage {
			return path
		}
	}
	return ""
}
