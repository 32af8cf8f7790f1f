// Sends and receives orders with rhea. See README.md.
const {once} = require('node:events');
const fs = require('node:fs');
const readline = require('node:readline');
const container = require('rhea');

function fail(error) {
  console.error(error.description ? `${error.condition}: ${error.description}` : String(error));
  process.exit(1);
}

function connect() {
  const {AMQP_URL, AMQP_USER, AMQP_PASSWORD, AMQP_CA} = process.env;
  const url = new URL(AMQP_URL ?? 'amqp://localhost:5672');
  const tls = url.protocol === 'amqps:';
  container.on('error', fail);
  container.on('connection_error', ({error, connection}) => fail(error ?? connection.error));
  container.on('disconnected', ({error}) => fail(error ?? 'the connection was lost'));
  container.on('rejected', ({delivery}) => fail(delivery.remote_state.error));
  return container.connect({
    host: url.hostname, port: url.port || (tls ? 5671 : 5672), transport: tls ? 'tls' : 'tcp',
    ca: AMQP_CA && fs.readFileSync(AMQP_CA), username: AMQP_USER, password: AMQP_PASSWORD, reconnect: false,
  });
}

async function send(connection, address) {
  const sender = connection.open_sender(address);
  for await (const line of readline.createInterface({input: process.stdin})) {
    if (!sender.sendable()) await once(sender, 'sendable');
    // Without durable: true a message is non-persistent, and a broker crash loses it.
    sender.send({body: line, durable: true});
    await once(sender, 'accepted');
    console.log('confirmed', line);
  }
  connection.close();
}

async function receive(connection, address, count) {
  const receiver = connection.open_receiver({source: address, autoaccept: false, credit_window: 0});
  for (let left = count; left > 0; ) {
    receiver.add_credit(1);
    const [{message, delivery}] = await once(receiver, 'message');
    if (message.body === 'busy' && !message.delivery_count) {
      console.log('retrying', message.body);
      delivery.modified({delivery_failed: true}); // counts as an attempt, so the broker's back-off applies
      continue;
    }
    if (message.body === 'invalid') {
      console.log('rejected', message.body);
      delivery.reject({condition: 'shop:invalid-order', description: 'no such article'});
    } else {
      console.log('processed', message.body);
      delivery.accept();
    }
    left--;
  }
  connection.close();
}

const [command, address, count] = process.argv.slice(2);
if (command === 'send' && address) send(connect(), address).catch(fail);
else if (command === 'receive' && count) receive(connect(), address, Number(count)).catch(fail);
else fail('usage: orders.js send ADDRESS | receive ADDRESS COUNT');
