#!/usr/bin/python3
"""Keeps a provider's floating IPv4 address assigned to this machine. See hetzner.yaml and digitalocean.yaml.

It does not give the address back when it stops, so a cluster without a quorum keeps serving.
"""

import http.client
import ipaddress
import json
import os
import re
import signal
import subprocess
import sys
import time
import urllib.parse
from pathlib import Path

NODE_API_PORT = 7402
EXIT_MOVE = 75  # move_on in the tree file
MAX_FAILURES = 4  # in a row, before the child moves
MAX_PAGES = 100

# Times in seconds. Hetzner allows 3,600 requests an hour, and these checks use 360.
NODE_INTERVAL = 1
ADDRESS_INTERVAL = 10
REQUEST_TIMEOUT = 10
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
    raise TimeoutError(f"no answer within {REQUEST_TIMEOUT} s")


def send_request(url, headers, body=None):
    """Returns the response and its text. It follows no redirect, so the token goes to no other host."""
    parts = urllib.parse.urlsplit(url)
    connect = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = connect(parts.netloc, timeout=REQUEST_TIMEOUT)
    # The timeout of the socket alone would not end an answer that arrives byte by byte.
    signal.signal(signal.SIGALRM, raise_timeout)
    try:
        try:
            signal.setitimer(signal.ITIMER_REAL, REQUEST_TIMEOUT, REQUEST_TIMEOUT)
            connection.request("POST" if body else "GET", url.partition(parts.netloc)[2], body, headers)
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
        response, text = send_request(self.api + path, headers, None if body is None else json.dumps(body))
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


class Claim:
    """Checks the node and the address, and writes "ok" or the current problem to the status file."""

    def __init__(self, provider, status_file):
        self.provider, self.status_file = provider, status_file
        self.own_addresses = list_own_addresses()
        self.own_addresses.pop(provider.address, None)
        self.server = self.interface = self.status = None
        self.token_can_assign = False
        self.unanswered = 0
        self.retry_delay = NODE_INTERVAL

    def report(self, status):
        if status != self.status:
            self.status = status
            self.status_file.write_text(status + "\n")
            print(f"{self.provider.address}: {status}", flush=True)

    def node_can_serve(self):
        for address in self.own_addresses:  # the node listens only on its --bind address
            host = f"[{address}]" if ":" in address else address
            try:
                return send_request(f"http://{host}:{NODE_API_PORT}/v1/urls/health", {})[0].status == 200
            except NoAnswer:
                continue
        return False

    def find_own_server(self):
        for server, address in self.provider.list_servers():
            if address in self.own_addresses:
                return server, self.own_addresses[address]
        raise CannotServe("no server that the token can see has a public IPv4 address of this machine")

    def claim_address(self):
        """Returns whether this machine has the address. If it does not, the provider is asked to assign it."""
        holder = self.provider.fetch_holder()
        if self.server is None:
            self.server, self.interface = self.find_own_server()
        if self.provider.needs_address_on_interface:
            run_ip("address", "replace", self.provider.address + "/32", "dev", self.interface)
        is_here = holder == self.server
        # Each run assigns the address at least once. Otherwise a read-only token would go unnoticed until a failover.
        if not is_here or not self.token_can_assign:
            try:
                self.provider.assign(self.server)
            except Refused as error:
                if not is_here or error.status != 422:  # 422: it is already assigned
                    raise
            self.token_can_assign = True
        return is_here

    def check_address(self):
        """Returns the time until the next check."""
        unanswered, retry_after = 0, 0
        try:
            self.report("ok" if self.claim_address() else "waiting for the provider to assign the address")
        except Refused as error:
            retry_after = error.retry_after
            self.report(str(error))
        except (ValueError, LookupError, TypeError) as error:
            self.report(f"cannot understand the provider's answer: {error}")
        except NoAnswer as error:
            unanswered = self.unanswered + 1
            self.report(str(error))
        self.unanswered = unanswered
        if unanswered >= MAX_FAILURES:
            raise CannotServe("the provider does not answer, so this machine may have lost its public network")
        if self.status == "ok":
            self.retry_delay = NODE_INTERVAL
            return ADDRESS_INTERVAL
        self.retry_delay = min(self.retry_delay * 1.5, ADDRESS_INTERVAL)
        return max(self.retry_delay, retry_after)

    def run(self):
        failures, next_check = 0, 0
        while failures < MAX_FAILURES:
            failures = 0 if self.node_can_serve() else failures + 1
            if failures == 0 and time.monotonic() >= next_check:
                delay = self.check_address()
                next_check = time.monotonic() + delay
            time.sleep(NODE_INTERVAL)
        raise CannotServe("this node serves no sites; apply a tree with a url first, and see `selfware-node urls`")


def main():
    providers = {"hetzner": Hetzner, "digitalocean": DigitalOcean}
    if len(sys.argv) != 3 or sys.argv[1] not in providers:
        sys.exit("usage: claim.py hetzner|digitalocean STATUS_FILE")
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
    try:
        Claim(providers[sys.argv[1]](address, token), Path(sys.argv[2])).run()
    except CannotServe as error:
        print(f"{address}: moving to another node: {error}", file=sys.stderr)
        sys.exit(EXIT_MOVE)


if __name__ == "__main__":
    main()
