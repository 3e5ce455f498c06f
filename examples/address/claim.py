#!/usr/bin/python3
"""Keeps a provider's floating IPv4 address on a machine that serves. See hetzner.yaml and digitalocean.yaml.

Two instances run on different nodes, and watch each other. The provider says which machine has the address. An instance
takes the address in two cases only, and only while its node is in contact with a majority of the cluster:

- The other instance had the address, it has not answered for 3 s, and its node does not serve.
- Both instances answer, and neither has the address. Then instance 1 takes it.

So the address never moves back by itself. No instance gives it up, so a cluster without a quorum keeps serving.
"""

import http.client
import http.server
import ipaddress
import json
import os
import re
import signal
import socketserver
import subprocess
import sys
import threading
import time
import urllib.parse
from pathlib import Path
from typing import NamedTuple

NODE_API_PORT = 7402
EXIT_MOVE = 75  # move_on in the tree file
MAX_NODE_FAILURES = 10  # in a row, before the instance moves
MAX_PROVIDER_FAILURES = 4
MAX_PAGES = 100

# Times in seconds. Hetzner allows 3,600 requests an hour, and the two instances use 720.
NODE_INTERVAL = 0.5
ADDRESS_INTERVAL = 10
FIRST_RETRY_DELAY = 1.5
REQUEST_TIMEOUT = 10
PEER_TIMEOUT = 1.5  # TCP repeats a lost SYN after 1 s
FAILOVER_AFTER = 3  # since the last answer of the other instance
MAX_RETRY_AFTER = 60


class NoAnswer(Exception):
    """A server cannot be reached, or has not answered in time."""


class CannotServe(Exception):
    """Another node should take the address."""


class Refused(Exception):
    """The provider has answered with an error."""

    def __init__(self, text, status=0, retry_after=0):
        super().__init__(text)
        self.status, self.retry_after = status, retry_after


def raise_timeout(*_):
    raise TimeoutError("no answer in time")


def send_request(url, timeout, headers=None, body=None):
    """Returns the response and its text. It follows no redirect, so the token goes to no other host."""
    parts = urllib.parse.urlsplit(url)
    connect = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = connect(parts.netloc, timeout=timeout)
    # The timeout of the socket alone would not end an answer that arrives byte by byte.
    signal.signal(signal.SIGALRM, raise_timeout)
    try:
        try:
            signal.setitimer(signal.ITIMER_REAL, timeout, timeout)
            connection.request("POST" if body else "GET", url.partition(parts.netloc)[2], body, headers or {})
            response = connection.getresponse()
            return response, response.read().decode(errors="replace")
        finally:
            signal.setitimer(signal.ITIMER_REAL, 0)  # the alarm can interrupt this line too, so it is repeated below
    except (OSError, http.client.HTTPException) as error:
        raise NoAnswer(f"cannot reach {parts.netloc}: {error}") from None
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        connection.close()


class Provider:
    """The parts that the APIs of all providers have in common."""

    def __init__(self, address, token):
        self.address, self.token = address, token

    def call(self, path, body=None):
        headers = {"Authorization": "Bearer " + self.token, "Content-Type": "application/json", "User-Agent": "selfware"}
        response, text = send_request(self.api + path, REQUEST_TIMEOUT, headers, None if body is None else json.dumps(body))
        if response.status < 300:
            return json.loads(text)
        detail = " ".join(text.replace(self.token, "TOKEN").split())[:200]
        problem = f"the provider answers {response.status} to {path}: {detail!a}"
        if response.status in (401, 403):
            problem = "the token is refused; store one that may assign the address with `selfware-node secret set`; " + problem
        wait = response.getheader("Retry-After", "")
        raise Refused(problem, response.status, min(int(wait), MAX_RETRY_AFTER) if wait.isdecimal() else 0)

    def list_all(self, kind):
        for page in range(1, MAX_PAGES + 1):
            answer = self.call(f"/{kind}?per_page=50&page={page}")
            yield from answer[kind]
            if not self.has_next_page(answer):
                return


class Hetzner(Provider):
    api = "https://api.hetzner.cloud/v1"
    needs_address_on_interface = True
    path = None

    def has_next_page(self, answer):
        return answer["meta"]["pagination"]["next_page"]

    def list_servers(self):
        return ((s["id"], s["public_net"]["ipv4"]["ip"]) for s in self.list_all("servers") if s["public_net"]["ipv4"])

    def fetch_holder(self):
        for found in self.list_all("floating_ips"):
            if found["ip"] == self.address:
                self.path = f"/floating_ips/{found['id']}"
                return found["server"]
        raise Refused(f"the token's project has no floating IP {self.address}; correct ADDRESS in the tree file")

    def assign(self, server):
        try:
            self.call(self.path + "/actions/assign", {"server": server})
        except Refused as error:
            # The API may refuse an address that another server has. The next attempt then finds it free.
            if "floating_ip_assigned" in str(error) and self.fetch_holder() not in (server, None):
                self.call(self.path + "/actions/unassign", {})
            raise


class DigitalOcean(Provider):
    api = "https://api.digitalocean.com/v2"
    needs_address_on_interface = False  # the traffic arrives at the anchor address, which the Droplet already has

    def has_next_page(self, answer):
        return answer.get("links", {}).get("pages", {}).get("next")

    def list_servers(self):
        for droplet in self.list_all("droplets"):
            yield from ((droplet["id"], n["ip_address"]) for n in droplet["networks"]["v4"] if n["type"] == "public")

    def fetch_holder(self):
        droplet = self.call(f"/reserved_ips/{self.address}")["reserved_ip"].get("droplet")
        return droplet["id"] if droplet else None

    def assign(self, server):
        self.call(f"/reserved_ips/{self.address}/actions", {"type": "assign", "droplet_id": server})


def run_ip(*args):
    try:
        return subprocess.run(["ip", *args], check=True, stdout=subprocess.PIPE, timeout=30).stdout
    except (OSError, subprocess.SubprocessError) as error:
        raise CannotServe(f"cannot run ip: {error}") from None


def list_own_addresses():
    """Returns the name of the interface for each address of this machine."""
    links = json.loads(run_ip("-json", "address"))
    return {a["local"]: link["ifname"] for link in links for a in link["addr_info"] if a["scope"] != "link"}


def node_serves(api, timeout):
    try:
        return send_request(f"http://{api}/v1/urls/health", timeout)[0].status == 200
    except NoAnswer:
        return False


class State(NamedTuple):
    """What an instance tells the other instance about itself."""

    node: str = ""
    server: int = 0  # the provider's id of the machine, or 0 while it is not known
    claims: bool = False  # the machine has the address, or has asked for it
    is_ready: bool = False


class StateHandler(http.server.BaseHTTPRequestHandler):
    """Answers the other instance and the readiness check."""

    state = State()

    def do_GET(self):
        state = self.state
        try:
            self.send_response(200 if state.is_ready else 503)
            self.end_headers()
            self.wfile.write(json.dumps(state).encode())
        except OSError:
            pass  # the caller has stopped waiting

    def log_message(self, *_):
        pass


class StateServer(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True


class Cluster:
    """This node and the other instance. Checking them costs no request to the provider."""

    def __init__(self, own_addresses, peer_port):
        self.apis = [f"[{a}]:{NODE_API_PORT}" if ":" in a else f"{a}:{NODE_API_PORT}" for a in own_addresses]
        self.peer_port = peer_port
        self.api = None
        self.peer, self.answered_at = State(), 0  # its last answer
        self.peer_answers = self.peer_is_down = False

    def check_node(self):
        """Returns whether this node serves sites. The node listens only on its --bind address."""
        self.api = next((api for api in self.apis if node_serves(api, REQUEST_TIMEOUT)), None)
        return self.api is not None

    def fetch_nodes(self):
        """Returns the API address of each node by name. Without a majority, the node gives no list, and this returns None."""
        try:
            response, text = send_request(f"http://{self.api}/v1/nodes", PEER_TIMEOUT)
        except NoAnswer:
            return None
        if response.status == 401:
            raise CannotServe("this node may not list the nodes; keep the child off worker nodes with `needs`")
        return {n["name"]: n.get("api") for n in json.loads(text)} if response.status == 200 else None

    def check_peer(self):
        try:
            state = State(*json.loads(send_request(f"http://127.0.0.1:{self.peer_port}/", PEER_TIMEOUT)[1]))
        except (NoAnswer, ValueError, TypeError):
            state = State()
        self.peer_answers, self.peer_is_down = bool(state.server), False
        if self.peer_answers:
            self.peer, self.answered_at = state, time.monotonic()
        elif self.peer.claims:
            # The instance may only be restarting, or this node may be the one that is cut off.
            nodes = self.fetch_nodes()
            if nodes is not None:
                api = nodes.get(self.peer.node)
                serves = api and node_serves(api, PEER_TIMEOUT)
                self.peer_is_down = not serves and time.monotonic() - self.answered_at >= FAILOVER_AFTER


class Claim:
    """Checks the address, takes it if necessary, and reports the state of this instance."""

    def __init__(self, provider, node, instance, peer_port):
        self.provider, self.node, self.instance = provider, node, instance
        self.own_addresses = list_own_addresses()
        self.own_addresses.pop(provider.address, None)
        self.cluster = Cluster(self.own_addresses, peer_port)
        self.server, self.interface = 0, None
        self.claims = self.token_can_assign = False
        self.problem = self.status = None
        self.unanswered = 0
        self.retry_delay = FIRST_RETRY_DELAY

    def report(self):
        peer = self.cluster.peer
        if self.problem:
            status = self.problem
        elif self.claims:
            status = "ok, this machine has the address"
        elif peer.claims and peer.is_ready:
            status = f"ok, {peer.node} has the address"
        else:
            status = "waiting for the other instance"
        StateHandler.state = State(self.node, self.server, self.claims, status.startswith("ok"))
        if status != self.status:
            self.status = status
            print(f"{self.provider.address}: {status}", flush=True)

    def find_own_server(self):
        for server, address in self.provider.list_servers():
            if address in self.own_addresses:
                return server, self.own_addresses[address]
        raise CannotServe("no server that the token can see has a public IPv4 address of this machine")

    def should_take_from(self, holder):
        cluster, peer = self.cluster, self.cluster.peer
        if cluster.peer_is_down:
            return holder in (peer.server, None)  # after a pause of this machine, a third machine may have it
        if cluster.peer_answers and not peer.claims and holder != peer.server and self.instance == 1:
            return cluster.fetch_nodes() is not None
        return False

    def claim_address(self):
        """Assigns the address to this machine if necessary. Returns what the instance waits for, or None."""
        holder = self.provider.fetch_holder()
        if not self.server:
            self.cluster.fetch_nodes()  # a node that will refuse this must not wait for a failover to say so
            self.server, self.interface = self.find_own_server()
        is_here = holder == self.server
        self.claims = is_here or self.should_take_from(holder)
        if not self.claims:
            return None
        if self.provider.needs_address_on_interface:
            run_ip("address", "replace", self.provider.address + "/32", "dev", self.interface)
        # A holder assigns the address at least once. Otherwise a read-only token would go unnoticed until a failover.
        if not is_here or not self.token_can_assign:
            try:
                self.provider.assign(self.server)
            except Refused as error:
                if not is_here or error.status != 422:  # 422: it is already assigned
                    raise
            self.token_can_assign = True
        return None if is_here else "waiting for the provider to assign the address"

    def check_address(self):
        """Returns the time until the next check."""
        unanswered, retry_after = 0, 0
        try:
            self.problem = self.claim_address()
        except Refused as error:
            self.problem, retry_after = str(error), error.retry_after
        except (ValueError, LookupError, TypeError) as error:
            self.problem = f"cannot understand the provider's answer: {error}"
        except NoAnswer as error:
            self.problem, unanswered = str(error), self.unanswered + 1
        self.unanswered = unanswered
        if unanswered >= MAX_PROVIDER_FAILURES:
            raise CannotServe("the provider does not answer, so this machine may have lost its public network")
        if not self.problem:
            self.retry_delay = FIRST_RETRY_DELAY
            return ADDRESS_INTERVAL
        delay, self.retry_delay = self.retry_delay, min(self.retry_delay * 1.5, ADDRESS_INTERVAL)
        return max(delay, retry_after)

    def run(self):
        cluster = self.cluster
        failures, next_check, checked = 0, 0, None
        while failures < MAX_NODE_FAILURES:
            failures = 0 if cluster.check_node() else failures + 1
            if failures == 0:
                cluster.check_peer()
                # News of the other instance brings the next check forward, but never a retry.
                news = (cluster.peer.server, cluster.peer.claims, cluster.peer_is_down)
                if time.monotonic() >= next_check or news != checked and not self.problem:
                    delay = self.check_address()
                    next_check, checked = time.monotonic() + delay, news
                self.report()
            time.sleep(NODE_INTERVAL)
        raise CannotServe("this node serves no sites; apply a tree with a url first, and see `selfware-node urls`")


def main():
    providers = {"hetzner": Hetzner, "digitalocean": DigitalOcean}
    if len(sys.argv) != 3 or sys.argv[1] not in providers or not sys.argv[2].isdecimal():
        sys.exit("usage: claim.py hetzner|digitalocean FIRST_PORT; use the tree file that came with this script")
    if os.environ.get("SELFWARE_INSTANCE") not in ("1", "2") or "PORT" not in os.environ:
        sys.exit("cannot find the other instance: the tree file needs `replicas: 2` and a port with `each`")
    instance, first_port = int(os.environ["SELFWARE_INSTANCE"]), int(sys.argv[2])
    peer_port = first_port + 1 if instance == 1 else first_port
    try:
        address = str(ipaddress.IPv4Address(os.environ.get("ADDRESS", "")))
    except ValueError as error:
        sys.exit(f"cannot use ADDRESS, which must be one IPv4 address: {error}")
    try:
        token = Path(os.environ["CREDENTIALS_DIRECTORY"], "token").read_text(errors="replace").strip()
    except (KeyError, OSError):
        sys.exit("cannot read the token: the tree file needs `secrets: {token: NAME}`")
    if not re.fullmatch("[!-~]+", token):
        sys.exit("cannot use the secret: it must contain the provider's API token and nothing else")
    server = StateServer(("127.0.0.1", int(os.environ["PORT"])), StateHandler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        Claim(providers[sys.argv[1]](address, token), os.environ["SELFWARE_NODE"], instance, peer_port).run()
    except CannotServe as error:
        print(f"{address}: moving to another node: {error}", file=sys.stderr)
        sys.exit(EXIT_MOVE)


if __name__ == "__main__":
    main()
