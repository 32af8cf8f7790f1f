"""Sends and receives orders with Qpid Proton. See README.md."""
import os
import sys

from proton import Delivery, Message, SSLDomain
from proton.handlers import MessagingHandler, TransactionHandler
from proton.reactor import Container


def order(text):
    # Without durable=True a message is non-persistent, and a broker crash loses it.
    return Message(body=text, durable=True)


class Client(MessagingHandler):
    def __init__(self, address):
        super().__init__(prefetch=0, auto_accept=False)
        self.address = address
        self.error = "the connection was lost"

    def connect(self, container):
        tls = None
        if "AMQP_CA" in os.environ:
            tls = SSLDomain(SSLDomain.MODE_CLIENT)
            tls.set_trusted_ca_db(os.environ["AMQP_CA"])
            tls.set_peer_authentication(SSLDomain.VERIFY_PEER_NAME)
        return container.connect(os.getenv("AMQP_URL", "amqp://localhost:5672"), ssl_domain=tls, reconnect=False,
                                 user=os.getenv("AMQP_USER"), password=os.getenv("AMQP_PASSWORD"))

    def finish(self, event, error=None):
        self.error = error and str(error)
        event.connection.close()

    def on_rejected(self, event):
        self.finish(event, event.delivery.remote.condition)

    def on_link_error(self, event):
        self.finish(event, event.link.remote_condition)

    def on_connection_error(self, event):
        self.finish(event, event.connection.remote_condition)

    def on_transport_error(self, event):
        self.error = str(event.transport.condition)


class Send(Client):
    def on_start(self, event):
        self.sender = event.container.create_sender(self.connect(event.container), self.address)

    def on_connection_opened(self, event):
        self.next_line(event)

    def next_line(self, event):
        self.line = sys.stdin.readline().strip()
        if self.line:
            self.send(event)
        else:
            self.finish(event)

    def send(self, event):
        self.sender.send(order(self.line))

    def confirmed(self, event):
        print("confirmed", self.line, flush=True)
        self.next_line(event)

    def on_accepted(self, event):
        self.confirmed(event)


class Batch(Send, TransactionHandler):
    def send(self, event):
        event.container.declare_transaction(event.connection, handler=self)

    def on_transaction_declared(self, event):
        for word in self.line.split():
            event.transaction.send(self.sender, order(word))
        event.transaction.commit()

    def on_transaction_committed(self, event):
        self.confirmed(event)

    def on_transaction_commit_failed(self, event):
        self.on_rejected(event)


class Receive(Client):
    def __init__(self, address, count):
        super().__init__(address)
        self.left = int(count)

    def on_start(self, event):
        event.container.create_receiver(self.connect(event.container), self.address).flow(1)

    def on_message(self, event):
        text = event.message.body
        if text == "busy" and event.message.delivery_count == 0:
            print("retrying", text, flush=True)
            event.delivery.local.failed = True  # counts as an attempt, so the broker's back-off applies
            self.settle(event.delivery, Delivery.MODIFIED)
        else:
            print("rejected" if text == "invalid" else "processed", text, flush=True)
            self.settle(event.delivery, Delivery.REJECTED if text == "invalid" else Delivery.ACCEPTED)
            self.left -= 1
        if self.left > 0:
            event.receiver.flow(1)
        else:
            self.finish(event)


if __name__ == "__main__":
    commands = {("send", 3): Send, ("batch", 3): Batch, ("receive", 4): Receive}
    command = commands.get((*sys.argv[1:2], len(sys.argv)))
    if not command:
        sys.exit("usage: orders.py send ADDRESS | batch ADDRESS | receive ADDRESS COUNT")
    client = command(*sys.argv[2:])
    Container(client).run()
    sys.exit(client.error)
