package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"syscall"
)

const dataFolder folder = "/data"

const (
	databaseName = "app.db"
	// sqliteFolder has the program sqlite3, its libraries and their loader.
	sqliteFolder = "/opt/shop/sqlite"
	endOfAnswer  = "end of the answer"
)

// contents is what the service db has in its volume.
type contents struct {
	Orders []string // the errors of a damaged database are listed here too
	Files  map[string]string
}

// database is a process of sqlite3 that keeps the database open, as a server would.
type database struct {
	mu     sync.Mutex
	input  io.WriteCloser
	output *bufio.Scanner
}

// runDatabase serves an SQLite database in WAL mode. On SIGTERM it closes the database, so SQLite deletes its log.
func runDatabase(ctx context.Context) {
	sqlite := exec.Command(sqliteFolder+"/loader", "--library-path", sqliteFolder, sqliteFolder+"/sqlite3",
		"-batch", "-init", "/dev/null", string(dataFolder)+"/"+databaseName)
	sqlite.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a signal to our group would kill it before it closes
	input, inputErr := sqlite.StdinPipe()
	output, outputErr := sqlite.StdoutPipe()
	sqlite.Stderr = sqlite.Stdout
	if err := errors.Join(inputErr, outputErr, sqlite.Start()); err != nil {
		log.Fatal(err)
	}
	db := &database{input: input, output: bufio.NewScanner(output)}
	log.Print("journal mode: ", db.runStatement("pragma synchronous = normal; pragma journal_mode = wal"))

	http.HandleFunc("GET /{$}", db.serveContents)
	http.HandleFunc("PUT /schema", func(w http.ResponseWriter, _ *http.Request) {
		reportConflict(w, db.changeData("create table if not exists orders(name text)"))
	})
	http.HandleFunc("PUT /orders/{name}", func(w http.ResponseWriter, r *http.Request) {
		reportConflict(w, db.changeData(fmt.Sprintf("insert into orders values (cast(x'%x' as text))", r.PathValue("name"))))
	})
	dataFolder.handleFiles()
	serveUntilStopped(ctx, ":5432")
	if err := errors.Join(input.Close(), sqlite.Wait()); err != nil {
		log.Fatal(err)
	}
}

// runStatement returns the rows and the errors that sqlite3 prints for a statement.
func (db *database) runStatement(statement string) (lines []string) {
	db.mu.Lock()
	defer db.mu.Unlock()
	fmt.Fprintf(db.input, "%s;\n.print %s\n", statement, endOfAnswer)
	for db.output.Scan() {
		if db.output.Text() == endOfAnswer {
			return lines
		}
		lines = append(lines, db.output.Text())
	}
	log.Fatal("sqlite3 has exited: ", lines)
	return nil
}

func (db *database) changeData(statement string) error {
	if lines := db.runStatement(statement); len(lines) > 0 {
		return errors.New(strings.Join(lines, "\n"))
	}
	return nil
}

// serveContents fails until a migration has created the table.
func (db *database) serveContents(w http.ResponseWriter, _ *http.Request) {
	orders := db.runStatement("select name from orders")
	if len(orders) > 0 && strings.Contains(orders[0], "no such table") {
		http.Error(w, "the database has no schema", http.StatusInternalServerError)
		return
	}
	_ = json.NewEncoder(w).Encode(contents{orders, dataFolder.readFiles()}) // the client may have left
}
