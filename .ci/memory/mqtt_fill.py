"""Creates MQTT objects until the broker refuses. Each kind is a generator that yields the broker's answers."""
import itertools
import socket
import ssl

import packets
from packets import V5

PORT, TLS_PORT = 1883, 8883
kept = []


class Client:
    def __init__(self, name: str, tls: ssl.SSLContext | None = None, **options):
        self.socket = socket.create_connection(("127.0.0.1", TLS_PORT if tls else PORT), 120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_hostname="localhost")
        self.stream = self.socket.makefile("rb")
        self.connack = self.ask(packets.connect(V5, name, **options))

    def ask(self, request: bytes) -> packets.Packet:
        self.socket.sendall(request)
        return packets.read(V5, self.stream)

    def subscribe(self, topic_filter: str) -> packets.Packet:
        return self.connack if self.connack.code else self.ask(packets.subscribe(V5, {topic_filter: 1}))


def connections():
    tls = ssl.create_default_context(cafile="tls/certificate.pem")
    for number in itertools.count():
        kept.append(Client(f"connected{number}", tls))
        yield kept[-1].subscribe("announcements")


def sessions():
    for number in itertools.count():
        yield Client(f"absent{number}", clean=False, session_expiry=86_400).subscribe(f"devices/{number}")


def wills():
    will = packets.will("gone", will_delay=86_400)
    will.payload = bytes(60_000)
    for number in itertools.count():
        yield Client(f"will{number}", clean=False, session_expiry=86_400, will=will).connack


def retained():
    client = Client("retaining")
    for number in itertools.count():
        yield client.ask(packets.publish(V5, f"state/{number}", bytes(1_000), retain=True))


KINDS = {kind.__name__: kind for kind in (connections, sessions, wills, retained)}


def fill(kind: str) -> str:
    """Returns a line like those of Fill.java."""
    for count, answer in enumerate(KINDS[kind]()):
        if answer.code >= 0x80 or answer.type == "closed":
            return f"{kind} {count} {answer.properties.get('reason', answer)}"
