"""echo.py serve NAME answers with NAME over TCP and UDP. echo.py ask HOST:PORT prints both answers."""

import os
import socket
import sys
import threading


def serve(name):
    address = ("0.0.0.0", int(os.environ["PORT"]))
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind(address)

    def answer_datagrams():
        while True:
            udp.sendto(name, udp.recvfrom(100)[1])

    threading.Thread(target=answer_datagrams, daemon=True).start()
    tcp = socket.create_server(address)
    while True:
        with tcp.accept()[0] as client:
            client.recv(100)
            client.send(name)


def ask(address):
    host, port = address.split(":")
    for protocol, kind in ("tcp", socket.SOCK_STREAM), ("udp", socket.SOCK_DGRAM):
        with socket.socket(type=kind) as s:
            s.settimeout(2)
            try:
                s.connect((host, int(port)))
                s.send(b"?")
                print(protocol, s.recv(100).decode() or "failed")
            except OSError:
                print(protocol, "failed")


if sys.argv[1] == "serve":
    serve(sys.argv[2].encode())
else:
    ask(sys.argv[2])
