# LarchMQ configuration. Every setting stands here with its default, commented out: remove the "# "
# in front of a line to change it. The command line (--set key=value) beats the environment
# (LARCHMQ_SET_NETWORK_PORT=5681), which beats this file. `larchmq config` shows what is in effect
# and where it came from. Sizes have a unit (B, KiB, MiB, GiB, TiB), durations too (ms, s, min, h, d).

network:
  ## Address to listen on. One that other machines reach needs tls.certificate and
  ## security.anonymous: false; they connect to network.tlsPort then, and network.port stays on
  ## 127.0.0.1.
  # host: 127.0.0.1

  ## TCP port to listen on; 0 takes any free one.
  # port: 5680

  ## TCP port for clients with TLS, when tls.certificate is set. auto: takes network.port plus 3, or
  ## any free one if that is 0.
  # tlsPort: auto

  ## Whether other machines may connect without TLS, and without a login if security.anonymous is
  ## true. Only for a network in which you trust everybody.
  # insecure: false

  ## Event loops that serve connections; the first of them also runs the shard.
  # ioThreads: 1

  ## Whether event loops stay awake for up to 50 microseconds while requests follow each other
  ## closely. Blocking sends are faster then, and take more processor time.
  # poll: true

  ## Whether deliveries wait for up to 500 microseconds to leave together, while several connections
  ## get more than 2,000 a second each. That raises the rate of topics and of queues with several
  ## consumers. On Linux only.
  # gatherDeliveries: true

  ## Connections at the same time; the next one is refused with an error.
  # maxConnections: 10000

  ## A connection that has not logged in by then is closed.
  # handshakeTimeout: 10s

  ## Silence after which a client has to give a sign of life; after three of them it is given up. At
  ## least 100ms; 0 for never.
  # heartbeat: 30s

  ## Unconfirmed bytes of messages one connection may have under way.
  # sendWindow: 8MiB

  ## How clients that ask for it may compress the bodies of messages they send; none: they send them
  ## as they are. Whoever receives such messages needs the library.
  # compression: lz4,zstd

tls:
  ## File of the broker's certificate and those that it is signed with, in PEM or PKCS12; a relative
  ## name is one in the data directory, as for the other files of TLS. A file that is replaced counts
  ## for new connections within 10 s. none: has none, and so no TLS.
  # certificate: none

  ## File of the certificate's private key: PKCS#8 in PEM, also encrypted. auto: looks for it in the
  ## file of the certificate.
  # key: auto

  ## File with the password of an encrypted key. none: has none.
  # keyPasswordFile: none

  ## File of the certificates that those of clients and of other brokers must be, or be signed with.
  ## none: trusts none.
  # trust: none

  ## File that contains the password of a PKCS12 or JKS trust store. none: no password.
  # trustPasswordFile: none

  ## Whether clients show a certificate. One that is shown must be trusted.
  # clientCertificates: no

  ## Whether an address has to wait whose handshakes lead to no login. Switch it off behind a load
  ## balancer that hides the addresses of clients and has limits of its own.
  # paceHandshakes: true

  ## Pattern such as CN=${user},O=Example: a client whose certificate has such a subject is that
  ## user, without a password. none: has every client log in with a password.
  # userFromSubject: none

store:
  ## When a persistent message is confirmed: sync after fdatasync, so that it survives a loss of
  ## power; async from the page cache, so that it survives the death of the process only.
  # flush: sync

  ## With store.flush async: longest time until what was written is flushed; in a cluster up to 1s.
  # flushInterval: 100ms

  ## Size of one commit log file. Up to 16MiB of it are written ahead, so that a full disk shows
  ## early. auto: chooses by the size of the file system.
  # segmentSize: auto

  ## Newest part of the log kept in direct memory (outside the Java heap), for consumers that keep
  ## up.
  # tailMemory: 32MiB

  ## Free disk space below which messages are refused; consumers go on, and sending resumes by
  ## itself. auto: or 0 is a twentieth of the file system, at most 512MiB.
  # reserved: auto

  ## Time between checkpoints, when there is something new. Shorter ones make a restart faster.
  # checkpointInterval: 10s

  ## Log written since the last checkpoint that asks for one at once. Four segments do so too.
  # checkpointLog: 128MiB

  ## Bytes per second at which, after a start, the whole store is read in the background and checked
  ## for damage; a disk that is busy or slow is read more slowly. 0 never reads it.
  # scrubRate: 128MiB

  ## Maximum size of the retained messages of all destinations; the largest are trimmed first. They
  ## take up to twice as much disk space, and are trimmed earlier when a disk fills up. auto: or 0 is
  ## a quarter of the file system.
  # retentionMax: auto

  ## Maximum number of retained messages of all destinations. Rebuilding the catalog takes up to 24
  ## bytes of heap for each. auto: is one per 40 bytes of heap, at most 50 million.
  # retentionMaxMessages: auto

limits:
  ## Encoded size of one message, headers and properties included. Large bodies go in parts and are
  ## never in memory as a whole.
  # maxMessage: 100MiB

  ## Encoded size of all messages of one transaction. All transactions that are not decided may
  ## together have ten times as much, those of one user five times, those of one connection twice.
  # maxTransaction: 256MiB

  ## Sends of one transaction. All transactions that are not decided may together have sent ten times
  ## as many messages, those of one user five times, those of one connection twice.
  # maxTransactionMessages: 100000

  ## Non-persistent messages kept in memory, a quarter of it for one priority of a queue or topic;
  ## beyond it they go through the log. auto: takes a quarter of the Java heap, at least 16MiB.
  # memoryBudget: auto

  ## Queues and topics together.
  # maxDestinations: 100000

  ## Consumers one connection may have open.
  # maxConsumersPerConnection: 10000

  ## Messages one consumer may hold without acknowledging them; then it gets no more.
  # maxUnsettledPerConsumer: 100000

redelivery:
  ## Attempts to deliver a message, after which it goes to the dead-letter queue.
  # maxDeliveries: 10

  ## Delays before the first redelivery, the second and so on, with commas between them; the last one
  ## repeats.
  # delays: 0, 0, 1s, 5s, 15s, 30s, 1min

  ## Name of the queue for messages whose attempts are used up.
  # deadLetterQueue: DLQ

expiry:
  ## Name of the queue for expired messages; none: they are dropped.
  # queue: none

schedule:
  ## Messages that may wait for their delivery time; the next one is refused with an error. Each
  ## takes 13 bytes of memory. Beyond it a tenth more is kept for destinations that have less than a
  ## thousandth of it.
  # max: 10000000

transactional:
  ## Half messages: time after which somebody is asked how the local transaction has ended; it
  ## doubles with each answer that does not decide.
  # checkAfter: 10s

  ## How long a local transaction may run before its sender is asked, too, while the sender's
  ## connection lives.
  # executeTimeout: 2min

  ## Answers that did not decide a half message, after which transactional.undecided does.
  # maxChecks: 20

  ## What becomes of a half message that nobody could decide: deadLetter sends it to the dead-letter
  ## queue, keep leaves it to an operator, rollback forgets it.
  # undecided: deadLetter

  ## Half messages that may wait for a decision; the next one is refused with an error. Beyond it a
  ## tenth more is kept for destinations that have less than a thousandth of it.
  # max: 1000000

cluster:
  ## Name of the cluster that the broker belongs to, the same on all of its brokers. How a cluster is
  ## begun and joined stands in docs/operate/cluster.md. none: is for a broker that stands alone.
  # name: none

  ## Addresses of brokers of the cluster, as host:port with commas between them: where this one asks
  ## for the others. none: names none.
  # seeds: none

  ## TCP port for the other brokers of the cluster, on the address network.host; 0 takes any free
  ## one. auto: takes network.port plus 2, or any free one if that is 0.
  # port: auto

  ## HOST or HOST:PORT where the other brokers reach this one. Needed when network.host is 0.0.0.0.
  ## auto: takes network.host.
  # advertise: auto

  ## HOST or HOST:PORT where clients are sent when this broker leads; with TLS, the port is that for
  ## TLS. auto: takes the host of cluster.advertise.
  # advertiseToClients: auto

  ## Host names and addresses, with commas between them, of which the certificate of a broker or of a
  ## cluster command needs one; *.example.com stands for one label. auto: asks for exactly the names
  ## of this broker's own certificate.
  # members: auto

  ## TCP port on which JGroups finds and watches the other brokers. auto: takes network.port plus 4,
  ## or any free one if that is 0.
  # groupPort: auto

  ## How brokers are found beside cluster.seeds: seeds for no other way, dns:NAME for the addresses
  ## of a name, or the JDBC URL of a database whose driver is in lib/.
  # discovery: seeds

  ## User of the database of cluster.discovery. none: has none.
  # discoveryUser: none

  ## File with the password of that user. none: has none.
  # discoveryPasswordFile: none

  ## How many brokers have the log and decide together what is committed: 1, 3 or 5. Brokers become
  ## replicas by themselves until there are so many; further ones only copy the log.
  # replicas: 3

  ## Files of the commit log that are kept for a replica that is behind; one that lacks more begins
  ## anew.
  # keepForReplicas: 8

  ## Bytes per second that a leader sends a replica that is far behind, beyond what clients add to
  ## the log. There is no limit with 0, or while clients wait for that replica.
  # catchUpRate: 128MiB

destinations:
  ## Whether a queue or topic that a client names for the first time is created; otherwise the client
  ## gets an InvalidDestinationException.
  # createOnFirstUse: true

security:
  ## Whether clients that give no user name are let in. Clients that give one always need its
  ## password.
  # anonymous: true

  ## File of users, roles and permissions; a relative name is one in the data directory. A change is
  ## in force within a second. A cluster reads it once, and then keeps them in its log. auto: takes
  ## users.yaml in the data directory.
  # usersFile: auto

  ## How messaging clients may prove their passwords. PLAIN sends the password, and is taken only
  ## over TLS or loopback.
  # mechanisms: SCRAM-SHA-256,PLAIN

  ## File that records logins, refusals, changes and looks at messages; a relative name is one in the
  ## data directory.
  # auditFile: audit.jsonl

  ## Size of the audit file and its seven predecessors together.
  # auditSize: 64MiB

admin:
  ## Address for the HTTP API, health, metrics and the web console. One that other machines reach
  ## needs admin.tls.
  # host: 127.0.0.1

  ## TCP port for them; 0 takes any free one. With off there is none, and commands cannot ask the
  ## running broker. auto: takes 5681 if network.port is 5680 and 5681 is free, otherwise any free
  ## one.
  # port: auto

  ## Whether admin.port speaks HTTPS, with tls.certificate. auto: is true if tls.certificate is set
  ## and other machines reach admin.host.
  # tls: auto

checks:
  ## The check dead-letters warns when there are more.
  # deadLetters: 0

  ## The check lag warns when a queue or subscription has more unsettled messages.
  # lag: 100000

  ## The check oldest warns when a message has waited for longer.
  # oldest: 1h

## Settings of some destinations. In a name '*' stands for one word between dots, '>' for all that
## follow. `larchmq destination settings` says what counts.
# destinations.rules:
#   "queue://orders.>":
#     redelivery.delays: 0, 0, 1s, 5s, 15s, 30s, 1min
#     redelivery.deadLetterQueue: orders.DLQ
