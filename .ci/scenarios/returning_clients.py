#!/usr/bin/python3 -B
"""Clients of MQTT, AMQP and STOMP return to a topic that has been idle. The results must be the same whether or not it was deleted."""
import queue
import socket
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "harness"))
import paho.mqtt.client as mqtt
import stomp
from harness import PASSWORD, PATIENT, Broker, assert_no_internal_errors, wait_for, workspace
from proton import Message
from proton.utils import BlockingConnection

TIMEOUT_SECONDS = 60
GUEST = "guest"  # may send and consume, but not create


class Device:
    def __init__(self, user: str = GUEST, will: str = "", is_persistent: bool = False):
        self.events = queue.Queue()
        self.client = mqtt.Client("persistent" if is_persistent else "", not is_persistent, reconnect_on_failure=False)
        self.client.on_connect = lambda _client, _data, _flags, code: self.events.put(code)
        self.client.on_subscribe = lambda _client, _data, _id, codes: self.events.put(codes[0])
        self.client.on_message = lambda _client, _data, message: self.events.put(message.payload.decode())
        self.client.username_pw_set(user, PASSWORD)
        if will:
            self.client.will_set(will, "hello", 1)
        self.client.connect("127.0.0.1", ports["mqtt"])
        self.client.loop_start()
        self.is_connected = self.take() == 0

    def take(self):
        return self.events.get(timeout=TIMEOUT_SECONDS)

    def subscribe(self, topic: str) -> bool:
        self.client.subscribe(topic, 1)
        return self.take() == 1

    def publish(self, topic: str) -> None:
        self.client.publish(topic, "hello", 1).wait_for_publish(TIMEOUT_SECONDS)


def watched(topic: str) -> Device:
    """A filter that starts with a wildcard neither wakes the topic nor claims its bare name."""
    monitor = Device()
    assert monitor.subscribe(f"+/{topic.partition('/')[2]}")
    return monitor


def amqp(user: str) -> BlockingConnection:
    return BlockingConnection(f"127.0.0.1:{broker.port}", user=user, password=PASSWORD, timeout=TIMEOUT_SECONDS)


def mqtt_subscriber(topic: str, is_persistent: bool = False) -> str:
    device = Device(is_persistent=is_persistent)
    assert device.subscribe(topic)
    owner.publish(topic)
    return device.take()


def mqtt_persistent_subscriber(topic: str) -> str:
    return mqtt_subscriber(topic, is_persistent=True)


def mqtt_publisher(topic: str) -> str:
    monitor = watched(topic)
    Device().publish(topic)
    return monitor.take()


def mqtt_will(topic: str) -> str:
    monitor, device = watched(topic), Device(will=topic)
    assert device.is_connected
    device.client.socket().shutdown(socket.SHUT_RDWR)
    return monitor.take()


def amqp_bare_sender(topic: str) -> str:
    monitor, connection = watched(topic), amqp("shop")
    connection.create_sender(topic.replace("/", ".")).send(Message(body="hello"))
    connection.close()
    return monitor.take()


def amqp_bare_receiver(topic: str) -> str:
    connection = amqp(GUEST)
    receiver = connection.create_receiver(topic.replace("/", "."))
    owner.publish(topic)
    body = bytes(receiver.receive().body).decode()
    connection.close()
    return body


def stomp_sender(topic: str) -> str:
    monitor, connection = watched(topic), stomp.Connection12([("127.0.0.1", ports["stomp"])])
    connection.connect(GUEST, PASSWORD, wait=True)
    connection.send(f"/topic/{topic.replace('/', '.')}", "hello")
    connection.disconnect()
    return monitor.take()


def command_line_sender(topic: str) -> str:
    monitor = watched(topic)
    broker.administer("message", "send", f"topic://{topic.replace('/', '.')}", "hello")
    return monitor.take()


def check(prefix: str, is_deleted: bool) -> None:
    scenarios = {f"{prefix}/{scenario.__name__}": scenario for scenario in (
        mqtt_subscriber, mqtt_persistent_subscriber, mqtt_publisher, mqtt_will, amqp_bare_sender, amqp_bare_receiver, stomp_sender,
        command_line_sender)}
    topics = [*scenarios, f"{prefix}/removed"]
    broker.administer("destination", "set", f"topic://{prefix}.#", "deleteUnusedAfter", "1s" if is_deleted else "none")
    for topic in topics:
        owner.publish(topic)
    wait_for("the deletions", lambda: broker.log.read_text().count(f"LMQ256 Deleted topic '{prefix}.") == (len(topics) if is_deleted else 0))
    for topic, scenario in scenarios.items():
        assert scenario(topic) == "hello", topic
        print("ok", topic, flush=True)
    broker.administer("destination", "delete", f"topic://{prefix}.removed", "--yes")
    for topic in f"{prefix}/removed", f"{prefix}/new":
        assert not Device().subscribe(topic) and not Device(will=topic).is_connected, f"{topic} needs the permission to create"


with workspace(lambda: None):
    broker = Broker(0, PATIENT, "--set=mqtt.port=0", "--set=stomp.port=0")
    ports = {name: int(broker.await_log(rf"{name}.port is open on \S+:(\d+)")[1]) for name in ("mqtt", "stomp")}
    broker.administer("permission", "revoke", "loopback", "all", "#")
    broker.administer("role", "add", GUEST)
    broker.administer("permission", "grant", GUEST, "send,consume", "#")
    broker.administer("user", "add", GUEST, "--roles", GUEST, input=PASSWORD)
    owner = Device("shop")
    check("kept", is_deleted=False)
    check("deleted", is_deleted=True)
    assert_no_internal_errors()
