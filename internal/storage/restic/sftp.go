package restic

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/selfware/selfware/internal/syntax/repoaddress"
)

// This file asks an SFTP server whether a folder exists, which restic has no command for.

// These numbers are from version 3 of the protocol, which restic uses too.
const (
	sftpVersion = 3

	packetInit       = 1
	packetVersion    = 2
	packetStat       = 17
	packetStatus     = 101
	packetAttributes = 105

	statusNoSuchFile = 2
	maxPacketBytes   = 34000
)

// sftpFolder returns the path in sftp:user@host:path or sftp://user@host:port/path. A relative path begins in the user's home.
func sftpFolder(address string) string {
	if u, err := url.Parse(address); err == nil && strings.HasPrefix(address, "sftp://") {
		return strings.TrimPrefix(u.Path, "/")
	}
	_, folder, _ := strings.Cut(strings.TrimPrefix(address, "sftp:"), ":")
	return folder
}

// statOverSFTP returns errNoFolder if the server of the repository lacks a path.
func (c Client) statOverSFTP(ctx context.Context, name string) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	cmd, err := c.newSFTPCommand(ctx)
	if err != nil {
		return err
	}
	defer closeFiles(cmd.ExtraFiles)
	stderr := new(errorOutput)
	cmd.Dir, cmd.Env, cmd.Stderr, cmd.WaitDelay = "/", c.environment(), stderr, exitTimeout
	requests, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	answers, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { answers.Close() }) // a subprocess of ssh may keep the pipe open
	err = requestStat(requests, answers, name)
	requests.Close()
	stop()
	_ = cmd.Wait() // the answer has arrived or not, however ssh has exited
	if reason := c.quoteReason(stderr.String()); err != nil && reason != "" {
		return fmt.Errorf("%w: %s", err, reason)
	}
	return err
}

// newSFTPCommand returns a command that connects to the server as restic does. The caller must close its ExtraFiles.
func (c Client) newSFTPCommand(ctx context.Context) (*exec.Cmd, error) {
	command, commandErr := c.wordsOfOption("sftp.command")
	args, argsErr := c.wordsOfOption("sftp.args")
	destination, destinationErr := sshDestination(c.Address)
	destinationWords, wordsErr := repoaddress.ParseFlags("backup.to", destination)
	if err := errors.Join(commandErr, argsErr, destinationErr, wordsErr); err != nil {
		return nil, err
	}
	if len(command) > 0 {
		return exec.CommandContext(ctx, command[0], command[1:]...), nil
	}
	ssh, files, err := c.prepareSSH(false)
	if err != nil {
		return nil, err
	}
	cmd := exec.CommandContext(ctx, "/bin/sh", slices.Concat([]string{"-c", "exec " + ssh + ` "$@" sftp`, "sh"}, args, []string{"-s"}, destinationWords)...)
	cmd.ExtraFiles = files
	return cmd, nil
}

var optionFlag = regexp.MustCompile(`^(-o=?|--option=)`)

// wordsOfOption returns the value of one of restic's extended options among the user's flags, split into words.
func (c Client) wordsOfOption(name string) ([]string, error) {
	flags, err := c.flagsIn(flagsVariable)
	for _, flag := range flags {
		if value, found := strings.CutPrefix(optionFlag.ReplaceAllString(flag, ""), name+"="); found {
			return repoaddress.ParseFlags(name, value)
		}
	}
	return nil, err
}

// requestStat begins a session, and asks for the attributes of a path.
func requestStat(w io.Writer, r io.Reader, name string) error {
	answer, err := exchangePackets(w, r, binary.BigEndian.AppendUint32([]byte{packetInit}, sftpVersion))
	if err != nil {
		return err
	}
	if answer[0] != packetVersion {
		return errNotSFTP
	}
	const requestID = 1
	request := binary.BigEndian.AppendUint32([]byte{packetStat}, requestID)
	answer, err = exchangePackets(w, r, append(binary.BigEndian.AppendUint32(request, uint32(len(name))), name...))
	switch {
	case err != nil:
		return err
	case answer[0] == packetAttributes:
		return nil
	case answer[0] != packetStatus || len(answer) < len(request)+4:
		return errNotSFTP
	}
	status := binary.BigEndian.Uint32(answer[len(request):]) // it follows the type and the id
	if status == statusNoSuchFile {
		return errNoFolder
	}
	return fmt.Errorf("the server refuses with the SFTP status %d", status)
}

var errNotSFTP = errors.New("the server's answer is not valid SFTP")

// exchangePackets sends a packet and returns the answer, which is not empty. Both begin with their type.
func exchangePackets(w io.Writer, r io.Reader, packet []byte) ([]byte, error) {
	var size uint32
	_, err := w.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(packet))), packet...))
	if err == nil {
		err = binary.Read(r, binary.BigEndian, &size)
	}
	if err != nil {
		return nil, errors.New("the server has not answered")
	}
	if size == 0 || size > maxPacketBytes {
		return nil, errNotSFTP
	}
	answer := make([]byte, size)
	_, err = io.ReadFull(r, answer)
	return answer, err
}
