"""Scenarios on a plain socket, for the details that a client library hides."""
import itertools
import os
import time
from concurrent.futures import ThreadPoolExecutor

from packets import NO_LOCAL, NO_RETAINED, RETAIN_AS_PUBLISHED, RETAINED_IF_NEW, V3, V5, connect, frame, publish, subscribe, will
from raw_client import SHOP, Client, Connection, session
from runner import differs, expect, main, scenario

EVERY_QOS = list(itertools.product((V3, V5), (0, 1, 2)))
ACKNOWLEDGED_QOS = list(itertools.product((V3, V5), (1, 2)))
PROPERTIES = {"payload_format": 1, "content_type": "text/x-tea", "response_topic": "replies/a.b", "correlation": b"\0\xff",
              "user": [("b", "1"), ("a", "grün"), ("b", "2"), ("", ""), ("no identifier", "x"), ("JMSXGroupID", "g")]}


def numbers(count: int) -> list:
    return [b"%d" % number for number in range(count)]


def let_one_second_expire() -> None:
    time.sleep(3)  # Mosquitto's clock has whole seconds


# Connections

@scenario()
def connack_offers_the_optional_features(name):
    offer = Client(V5, name).connack.properties
    expect([feature for feature in offer if feature.endswith("_available") and not offer[feature]], [])
    expect(offer.get("maximum_qos"), None)


@scenario()
def assigned_client_id_resumes_its_session(name):
    client = Client(V5, session_expiry=3600).subscribe(name)
    client.disconnect()
    expect(session(V5, client.connack.properties["assigned_id"], True).rest(name), [])


@scenario(" a/b.c:d", "#+*>%", "ü😀", "x" * 200)
def unusual_client_id(name, suffix):
    session(V5, name + suffix, False).subscribe(name).disconnect()
    expect(session(V5, name + suffix, True).rest(name), [])


@scenario(V3, V5)
def packets_before_connack(name, version):
    client = Connection(version)
    client.send(connect(version, login=SHOP) + subscribe(version, {name: 0}) + publish(version, name, b"tea", 0))
    expect((client.next("PUBLISH").payload, client.early[0].type), (b"tea", "CONNACK"))


@scenario(V3, V5)
def one_byte_at_a_time(name, version):
    client = Connection(version)
    for byte in connect(version) + subscribe(version, {name: 1}) + publish(version, name, bytes(200)):
        client.send(bytes([byte]))
    expect(client.next("PUBLISH").payload, bytes(200))


@scenario(V3, V5)
def publications_just_before_the_socket_closes(name, version):
    subscriber, client = Client(version).subscribe(name), Client(version, will=will(name))
    client.send(b"".join(publish(version, name, payload, 0) for payload in numbers(50)) + frame("DISCONNECT"))
    client.drop()
    expect((subscriber.take(50), subscriber.rest(name)), (numbers(50), []))


@scenario(V3, V5)
def takeover(name, version):
    old = session(version, name, False).subscribe(name)
    old.publish(name, b"tea")
    old.next("PUBLISH")
    expect(session(version, name, True).rest(name), [b"tea"])
    old.expect_disconnect(differs("A takeover or a missed keep-alive in MQTT 5", mosquitto=None, larchmq=0x8E))


@scenario(V3, V5)
def missed_keep_alive_publishes_the_will(name, version):
    subscriber, client = Client(version).subscribe(name), Client(version, keep_alive=1, will=will(name))
    client.expect_disconnect(differs("A takeover or a missed keep-alive in MQTT 5", mosquitto=None, larchmq=0x8D))
    expect(subscriber.take(1), [b"gone"])


# Publications

@scenario(*EVERY_QOS)
def lower_qos_wins(name, version, granted):
    subscriber = Client(version).subscribe(name, granted)
    for other_version, qos in EVERY_QOS:
        Client(other_version).publish(name, b"tea", qos=qos)
        message = subscriber.receive()
        expect((message.topic, message.qos, message.dup, message.retain, message.properties), (name, min(qos, granted), False, False, {}))


@scenario(*EVERY_QOS)
def pipelined_publications_keep_their_order(name, version, qos):
    subscriber, client = session(version, name, False).subscribe(f"{name}/#", qos), session(version, f"{name}p", False)
    client.send(b"".join(publish(version, name, payload, qos, index + 1) for index, payload in enumerate(numbers(15))))
    for packet_id in range(1, 16) if qos else ():
        expect(client.next("PUBACK" if qos == 1 else "PUBREC").id, packet_id)
        if qos == 2:
            client.step("PUBREL", packet_id, "PUBCOMP")
    expect(subscriber.take(15), numbers(15))


@scenario(0, 200, 70_000, 3_000_000)
def payload_of_size(name, size):
    client, payload = Client(V3).subscribe(name), os.urandom(size)
    client.publish(name, payload, retain=True)
    expect(client.take(1), [payload])
    if size:
        expect(Client(V5).subscribe(name).take(1), [payload])


@scenario()
def publication_without_subscribers(name):
    code = Client(V5).ask(publish(V5, name), "PUBACK").code
    expect(code, differs("PUBACK when nobody has subscribed", mosquitto=0x10, larchmq=0))


@scenario("live", "queued", "retained", "will")
def properties_arrive_unchanged(name, way):
    subscriber = session(V5, name, False).subscribe(name)
    if way == "queued":
        subscriber.disconnect()
    if way == "will":
        Client(V5, will=will(name, **PROPERTIES)).drop()
    else:
        Client(V5).publish(name, "grün".encode(), retain=way == "retained", **PROPERTIES)
    if way == "queued":
        subscriber = session(V5, name, True)
    elif way == "retained":
        subscriber = Client(V5).subscribe(name)
    expect(subscriber.receive().properties, PROPERTIES)


@scenario()
def properties_of_jms(name):
    client, sent = Client(V5).subscribe(name), {"user": [("JMSXUserID", "admin")]}
    client.publish(name, b"", **sent)
    expect(client.receive().properties, differs("The user property `JMSXUserID`", mosquitto=sent, larchmq={}))


@scenario()
def topic_alias(name):
    client = Client(V5).subscribe(f"{name}/+")
    for topic, expected in (f"{name}/a", "a"), ("", "a"), (f"{name}/b", "b"), ("", "b"):
        client.publish(topic, b"", alias=client.connack.properties["alias_maximum"])
        message = client.receive()
        expect((message.topic, message.properties), (f"{name}/{expected}", {}))


@scenario()
def message_expiry(name):
    session(V5, name, False).subscribe(f"{name}/#").disconnect()
    Client(V5).publish(f"{name}/a", b"short", retain=True, message_expiry=1)
    Client(V5).publish(f"{name}/b", b"long", retain=True, message_expiry=3600)
    let_one_second_expire()
    for subscriber in session(V5, name, True), Client(V5).subscribe(f"{name}/+"):
        message = subscriber.receive()
        assert message.payload == b"long" and 0 < message.properties["message_expiry"] < 3600, message
    expect(subscriber.rest(f"{name}/a"), [])


@scenario(1, 2)
def receive_maximum_covers_all_subscriptions(name, qos):
    client = Client(V5, receive_maximum=2).subscribe(f"{name}/a", qos).subscribe(f"{name}/b", qos)
    for level in "ab":
        Client(V5).publish(f"{name}/{level}", *numbers(3), qos=qos)
    held = [client.next("PUBLISH"), client.next("PUBLISH")]
    client.ping()
    expect(client.early, [])
    expect(sorted([client.acknowledge(message).payload for message in held] + client.take(4)), sorted(numbers(3) * 2))


@scenario()
def message_above_the_clients_maximum_is_skipped(name):
    client = Client(V5, maximum_packet=200).subscribe(name)
    Client(V5).publish(name, bytes(300), b"small")
    expect(client.rest(name), [b"small"])


# Subscriptions

LEVELS = ["", "/", "//", "/a", "/A", "/a/", "/a/b", "/a//b", "/a/b/c", "/a.b", "/*", "/>", "/%2A", "/ ", "/ü😀", "/$a", "/a,b", "/a::b",
          "/a?b=c", "/a\\b"]


@scenario(("/#", LEVELS), ("/+", [level for level in LEVELS if level.count("/") == 1]), ("/+/+", ["//", "/a/", "/a/b"]),
          ("/a/#", ["/a", "/a/", "/a/b", "/a//b", "/a/b/c"]), ("/a/+/b", ["/a//b"]), ("/+/b/#", ["/a/b", "/a/b/c"]), ("/*/#", ["/*"]))
def wildcard(name, suffix, matches):
    live, publisher = Client(V5).subscribe(name + suffix), Client(V5)
    for level in LEVELS:
        publisher.publish(name + level, b"tea", retain=True)

    def check(client: Client) -> None:
        expect(sorted(client.receive().topic.removeprefix(name) for _ in matches), sorted(matches))
        expect(client.rest(name + matches[0]), [])

    check(live)
    check(Client(V3).subscribe(name + suffix))


@scenario()
def unusual_names_are_distinct_topics(name):
    client = session(V5, name, False)
    topics = [name + level for level in LEVELS] + [prefix + name for prefix in ("/", " ", "queue://", "queue:..", "VirtualTopic/")]
    for topic in topics:
        client.subscribe(topic)
    for topic in topics:
        client.publish(topic, topic.encode())
        message = client.receive()
        expect((message.topic, message.payload), (topic, topic.encode()))


@scenario()
def order_across_topics(name):
    subscriber, client = Client(V3).subscribe(f"{name}/#"), Client(V3)
    client.send(b"".join(publish(V3, f"{name}/{index % 4}", payload, 1, index + 1) for index, payload in enumerate(numbers(16))))
    expect(subscriber.take(16), numbers(16))


@scenario()
def leading_wildcard(name):
    expect(Client(V3).subscribe(f"+/{name}").rest(f"/{name}"), [])


@scenario(V3, V5)
def overlapping_filters(name, version):
    client = Client(version)
    expect(client.ask(subscribe(version, {f"{name}/+": 1, f"{name}/#": 2}), "SUBACK").codes, b"\1\2")
    client.publish(f"{name}/a", b"tea", qos=2)
    copies = 2 if version == V5 else differs("Overlapping filters in MQTT 3.1.1", mosquitto=1, larchmq=2)
    expect((client.take(copies), client.rest(name, 2)), ([b"tea"] * copies, []))


@scenario(V3, V5)
def subscribing_again_changes_the_qos_and_loses_nothing(name, version):
    session(version, name, False).subscribe(name).disconnect()
    Client(version).publish(name, *numbers(30))
    client = session(version, name, True, receive_maximum=1).subscribe(name, 2 | (NO_LOCAL if version == V5 else 0))
    expect(client.rest(name), numbers(30))
    Client(version).publish(name, b"", qos=2)
    expect(client.receive().qos, 2)


@scenario(V3, V5)
def unsubscribe_with_a_message_in_flight(name, version):
    client = session(version, name, False).subscribe(name, 2)
    client.publish(name, b"held", qos=2)
    held = client.next("PUBLISH")
    expect(client.unsubscribe(name, f"{name}/unknown"), [0, 0x11] if version == V5 else [])
    client.acknowledge(held)
    client.publish(name, b"missed")
    client.disconnect()
    expect(session(version, name, True).subscribe(name).rest(name), [])


@scenario(*ACKNOWLEDGED_QOS)
def unanswered_delivery_outlasts_unsubscribe_and_the_connection(name, version, qos):
    client = session(version, name, False).subscribe(name, qos)
    client.publish(name, b"held", qos=qos)
    held = client.next("PUBLISH")
    client.unsubscribe(name)
    client.publish(name, b"missed")
    client.disconnect()
    client = session(version, name, True)
    repeated = client.receive()
    expect((repeated.payload, repeated.id, client.subscribe(name).rest(name)), (b"held", held.id, []))


@scenario(V3, V5)
def qos_0_follows_qos_1(name, version):
    panel, device = session(version, name, False).subscribe(f"{name}/#"), Client(version)
    for _ in range(5):
        device.send(publish(version, name, b"opening", 1) + publish(version, name, b"open", 0))
        expect(panel.take(2), [b"opening", b"open"])


@scenario(3, 0x83)
def mqtt_3_1_resumes_without_a_flag_and_repeats_packets(name, level):
    session(V3, name, False).subscribe(name).disconnect()
    Client(V3).publish(name, b"tea")
    client = Connection(V3)
    connack = client.ask(connect(level, name, clean=False, protocol="MQIsdp"), "CONNACK")
    expect((connack.code, connack.session_present, client.next("PUBLISH").payload), (0, False, b"tea"))
    expect(client.ask(b"\x8a" + subscribe(V3, {name: 1})[1:], "SUBACK").codes, b"\1")


@scenario()
def bridge_reports_its_state(name):
    state, bridge = f"$SYS/broker/connection/{name}/state", Connection(V3)
    expect(bridge.ask(connect(0x84, name, clean=False, will=will(state, retain=True)), "CONNACK").code, 0)
    bridge.ask(publish(V3, state, b"1", retain=True), "PUBACK")


@scenario()
def hub_with_3000_filters(name):
    hub = Client(V3)
    expect(hub.ask(subscribe(V3, {f"{name}/{i}/+": 1 for i in range(3000)}), "SUBACK").codes, b"\1" * 3000)
    expect(hub.rest(f"{name}/2999/state"), [])
    hub.disconnect()


@scenario()
def each_copy_has_the_id_of_its_subscription(name):
    client = Client(V5).subscribe(name, subscription_id=2).subscribe(f"{name}/#", subscription_id=3)
    client.publish(name, b"tea")
    expect(sorted(client.receive().properties["subscription_id"] for _ in range(2)), [[2], [3]])


@scenario()
def options_belong_to_the_session(name):
    session(V5, name, False).subscribe(name, 1 | NO_LOCAL | RETAIN_AS_PUBLISHED, subscription_id=268_435_455).disconnect()
    client = session(V5, name, True)
    client.publish(name, b"own")
    Client(V5).publish(name, b"other", retain=True)
    message = client.receive()
    expect((message.payload, message.retain, message.properties), (b"other", True, {"subscription_id": [268_435_455]}))


@scenario(V3, V5)
def shared_subscription(name, version):
    first, second, other = (Client(version).subscribe(f"$share/{group}/{name}/#") for group in "aab")
    Client(version).publish(name, *numbers(10))
    expect(other.take(10), numbers(10))
    expect(sorted(first.take(5) + second.take(5)), numbers(10))
    first.unsubscribe(f"$share/a/{name}/#")
    Client(version).publish(name, *numbers(4))
    expect(second.rest(name), numbers(4))


@scenario()
def shared_subscription_lasts_as_long_as_a_member(name):
    shared = f"$share/g/{name}"
    session(V5, name, False).subscribe(shared).disconnect()
    Client(V5).subscribe(shared).disconnect()
    Client(V5).publish(name, b"kept")
    client = session(V5, name, True)
    expect(client.rest(name), [b"kept"])
    client.unsubscribe(shared)
    client.publish(name, b"missed")
    expect(client.subscribe(shared).rest(name), [])


@scenario()
def shared_subscription_and_a_retained_message(name):
    Client(V5).publish(name, b"tea", retain=True)
    expected = differs("Retained messages for a new shared subscription", mosquitto=[b"tea"], larchmq=[])
    expect(Client(V5).subscribe(f"$share/g/{name}").rest(name), expected)


@scenario()
def shared_subscription_with_qos_2(name):
    granted = Client(V5).ask(subscribe(V5, {f"$share/g/{name}": 2}), "SUBACK").code
    expect(granted, differs("A shared subscription that asks for QoS 2", mosquitto=2, larchmq=1))


@scenario()
def member_leaves_with_an_unacknowledged_message(name):
    first = Client(V5).subscribe(f"$share/g/{name}")
    first.publish(name, b"tea")
    first.next("PUBLISH")
    second = Client(V5).subscribe(f"$share/g/{name}")
    first.drop()
    expected = differs("The unacknowledged messages of a member that leaves a shared subscription", mosquitto=[], larchmq=[b"tea"])
    expect((second.take(len(expected)), second.rest(name)), (expected, []))


# Retained messages

@scenario(*EVERY_QOS)
def retained_message_is_replaced_and_deleted(name, version, qos):
    client = Client(version).subscribe(name, qos)
    client.publish(name, b"old", b"new", qos=qos, retain=True)
    expect([client.receive().retain for _ in range(2)], [False, False])
    message = client.subscribe(name, 1).receive()
    expect((message.payload, message.retain, message.qos), (b"new", True, min(qos, 1)))
    client.publish(name, b"", qos=qos, retain=True)
    expect((client.take(1), client.subscribe(name).rest(name)), ([b""], []))


@scenario((0, [1, 1]), (RETAINED_IF_NEW, [1, 0]), (NO_RETAINED, [0, 0]))
def retain_handling(name, option, counts):
    client = Client(V5)
    client.publish(name, b"tea", retain=True)
    expect([len(client.subscribe(name, 1 | option).rest(name)) for _ in counts], counts)


@scenario()
def more_retained_messages_than_the_receive_maximum(name):
    client = Client(V5, receive_maximum=2)
    for payload in numbers(10):
        client.publish(f"{name}/{payload.decode()}", payload, retain=True)
    expect(sorted(client.subscribe(f"{name}/#").rest(name)), numbers(10))


@scenario(1, 2)
def unacknowledged_retained_message_is_sent_again(name, qos):
    client = session(V5, name, False)
    client.publish(name, b"tea", qos=qos, retain=True)
    client.subscribe(name, qos).next("PUBLISH")
    client.drop()
    expect(session(V5, name, True).rest(name, qos), [b"tea"])


# Sessions

@scenario(V3, V5)
def clean_start_discards_the_session(name, version):
    session(version, name, False).subscribe(name).disconnect()
    Client(version).publish(name, b"missed")
    client = Client(version, name).subscribe(name)
    expect((client.connack.session_present, client.rest(name)), (False, []))
    client.disconnect()
    session(version, name, False)


@scenario()
def session_changes_its_version(name):
    session(V3, name, False).subscribe(name).disconnect()
    Client(V3).publish(name, b"tea")
    client = session(V5, name, True, session_expiry=0)
    expect(client.rest(name), [b"tea"])
    client.disconnect()
    session(V3, name, False)


@scenario((1, None, False), (3600, 0, False), (3600, 1, False), (1, 3600, True), (0xFFFFFFFF, None, True))
def session_expiry(name, at_connect, at_disconnect, survives):
    change = {} if at_disconnect is None else {"session_expiry": at_disconnect}
    session(V5, name, False, at_connect).subscribe(name).disconnect(**change)
    Client(V5).publish(name, b"tea")
    let_one_second_expire()
    expect(session(V5, name, survives).subscribe(name).rest(name), [b"tea"] * survives)


@scenario()
def qos_0_for_an_absent_client(name):
    session(V3, name, False).subscribe(name).disconnect()
    publisher = Client(V3)
    publisher.publish(name, b"0", qos=0)
    publisher.publish(name, b"1")
    expect(session(V3, name, True).rest(name), differs("QoS 0 for an absent client", mosquitto=[b"1"], larchmq=[b"0", b"1"]))


@scenario()
def full_session(name):
    session(V3, name, False).subscribe(name).disconnect()
    publisher, payloads = Client(V3), numbers(10_100)
    for start in range(0, len(payloads), 100):
        publisher.send(b"".join(publish(V3, name, payloads[index], 1, index + 1) for index in range(start, start + 100)))
        for _ in range(100):
            publisher.next("PUBACK")
    let_one_second_expire()  # the oldest messages are dropped in the background
    client, kept = session(V3, name, True), differs("A full session", mosquitto=payloads[:1000], larchmq=payloads[100:])
    expect(client.take(1), kept[:1])
    expect((client.take(len(kept) - 1), client.rest(name)), (kept[1:], []))


@scenario(*ACKNOWLEDGED_QOS)
def poor_network_neither_loses_nor_reorders(name, version, qos):
    client = session(version, name, False).subscribe(name, qos)
    Client(version).publish(name, b"done", *numbers(3), qos=qos)
    client.receive()
    sent = [client.next("PUBLISH") for _ in range(3)]
    for _ in range(20):
        client.ping()
        client.drop()
        client = session(version, name, True)
        again = [client.next("PUBLISH") for _ in sent]
        expect([(message.payload, message.dup, message.id) for message in again], [(message.payload, True, message.id) for message in sent])


@scenario(V3, V5)
def acknowledgement_covers_one_message(name, version):
    client = session(version, name, False).subscribe(name)
    client.publish(name, *numbers(3))
    client.acknowledge([client.next("PUBLISH") for _ in range(3)][1])
    client.disconnect()
    expect(session(version, name, True).rest(name), [b"0", b"2"])


@scenario(V3, V5)
def repeated_qos_2_publication_arrives_once(name, version):
    subscriber, client = Client(version).subscribe(name, 2), session(version, name, False)
    client.ask(publish(version, name, b"tea", 2, 7), "PUBREC")
    client.drop()
    client = session(version, name, True)
    client.publish(name, b"tea", qos=2, packet_id=7, dup=True)
    client.step("PUBREL", 7, "PUBCOMP")
    client.publish(name, b"coffee", qos=2, packet_id=7)
    expect(subscriber.rest(name, 2), [b"tea", b"coffee"])


@scenario()
def qos_2_before_pubrel(name):
    subscriber, client = Client(V5).subscribe(name, 2), Client(V5)
    client.ask(publish(V5, name, b"tea", 2), "PUBREC")
    expect(subscriber.rest(name, 2), differs("A QoS 2 publication before its PUBREL", mosquitto=[], larchmq=[b"tea"]))


@scenario(V3, V5)
def pubrel_is_repeated_after_a_reconnect(name, version):
    client = session(version, name, False).subscribe(name, 2)
    Client(version).publish(name, b"tea", qos=2)
    packet_id = client.next("PUBLISH").id
    client.step("PUBREC", packet_id, "PUBREL")
    client.drop()
    client = session(version, name, True)
    expect(client.next("PUBREL").id, packet_id)
    client.step("PUBCOMP", packet_id)
    expect(client.rest(name, 2), [])


@scenario((1, "PUBACK"), (2, "PUBREC"))
def refused_delivery_is_not_repeated(name, qos, answer):
    client = session(V5, name, False).subscribe(name, qos)
    Client(V5).publish(name, b"tea", qos=qos)
    client.send(frame(answer, client.next("PUBLISH").id.to_bytes(2) + b"\x80"))
    client.disconnect()
    expect((client.early, session(V5, name, True).rest(name, qos)), ([], []))


# Wills

@scenario(*EVERY_QOS)
def will_after_a_lost_connection(name, version, qos):
    subscriber = Client(version).subscribe(name, 2)
    Client(version, will=will(name, qos)).drop()
    message = subscriber.receive()
    expect((message.payload, message.qos, subscriber.rest(name)), (b"gone", qos, []))


@scenario(V3, V5)
def retained_will(name, version):
    subscriber = Client(version).subscribe(name)
    Client(version, will=will(name, retain=True)).drop()
    subscriber.receive()
    expect(Client(version).subscribe(name).rest(name), [b"gone"])


@scenario("request", "protocol error", "takeover")
def will_after(name, cause):
    subscriber, client = Client(V5).subscribe(name), Client(V5, name, will=will(name))
    match cause:
        case "request": client.disconnect(0x04)
        case "protocol error": client.send(frame("reserved"))
        case "takeover": Client(V5, name)
    expect(subscriber.take(1), [b"gone"])


@scenario(V3, V5)
def will_precedes_the_publications_of_a_successor(name, version):
    subscriber, old = Client(version).subscribe(name), Client(version, name, will=will(name, retain=True))
    Client(version, name).publish(name, b"back", retain=True)
    old.next("closed")
    expect((subscriber.take(2), Client(version).subscribe(name).take(1)), ([b"gone", b"back"], [b"back"]))


@scenario((1, 3600), (3600, 1))
def will_waits_for_its_delay_or_the_end_of_the_session(name, delay, expiry):
    subscriber = Client(V5).subscribe(name)
    session(V5, name, False, expiry, will=will(name, will_delay=delay)).drop()
    message = subscriber.receive()
    expect((message.payload, message.properties), (b"gone", {}))


@scenario()
def reconnect_cancels_a_delayed_will(name):
    subscriber = Client(V5).subscribe(name)
    session(V5, name, False, will=will(name, will_delay=3600)).drop()
    session(V5, name, True).disconnect(session_expiry=0)
    expect(subscriber.rest(name), [])


main(ThreadPoolExecutor(16))
