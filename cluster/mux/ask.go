package mux

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"
)

// askPrefix marks a question on a Join connection. The question and its answer are one line each.
const askPrefix = "ask "

// Ask sends a question to a node, and returns the result of that node's Dialer.Answer. After
// an error the answer is empty.
func (d *Dialer) Ask(ctx context.Context, node, addr, question string) (answer string, err error) {
	conn, err := d.DialNode(ctx, node, addr, Join)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	if _, err := io.WriteString(conn, askPrefix+question+"\n"); err != nil {
		return "", err
	}
	if answer, err = readLine(bufio.NewReader(io.LimitReader(conn, maxLine))); err != nil {
		return "", err
	}
	return answer, nil
}

// answerQuestion answers line if it is a question, and reports whether it was.
func (d *Dialer) answerQuestion(ctx context.Context, conn net.Conn, line string) bool {
	question, asked := strings.CutPrefix(line, askPrefix)
	if asked && d.Answer != nil {
		_, _ = io.WriteString(conn, d.Answer(ctx, conn.(*Conn).Peer(), question)+"\n")
	}
	return asked
}
