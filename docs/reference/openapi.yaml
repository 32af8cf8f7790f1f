openapi: 3.1.0
info:
  title: LarchMQ administration
  version: '1'
security:
- token: []
paths:
  /health/live:
    get:
      operationId: health.live
      summary: 'Liveness: 200 unless the broker has failed, also during recovery.'
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Health'
        default:
          $ref: '#/components/responses/Problem'
        '503':
          description: Not healthy.
          content:
            application/json:
              schema:
                oneOf:
                - $ref: '#/components/schemas/Health'
                - $ref: '#/components/schemas/Problem'
      security: []
  /health/ready:
    get:
      operationId: health.ready
      summary: 'Readiness: 200 when clients are served or redirected to a leader.'
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Health'
        default:
          $ref: '#/components/responses/Problem'
        '503':
          description: Not healthy.
          content:
            application/json:
              schema:
                oneOf:
                - $ref: '#/components/schemas/Health'
                - $ref: '#/components/schemas/Problem'
      security: []
  /health/voting:
    get:
      operationId: health.voting
      summary: 200 when the broker is an in-sync voter or standby of its cluster, or standalone and ready.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Health'
        default:
          $ref: '#/components/responses/Problem'
        '503':
          description: Not healthy.
          content:
            application/json:
              schema:
                oneOf:
                - $ref: '#/components/schemas/Health'
                - $ref: '#/components/schemas/Problem'
      security: []
  /health/checks:
    get:
      operationId: health.checks
      summary: 200 unless a check is critical.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Health'
        default:
          $ref: '#/components/responses/Problem'
        '503':
          description: Not healthy.
          content:
            application/json:
              schema:
                oneOf:
                - $ref: '#/components/schemas/Health'
                - $ref: '#/components/schemas/Problem'
      security: []
  /metrics:
    get:
      operationId: metrics
      summary: Metrics for Prometheus.
      responses:
        '200':
          description: Done.
          content:
            text/plain:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Problem'
      security:
      - {}
      - token: []
      - password: []
      parameters:
      - name: destination
        in: query
        schema:
          type: string
        description: A pattern such as orders.*, for the metrics of these destinations instead. Needs the role viewer.
  /api/v1/openapi.yaml:
    get:
      operationId: openapi.yaml
      summary: This contract.
      responses:
        '200':
          description: Done.
          content:
            application/yaml:
              schema:
                type: string
        default:
          $ref: '#/components/responses/Problem'
      security: []
  /api/v1/login:
    post:
      operationId: login
      summary: Get a token for a password, a ticket, an OIDC access token or code, or with an empty body for the client certificate.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
        default:
          $ref: '#/components/responses/Problem'
      security: []
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                user:
                  description: The name of the user.
                  type: string
                  maxLength: 1024
                password:
                  description: The password, or the access token of the user $token.
                  type: string
                  maxLength: 16384
                ticket:
                  description: A ticket of 'console', instead of user and password.
                  type: string
                  maxLength: 100
                accessToken:
                  description: An OIDC access token, instead of user and password.
                  type: string
                  maxLength: 16384
                code:
                  description: An OIDC authorization code, instead of user and password.
                  type: string
                  maxLength: 8192
                codeVerifier:
                  description: The PKCE verifier of the code.
                  type: string
                  maxLength: 128
  /api/v1/login/options:
    get:
      operationId: login.options
      summary: Get what is needed to start an OIDC login.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LoginMethods'
        default:
          $ref: '#/components/responses/Problem'
      security: []
  /api/v1/logout:
    post:
      operationId: logout
      summary: Revoke the token of this request.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
        default:
          $ref: '#/components/responses/Problem'
  /api/v1/overview:
    get:
      operationId: overview
      summary: Show the state of the broker, its totals and its checks.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Overview'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/status:
    get:
      operationId: status
      summary: Show connections, memory and other resources against their limits, and what pins log segments.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Status'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/check:
    get:
      operationId: check
      summary: Run the health checks.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Check'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: name
        in: query
        required: false
        schema:
          description: 'Name of the health check. Default: all.'
          type: string
          enum:
          - ready
          - leader
          - replicas
          - zones
          - sites
          - disk
          - memory
          - certificate
          - dead-letters
          - lag
          - oldest
          - connections
          - shards
          - placement
          - transactions
          - prepare-order
          - configuration
          - groups
          - ldap
          - ldap-servers
          - oidc
          - bindings
          - mqtt-drops
          - mqtt-limits
          - mqtt-orphans
          - hung-consumers
          - circuits
          - postponed
          - parked
          - refused-sends
          - unselected
          - discarded
          - selector-scans
          - archive
  /api/v1/history:
    get:
      operationId: history
      summary: Show up to an hour of message rates. Only the 50 busiest destinations and the last 100 requested are sampled.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Sample'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/settings:
    get:
      operationId: settings
      summary: List the effective settings and their sources.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Setting'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: leader
        in: query
        required: false
        schema:
          description: In a cluster, ask the leader instead of this broker.
          type: boolean
  /api/v1/reload:
    post:
      operationId: reload
      summary: Reload and validate the configuration, and list the changes that need a restart.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties: {}
  /api/v1/logs/level:
    post:
      operationId: logs.level
      summary: Change the level of the broker's log until it restarts.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - level
              properties:
                level:
                  description: The lowest level that is logged.
                  type: string
                  enum:
                  - debug
                  - info
                  - warn
                  - error
  /api/v1/destination/list:
    get:
      operationId: destination.list
      summary: List queues and topics with their statistics.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Destination'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: search
        in: query
        required: false
        schema:
          description: Only names that contain this text.
          type: string
          maxLength: 8192
      - name: kind
        in: query
        required: false
        schema:
          description: Only this kind.
          type: string
          enum:
          - queue
          - topic
      - name: sort
        in: query
        required: false
        schema:
          description: Sort order; numbers descend.
          type: string
          enum:
          - name
          - unsettled
          - delayed
          - consumers
          - in
          - out
          - in-per-second
          - out-per-second
          - acknowledged-per-second
          default: name
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/destination/permitted:
    get:
      operationId: destination.permitted
      summary: List the destinations on which you have the permission consume, browse or manage.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/PermittedDestination'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: search
        in: query
        required: false
        schema:
          description: Only names that contain this text.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/destination/show:
    get:
      operationId: destination.show
      summary: Show the statistics and settings of a destination.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DestinationDetails'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer, or manage on the destination.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/destination/create:
    post:
      operationId: destination.create
      summary: Create a queue or topic, unless it exists.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or create on the destination.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                mqtt:
                  description: Create a topic as MQTT does, so that it is deleted when unused.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/destination/delete:
    post:
      operationId: destination.delete
      summary: Delete a destination and its messages, unless it is in use, for example by its own consumers or subscriptions.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or delete on the destination.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/destination/pause:
    post:
      operationId: destination.pause
      summary: Pause delivery, except to wildcard subscriptions; producers can still send.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the destination.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
  /api/v1/destination/resume:
    post:
      operationId: destination.resume
      summary: Resume delivery to consumers after a pause, and close an open circuit.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the destination.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
  /api/v1/destination/set:
    post:
      operationId: destination.set
      summary: Change a destination setting durably, without a restart. Some settings delete stored messages.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              - setting
              - value
              properties:
                destination:
                  description: 'A name or a pattern such as queue://orders.>, where * matches one word, > one or more, and # zero or
                    more.'
                  type: string
                  maxLength: 8192
                setting:
                  description: Such as redelivery.maxDeliveries.
                  type: string
                  maxLength: 8192
                value:
                  description: As in the configuration file.
                  type: string
                  maxLength: 1024
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/destination/unset:
    post:
      operationId: destination.unset
      summary: Remove one or all of the run-time settings of a name or pattern.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              properties:
                destination:
                  description: 'A name or a pattern such as queue://orders.>, where * matches one word, > one or more, and # zero or
                    more.'
                  type: string
                  maxLength: 8192
                setting:
                  description: 'The setting. Default: all.'
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/destination/settings:
    get:
      operationId: destination.settings
      summary: List the run-time settings, or the effective settings of one destination.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Setting'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/destination/retention:
    get:
      operationId: destination.retention
      summary: 'List the destinations that have retention: how much each retains, and how far back.'
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Retention'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: Only this queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: sort
        in: query
        required: false
        schema:
          description: Sort order.
          type: string
          enum:
          - size
          - name
          default: size
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/seek:
    post:
      operationId: seek
      summary: Deliver retained messages again to a queue or durable subscription.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the destination.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              - to
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                to:
                  description: 'Where to start: beginning, a time such as 2030-01-31T08:00:00Z, or a JMSMessageID.'
                  type: string
                  maxLength: 100
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                disconnect:
                  description: Close the connections of its consumers; without this, consumers prevent the seek.
                  type: boolean
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/browse:
    get:
      operationId: message.browse
      summary: List the messages of a queue or durable subscription, except delayed and expired ones, without taking them.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Message'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: subscription
        in: query
        required: false
        schema:
          description: The name of a durable subscription of the topic.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id of the subscription, if several have its name.
          type: string
          maxLength: 8192
      - name: retained
        in: query
        required: false
        schema:
          description: Use the retained messages, consumed or not, instead of the pending ones.
          type: boolean
      - name: selector
        in: query
        required: false
        schema:
          description: Only messages that match this JMS selector.
          type: string
          maxLength: 8192
      - name: origin
        in: query
        required: false
        schema:
          description: Only messages with this original destination. For a subscription queue, that is its topic.
          type: string
          maxLength: 8192
      - name: originSubscription
        in: query
        required: false
        schema:
          description: Only dead letters of subscriptions with this name; empty for non-durable ones without a name.
          type: string
          maxLength: 8192
      - name: originClient
        in: query
        required: false
        schema:
          description: Only dead letters of existing durable subscriptions with this client id; empty for those without one.
          type: string
          maxLength: 8192
      - name: orphaned
        in: query
        required: false
        schema:
          description: Only dead letters of subscriptions that are deleted, not durable, or on another broker.
          type: boolean
      - name: about
        in: query
        required: false
        schema:
          description: Only dead letters with this text in their reason or cause.
          type: string
          maxLength: 8192
      - name: cause
        in: query
        required: false
        schema:
          description: Only dead letters with exactly this cause, or with this reason and no cause.
          type: string
          maxLength: 8192
      - name: reason
        in: query
        required: false
        schema:
          description: Only dead letters with exactly this reason.
          type: string
          maxLength: 8192
      - name: exception
        in: query
        required: false
        schema:
          description: Only dead letters whose root cause has this fully qualified class, or 'none'.
          type: string
          maxLength: 8192
      - name: from
        in: query
        required: false
        schema:
          description: Only messages that the broker stored, or that became due, at this time or later.
          type: string
          format: date-time
      - name: before
        in: query
        required: false
        schema:
          description: Only messages that the broker stored, or that became due, before this time.
          type: string
          format: date-time
      - name: last
        in: query
        required: false
        schema:
          description: Show the last page of the messages that match.
          type: boolean
      - name: since
        in: query
        required: false
        schema:
          description: 'Only messages sent at this time or later: a date, a time, or a duration ago such as 10min.'
          type: string
          format: date-time
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/show:
    get:
      operationId: message.show
      summary: Show a message with the first 64 KiB of its stored body.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MessageDetails'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: subscription
        in: query
        required: false
        schema:
          description: The name of a durable subscription of the topic.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id of the subscription, if several have its name.
          type: string
          maxLength: 8192
      - name: retained
        in: query
        required: false
        schema:
          description: Use the retained messages, consumed or not, instead of the pending ones.
          type: boolean
      - name: place
        in: query
        required: true
        schema:
          description: One message, by the position that browse shows ('place' in JSON).
          type: string
          maxLength: 8192
      - name: id
        in: query
        required: false
        schema:
          description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter' takes
            it alone.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/body:
    get:
      operationId: message.body
      summary: Download the body of a message. The route, --part and JSON or YAML output do not decompress it.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BodyPart'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: subscription
        in: query
        required: false
        schema:
          description: The name of a durable subscription of the topic.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id of the subscription, if several have its name.
          type: string
          maxLength: 8192
      - name: retained
        in: query
        required: false
        schema:
          description: Use the retained messages, consumed or not, instead of the pending ones.
          type: boolean
      - name: place
        in: query
        required: true
        schema:
          description: One message, by the position that browse shows ('place' in JSON).
          type: string
          maxLength: 8192
      - name: id
        in: query
        required: false
        schema:
          description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter' takes
            it alone.
          type: string
          maxLength: 8192
      - name: part
        in: query
        required: false
        schema:
          description: Which part, from 0.
          type: integer
          minimum: 0
          maximum: 2147483647
          default: 0
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/send:
    post:
      operationId: message.send
      summary: Send a persistent text message.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or send on the destination.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              - text
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                text:
                  description: The body.
                  type: string
                  maxLength: 131072
                properties:
                  description: Properties of the message.
                  type: object
                  maxProperties: 250
                priority:
                  description: The JMS priority.
                  type: integer
                  minimum: 0
                  maximum: 9
                  default: 4
                correlationId:
                  description: The JMSCorrelationID.
                  type: string
                  maxLength: 8192
                replyTo:
                  description: 'The JMSReplyTo: the name of a queue, topic://NAME, or temp-queue://NAME.'
                  type: string
                  maxLength: 8192
                delay:
                  description: The delivery delay, such as 30s or 10min.
                  type: string
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/dead:
    get:
      operationId: message.dead
      summary: Count dead letters in the configured dead-letter and expiry queues by origin, reason and cause. Each shard groups at
        most 100,000 per queue, into at most 200 groups.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeadLetters'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: reveals
      parameters:
      - name: by
        in: query
        required: false
        schema:
          description: Group by the whole cause, or by the class of the root cause.
          type: string
          enum:
          - cause
          - exception
          default: cause
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/find:
    get:
      operationId: message.find
      summary: Find messages by id, key or correlation id in the destinations you may browse.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Found'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reveals
      parameters:
      - name: key
        in: query
        required: true
        schema:
          description: A JMSMessageID, a key in JMS_LARCH_KEYS, or a JMSCorrelationID.
          type: string
          maxLength: 8192
      - name: destination
        in: query
        required: false
        schema:
          description: Only in this queue or topic://NAME.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/trace:
    get:
      operationId: message.trace
      summary: Show the timeline of a message in the traced destinations you may browse.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Timeline'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reveals
      parameters:
      - name: id
        in: query
        required: true
        schema:
          description: A JMSMessageID; or a key or correlation id, for all messages that have it.
          type: string
          maxLength: 8192
      - name: destination
        in: query
        required: false
        schema:
          description: Only in this queue or topic://NAME.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/scan:
    get:
      operationId: message.scan
      summary: Search the keys, properties and bodies of the messages you may browse for a text. Temporary destinations and bodies over
        1 MiB are skipped.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ScanStep'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reveals
      parameters:
      - name: text
        in: query
        required: true
        schema:
          description: The text to look for. Case is ignored, and there are no wildcards.
          type: string
          maxLength: 256
      - name: destination
        in: query
        required: false
        schema:
          description: Only in this queue or topic://NAME.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/destination/purge:
    post:
      operationId: destination.purge
      summary: Delete all pending messages of a queue or durable subscription, except unacknowledged and delayed ones.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the queue.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              properties:
                queue:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                retained:
                  description: Use the retained messages, consumed or not, instead of the pending ones.
                  type: boolean
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 50000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/delete:
    post:
      operationId: message.delete
      summary: Delete the matching messages of a queue or durable subscription, except unacknowledged and delayed ones.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or consume on the queue.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              properties:
                queue:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                retained:
                  description: Use the retained messages, consumed or not, instead of the pending ones.
                  type: boolean
                selector:
                  description: Only messages that match this JMS selector.
                  type: string
                  maxLength: 8192
                origin:
                  description: Only messages with this original destination. For a subscription queue, that is its topic.
                  type: string
                  maxLength: 8192
                originSubscription:
                  description: Only dead letters of subscriptions with this name; empty for non-durable ones without a name.
                  type: string
                  maxLength: 8192
                originClient:
                  description: Only dead letters of existing durable subscriptions with this client id; empty for those without one.
                  type: string
                  maxLength: 8192
                orphaned:
                  description: Only dead letters of subscriptions that are deleted, not durable, or on another broker.
                  type: boolean
                about:
                  description: Only dead letters with this text in their reason or cause.
                  type: string
                  maxLength: 8192
                cause:
                  description: Only dead letters with exactly this cause, or with this reason and no cause.
                  type: string
                  maxLength: 8192
                reason:
                  description: Only dead letters with exactly this reason.
                  type: string
                  maxLength: 8192
                exception:
                  description: Only dead letters whose root cause has this fully qualified class, or 'none'.
                  type: string
                  maxLength: 8192
                from:
                  description: Only messages that the broker stored, or that became due, at this time or later.
                  type: string
                  format: date-time
                before:
                  description: Only messages that the broker stored, or that became due, before this time.
                  type: string
                  format: date-time
                place:
                  description: One message, by the position that browse shows ('place' in JSON).
                  type: string
                  maxLength: 8192
                id:
                  description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter'
                    takes it alone.
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 50000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/move:
    post:
      operationId: message.move
      summary: Move messages to another queue on the same shard, except unacknowledged and delayed ones.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or consume on the queue and send on the target.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              - target
              properties:
                queue:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                target:
                  description: The target queue; it must exist.
                  type: string
                  maxLength: 8192
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                selector:
                  description: Only messages that match this JMS selector.
                  type: string
                  maxLength: 8192
                origin:
                  description: Only messages with this original destination. For a subscription queue, that is its topic.
                  type: string
                  maxLength: 8192
                originSubscription:
                  description: Only dead letters of subscriptions with this name; empty for non-durable ones without a name.
                  type: string
                  maxLength: 8192
                originClient:
                  description: Only dead letters of existing durable subscriptions with this client id; empty for those without one.
                  type: string
                  maxLength: 8192
                orphaned:
                  description: Only dead letters of subscriptions that are deleted, not durable, or on another broker.
                  type: boolean
                about:
                  description: Only dead letters with this text in their reason or cause.
                  type: string
                  maxLength: 8192
                cause:
                  description: Only dead letters with exactly this cause, or with this reason and no cause.
                  type: string
                  maxLength: 8192
                reason:
                  description: Only dead letters with exactly this reason.
                  type: string
                  maxLength: 8192
                exception:
                  description: Only dead letters whose root cause has this fully qualified class, or 'none'.
                  type: string
                  maxLength: 8192
                from:
                  description: Only messages that the broker stored, or that became due, at this time or later.
                  type: string
                  format: date-time
                before:
                  description: Only messages that the broker stored, or that became due, before this time.
                  type: string
                  format: date-time
                place:
                  description: One message, by the position that browse shows ('place' in JSON).
                  type: string
                  maxLength: 8192
                id:
                  description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter'
                    takes it alone.
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 2000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/copy:
    post:
      operationId: message.copy
      summary: Copy messages, except delayed ones, to another queue on the same shard, with their JMSMessageID.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue and send on the target.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              - target
              properties:
                queue:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                target:
                  description: The target queue; it must exist.
                  type: string
                  maxLength: 8192
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                retained:
                  description: Use the retained messages, consumed or not, instead of the pending ones.
                  type: boolean
                selector:
                  description: Only messages that match this JMS selector.
                  type: string
                  maxLength: 8192
                origin:
                  description: Only messages with this original destination. For a subscription queue, that is its topic.
                  type: string
                  maxLength: 8192
                originSubscription:
                  description: Only dead letters of subscriptions with this name; empty for non-durable ones without a name.
                  type: string
                  maxLength: 8192
                originClient:
                  description: Only dead letters of existing durable subscriptions with this client id; empty for those without one.
                  type: string
                  maxLength: 8192
                orphaned:
                  description: Only dead letters of subscriptions that are deleted, not durable, or on another broker.
                  type: boolean
                about:
                  description: Only dead letters with this text in their reason or cause.
                  type: string
                  maxLength: 8192
                cause:
                  description: Only dead letters with exactly this cause, or with this reason and no cause.
                  type: string
                  maxLength: 8192
                reason:
                  description: Only dead letters with exactly this reason.
                  type: string
                  maxLength: 8192
                exception:
                  description: Only dead letters whose root cause has this fully qualified class, or 'none'.
                  type: string
                  maxLength: 8192
                from:
                  description: Only messages that the broker stored, or that became due, at this time or later.
                  type: string
                  format: date-time
                before:
                  description: Only messages that the broker stored, or that became due, before this time.
                  type: string
                  format: date-time
                place:
                  description: One message, by the position that browse shows ('place' in JSON).
                  type: string
                  maxLength: 8192
                id:
                  description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter'
                    takes it alone.
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 2000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/deadletter:
    post:
      operationId: message.deadletter
      summary: Dead-letter the matching messages now, except unacknowledged and delayed ones. By default, dead letters in a dead-letter
        queue are refused.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or consume on the queue.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              properties:
                queue:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                subscription:
                  description: The name of a durable subscription of the topic.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription, if several have its name.
                  type: string
                  maxLength: 8192
                selector:
                  description: Only messages that match this JMS selector.
                  type: string
                  maxLength: 8192
                place:
                  description: One message, by the position that browse shows ('place' in JSON).
                  type: string
                  maxLength: 8192
                id:
                  description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter'
                    takes it alone.
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 2000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/redrive:
    post:
      operationId: message.redrive
      summary: Redrive dead letters to their original queue or subscription.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              properties:
                queue:
                  description: The name of the queue.
                  type: string
                  maxLength: 8192
                selector:
                  description: Only messages that match this JMS selector.
                  type: string
                  maxLength: 8192
                origin:
                  description: Only messages with this original destination. For a subscription queue, that is its topic.
                  type: string
                  maxLength: 8192
                originSubscription:
                  description: Only dead letters of subscriptions with this name; empty for non-durable ones without a name.
                  type: string
                  maxLength: 8192
                originClient:
                  description: Only dead letters of existing durable subscriptions with this client id; empty for those without one.
                  type: string
                  maxLength: 8192
                orphaned:
                  description: Only dead letters of subscriptions that are deleted, not durable, or on another broker.
                  type: boolean
                about:
                  description: Only dead letters with this text in their reason or cause.
                  type: string
                  maxLength: 8192
                cause:
                  description: Only dead letters with exactly this cause, or with this reason and no cause.
                  type: string
                  maxLength: 8192
                reason:
                  description: Only dead letters with exactly this reason.
                  type: string
                  maxLength: 8192
                exception:
                  description: Only dead letters whose root cause has this fully qualified class, or 'none'.
                  type: string
                  maxLength: 8192
                from:
                  description: Only messages that the broker stored, or that became due, at this time or later.
                  type: string
                  format: date-time
                before:
                  description: Only messages that the broker stored, or that became due, before this time.
                  type: string
                  format: date-time
                place:
                  description: One message, by the position that browse shows ('place' in JSON).
                  type: string
                  maxLength: 8192
                id:
                  description: The message ID that browse shows. With a place, another message there is refused. Only 'message deadletter'
                    takes it alone.
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 2000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/job/list:
    get:
      operationId: job.list
      summary: List running and recent jobs, up to 100 per shard. A leader knows only its own.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Job'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/job/show:
    get:
      operationId: job.show
      summary: Show the progress of a job. Another user's job requires the role viewer.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Job'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reads
      parameters:
      - name: id
        in: query
        required: true
        schema:
          description: The job ID.
          type: integer
          minimum: 1
          maximum: 999999999999
      - name: wait
        in: query
        required: false
        schema:
          description: Seconds to wait for the job to finish.
          type: integer
          minimum: 0
          maximum: 10
          default: 0
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/job/cancel:
    post:
      operationId: job.cancel
      summary: Cancel a job. Another user's job requires the role operator.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              properties:
                id:
                  description: The job ID.
                  type: integer
                  minimum: 1
                  maximum: 999999999999
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/subscription/create:
    post:
      operationId: subscription.create
      summary: Create a durable subscription, unless it exists.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - name
              properties:
                topic:
                  description: The topic or wildcard pattern, with or without topic://.
                  type: string
                  maxLength: 8192
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
                kind:
                  description: 'How consumers attach; a group is for RocketMQ clients. Default: unshared with a client id, else shared.'
                  type: string
                  enum:
                  - shared
                  - unshared
                  - group
                selector:
                  description: The JMS selector, exactly as its consumers give it.
                  type: string
                  maxLength: 32768
                earlierSelectors:
                  description: Selectors with which consumers attach too, as after 'subscription set'.
                  type: array
                  maxItems: 250
                  items:
                    type: string
                noLocal:
                  description: Leave out what its own client publishes; only for an unshared one.
                  type: boolean
                literal:
                  description: 'Take *, > and # as part of the topic''s name, not as wildcards.'
                  type: boolean
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/subscription/set:
    post:
      operationId: subscription.set
      summary: Change a setting or the selector of a subscription. A selector that would drop waiting messages needs --drop.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - name
              properties:
                topic:
                  description: The topic or wildcard pattern, with or without topic://.
                  type: string
                  maxLength: 8192
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                setting:
                  description: Such as consumers.rate.
                  type: string
                  maxLength: 100
                value:
                  description: As in the configuration file.
                  type: string
                  maxLength: 1024
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
                selector:
                  description: The new JMS selector; empty for all messages.
                  type: string
                  maxLength: 32768
                drop:
                  description: Allow the new selector to drop messages that wait, or that a connected consumer asks for.
                  type: boolean
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/subscription/unset:
    post:
      operationId: subscription.unset
      summary: Remove a run-time setting of a subscription.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - name
              - setting
              properties:
                topic:
                  description: The topic or wildcard pattern, with or without topic://.
                  type: string
                  maxLength: 8192
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                setting:
                  description: Such as consumers.rate.
                  type: string
                  maxLength: 100
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/subscription/settings:
    get:
      operationId: subscription.settings
      summary: List the effective settings of a subscription.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Setting'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer, or manage on the topic.
      x-effect: reads
      parameters:
      - name: topic
        in: query
        required: true
        schema:
          description: The topic or wildcard pattern, with or without topic://.
          type: string
          maxLength: 8192
      - name: name
        in: query
        required: true
        schema:
          description: The name of the subscription.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id that it belongs to, if any.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/subscription/pause:
    post:
      operationId: subscription.pause
      summary: Pause delivery to the consumers of one named subscription; it still collects messages.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the topic.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - name
              properties:
                topic:
                  description: The topic or wildcard pattern, with or without topic://.
                  type: string
                  maxLength: 8192
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
  /api/v1/subscription/resume:
    post:
      operationId: subscription.resume
      summary: Resume delivery to the consumers of one subscription, and close its open circuit.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or manage on the topic.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - name
              properties:
                topic:
                  description: The topic or wildcard pattern, with or without topic://.
                  type: string
                  maxLength: 8192
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
  /api/v1/subscription/list:
    get:
      operationId: subscription.list
      summary: List topic subscriptions, highest lag first. With shards, the largest partition decides the page.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Subscription'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: Only those of this topic, written as topic://NAME.
          type: string
          maxLength: 8192
      - name: search
        in: query
        required: false
        schema:
          description: Only names or client ids that contain this text.
          type: string
          maxLength: 8192
      - name: sort
        in: query
        required: false
        schema:
          description: Sort order.
          type: string
          enum:
          - lag
          - topic
          default: lag
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/subscription/delete:
    post:
      operationId: subscription.delete
      summary: Delete a durable subscription without consumers, and its messages.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the subscription.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id that it belongs to, if any.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/consumer/list:
    get:
      operationId: consumer.list
      summary: List consumers with their unacknowledged message counts.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Consumer'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: Only those of this queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: connection
        in: query
        required: false
        schema:
          description: Only those of this connection.
          type: integer
          minimum: 1
          maximum: 999999999999
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/connection/list:
    get:
      operationId: connection.list
      summary: List the connections of messaging clients.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Connection'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: search
        in: query
        required: false
        schema:
          description: Only those with this text in user, application, client id or address.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/connection/show:
    get:
      operationId: connection.show
      summary: Show a connection and up to 100 of its consumers.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ConnectionDetails'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: id
        in: query
        required: true
        schema:
          description: The connection ID.
          type: integer
          minimum: 1
          maximum: 999999999999
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/connection/close:
    post:
      operationId: connection.close
      summary: Close a connection. Its unacknowledged messages are redelivered or dead-lettered, unless their subscription or temporary
        queue ends with it.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              properties:
                id:
                  description: The connection ID.
                  type: integer
                  minimum: 1
                  maximum: 999999999999
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/connection/admit:
    post:
      operationId: connection.admit
      summary: Give the owner of a data directory a messaging login on all leaders for an hour; used by send and receive.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Admission'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              - verifier
              properties:
                id:
                  description: A unique name for the login.
                  type: string
                  maxLength: 64
                verifier:
                  description: The SCRAM verifier of its password.
                  type: string
                  maxLength: 256
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/mqtt/session/list:
    get:
      operationId: mqtt.session.list
      summary: List MQTT sessions by client id.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/MqttSession'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: prefix
        in: query
        required: false
        schema:
          description: Only client ids that start with this text.
          type: string
          maxLength: 8192
      - name: owner
        in: query
        required: false
        schema:
          description: The user whose sessions are meant.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/mqtt/session/delete:
    post:
      operationId: mqtt.session.delete
      summary: Disconnect an MQTT client, and delete its session and queued messages. This publishes its will, if its user may still
        send it.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - client
              properties:
                client:
                  description: The MQTT client id.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/mqtt/session/purge:
    post:
      operationId: mqtt.session.purge
      summary: Delete the MQTT sessions of a user and their queued messages. This publishes their wills, if the user may still send
        them.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - owner
              properties:
                owner:
                  description: The user whose sessions are meant.
                  type: string
                  maxLength: 8192
                prefix:
                  description: Only client ids that start with this text.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/mqtt/retained/list:
    get:
      operationId: mqtt.retained.list
      summary: List the topics that have a retained MQTT message.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/MqttRetained'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: filter
        in: query
        required: false
        schema:
          description: An MQTT topic or topic filter, such as sensors/+/state.
          type: string
          maxLength: 8192
          default: '#'
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/mqtt/retained/delete:
    post:
      operationId: mqtt.retained.delete
      summary: Delete the retained MQTT messages that match a topic filter.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - filter
              properties:
                filter:
                  description: An MQTT topic or topic filter, such as sensors/+/state.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/schedule/list:
    get:
      operationId: schedule.list
      summary: List scheduled messages, earliest first.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Scheduled'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: Only messages to this queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: from
        in: query
        required: false
        schema:
          description: Only messages due at this time or later.
          type: string
          format: date-time
      - name: before
        in: query
        required: false
        schema:
          description: Only messages due before this time.
          type: string
          format: date-time
      - name: timer
        in: query
        required: false
        schema:
          description: Only the timer with this key (JMS_LARCH_TIMER).
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/schedule/cancel:
    post:
      operationId: schedule.cancel
      summary: Cancel one delayed message, or all that match.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                id:
                  description: The JMSMessageID.
                  type: string
                  maxLength: 8192
                destination:
                  description: Only messages to this queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                from:
                  description: Only messages due at this time or later.
                  type: string
                  format: date-time
                before:
                  description: Only messages due before this time.
                  type: string
                  format: date-time
                timer:
                  description: Only the timer with this key (JMS_LARCH_TIMER).
                  type: string
                  maxLength: 8192
                rate:
                  description: Rate limit, in messages per second.
                  type: integer
                  minimum: 1
                  maximum: 1000000
                  default: 50000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/schedule/move:
    post:
      operationId: schedule.move
      summary: Reschedule a delayed message, unless it is large (over about 192 KiB) or would expire first.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              - due
              properties:
                id:
                  description: The JMSMessageID.
                  type: string
                  maxLength: 8192
                due:
                  description: The new delivery time, such as 2030-01-31T08:00:00Z, or a delay such as 10min.
                  type: string
                  format: date-time
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/transactions/list:
    get:
      operationId: transactions.list
      summary: List prepared (in-doubt) and heuristically completed transaction branches, and transactional (half) messages.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Transaction'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/transactions/commit:
    post:
      operationId: transactions.commit
      summary: Commit manually (heuristically), when the transaction manager or producer will not return.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              properties:
                id:
                  description: The branch or transactional message, as list shows it.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/transactions/rollback:
    post:
      operationId: transactions.rollback
      summary: Roll back manually (heuristically), when the transaction manager or producer will not return.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              properties:
                id:
                  description: The branch or transactional message, as list shows it.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/transactions/forget:
    post:
      operationId: transactions.forget
      summary: Forget a heuristically completed XA branch.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - id
              properties:
                id:
                  description: The branch or transactional message, as list shows it.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/keys/list:
    get:
      operationId: keys.list
      summary: List the message groups (JMSXGroupID) that are assigned, awaiting reassignment, blocked after a failure, or waiting for
        a transactional message.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Key'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of the queue; with a client id, of a subscription; topic://NAME for unnamed subscribers.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id of the subscription; empty for none.
          type: string
          maxLength: 8192
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/keys/retry:
    post:
      operationId: keys.retry
      summary: Redeliver the first message of a blocked message group now.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              - key
              properties:
                queue:
                  description: The name of the queue; with a client id, of a subscription; topic://NAME for unnamed subscribers.
                  type: string
                  maxLength: 8192
                key:
                  description: The JMSXGroupID.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription; empty for none.
                  type: string
                  maxLength: 8192
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/keys/deadletter:
    post:
      operationId: keys.deadletter
      summary: Dead-letter the message that blocks a message group, so that the group continues. By default, dead letters in a dead-letter
        queue are refused.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - queue
              - key
              properties:
                queue:
                  description: The name of the queue; with a client id, of a subscription; topic://NAME for unnamed subscribers.
                  type: string
                  maxLength: 8192
                key:
                  description: The JMSXGroupID.
                  type: string
                  maxLength: 8192
                client:
                  description: The client id of the subscription; empty for none.
                  type: string
                  maxLength: 8192
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/message/read:
    get:
      operationId: message.read
      summary: Like browse, with whole messages in their stored encoding; used by export and sql.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/EncodedMessage'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: subscription
        in: query
        required: false
        schema:
          description: The name of a durable subscription of the topic.
          type: string
          maxLength: 8192
      - name: client
        in: query
        required: false
        schema:
          description: The client id of the subscription, if several have its name.
          type: string
          maxLength: 8192
      - name: retained
        in: query
        required: false
        schema:
          description: Use the retained messages, consumed or not, instead of the pending ones.
          type: boolean
      - name: delayed
        in: query
        required: false
        schema:
          description: Read the messages whose delivery time has not come.
          type: boolean
      - name: expired
        in: query
        required: false
        schema:
          description: Include expired messages that have not yet moved to their expiry queue.
          type: boolean
      - name: selector
        in: query
        required: false
        schema:
          description: Only messages that match this JMS selector.
          type: string
          maxLength: 8192
      - name: from
        in: query
        required: false
        schema:
          description: Only messages that the broker stored, or that became due, at this time or later.
          type: string
          format: date-time
      - name: before
        in: query
        required: false
        schema:
          description: Only messages that the broker stored, or that became due, before this time.
          type: string
          format: date-time
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/schedule/show:
    get:
      operationId: schedule.show
      summary: Show a delayed message with the first 64 KiB of its stored body.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/MessageDetails'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: id
        in: query
        required: true
        schema:
          description: The JMSMessageID.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/schedule/part:
    get:
      operationId: schedule.part
      summary: Read a part of the body of a delayed message.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DelayedPart'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the queue.
      x-effect: reveals
      parameters:
      - name: queue
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: id
        in: query
        required: true
        schema:
          description: The JMSMessageID.
          type: string
          maxLength: 8192
      - name: part
        in: query
        required: false
        schema:
          description: Which part, from 0.
          type: integer
          minimum: 0
          maximum: 2147483647
          default: 0
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/message/import:
    post:
      operationId: message.import
      summary: Store a batch of messages in order; it can stop early, so check the count in the result. For a file, use 'larchmq import'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Result'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                lines:
                  description: Up to 500 messages as JSON Lines.
                  type: string
                  maxLength: 1048576
                upload:
                  description: A unique name for a large body, which is sent in parts before its line.
                  type: string
                  maxLength: 100
                offset:
                  description: The position of this part in the body.
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  default: 0
                base64:
                  description: 'A part of the body: up to 192 KiB, and at least 16 KiB unless it is the last.'
                  type: string
                  maxLength: 262144
                trustClientIds:
                  description: Accept messages for the subscriptions of MQTT sessions, whose client ids must still belong to the same
                    users.
                  type: boolean
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/migration/show:
    get:
      operationId: migration.show
      summary: Show how far a topic has been copied from RocketMQ.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Migration'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer, or browse on the topic.
      x-effect: reads
      parameters:
      - name: topic
        in: query
        required: true
        schema:
          description: The topic's name in RocketMQ.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/migration/store:
    post:
      operationId: migration.store
      summary: Store messages at their RocketMQ offsets; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              properties:
                topic:
                  description: The topic's name in RocketMQ.
                  type: string
                  maxLength: 8192
                steps:
                  description: Up to 500 JSON Lines with 'source', 'queue', the offsets 'from' and 'next', and the 'message' before
                    'next'.
                  type: string
                  maxLength: 1048576
                upload:
                  description: A unique name for a large body, which is sent in parts before its line.
                  type: string
                  maxLength: 100
  /api/v1/migration/commit:
    post:
      operationId: migration.commit
      summary: Give a group its RocketMQ offsets; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              - group
              properties:
                topic:
                  description: The topic's name in RocketMQ.
                  type: string
                  maxLength: 8192
                group:
                  description: The consumer group.
                  type: string
                  maxLength: 8192
                offsets:
                  description: Its offset in each queue; -1 for none.
                  type: array
                  maxItems: 250
                  items:
                    type: string
  /api/v1/migration/renumber:
    post:
      operationId: migration.renumber
      summary: Start an unused topic at RocketMQ offsets that no other broker has used; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - topic
              properties:
                topic:
                  description: The topic's name in RocketMQ.
                  type: string
                  maxLength: 8192
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/destination/ids:
    get:
      operationId: destination.ids
      summary: Read the hashes in a deduplication window; used by export.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeduplicationIds'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator, or browse on the destination.
      x-effect: reveals
      parameters:
      - name: destination
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: from
        in: query
        required: false
        schema:
          description: The number of the first ID.
          type: integer
          minimum: 0
          maximum: 9223372036854775807
          default: 0
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/destination/remember:
    post:
      operationId: destination.remember
      summary: Fill an empty deduplication window, newest part first; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - destination
              - total
              - base64
              properties:
                destination:
                  description: The name of a queue, or topic://NAME.
                  type: string
                  maxLength: 8192
                total:
                  description: The number of IDs in all parts.
                  type: integer
                  minimum: 1
                  maximum: 2147483647
                base64:
                  description: The hashes of the IDs, 16 bytes each.
                  type: string
                  maxLength: 262144
                from:
                  description: The number of the first ID.
                  type: integer
                  minimum: 0
                  maximum: 9223372036854775807
                  default: 0
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/mqtt/state/ids:
    get:
      operationId: mqtt.state.ids
      summary: Read a shard's deduplication IDs of deleted MQTT topics; used by export.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/DeduplicationIds'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: reveals
      parameters:
      - name: from
        in: query
        required: false
        schema:
          description: The number of the first ID.
          type: integer
          minimum: 0
          maximum: 9223372036854775807
          default: 0
      - name: names
        in: query
        required: false
        schema:
          description: The hashes are the names of dormant topics, instead of their IDs.
          type: boolean
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/mqtt/state/remember:
    post:
      operationId: mqtt.state.remember
      summary: Add deduplication IDs of deleted MQTT topics to a shard; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RememberedIds'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - base64
              properties:
                base64:
                  description: The hashes of the IDs, 16 bytes each.
                  type: string
                  maxLength: 262144
                names:
                  description: The hashes are the names of dormant topics, instead of their IDs.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/mqtt/state/show:
    get:
      operationId: mqtt.state.show
      summary: Tell what MQTT state a shard stores; used by export and import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RecordPresence'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/mqtt/state/read:
    get:
      operationId: mqtt.state.read
      summary: Read a batch of MQTT sessions and retained messages; used by export.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BatchPart'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: reveals
      parameters:
      - name: transfer
        in: query
        required: false
        schema:
          description: An id that the parts of one batch share.
          type: string
          maxLength: 64
      - name: after
        in: query
        required: false
        schema:
          description: The 'next' of the previous batch.
          type: string
          maxLength: 4096
      - name: offset
        in: query
        required: false
        schema:
          description: Where the part starts in its batch.
          type: integer
          minimum: 0
          maximum: 2147483647
          default: 0
  /api/v1/mqtt/state/store:
    post:
      operationId: mqtt.state.store
      summary: Add a batch of MQTT sessions and retained messages; used by import.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ImportedRecords'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role operator.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - total
              - base64
              properties:
                total:
                  description: The bytes in all parts.
                  type: integer
                  minimum: 1
                  maximum: 1073741824
                base64:
                  description: A part of an exported batch.
                  type: string
                  maxLength: 786432
                transfer:
                  description: An id that the parts of one batch share.
                  type: string
                  maxLength: 64
                offset:
                  description: Where the part starts in its batch.
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  default: 0
  /api/v1/cluster/status:
    get:
      operationId: cluster.status
      summary: Show the replicas of this broker's shard, as the broker or its leader sees them.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterStatus'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: leader
        in: query
        required: false
        schema:
          description: In a cluster, ask the leader instead of this broker.
          type: boolean
  /api/v1/cluster/move:
    post:
      operationId: cluster.move
      summary: Begin a leadership transfer.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                to:
                  description: Replica id of the new leader; any in-sync voter if not given.
                  type: string
                  maxLength: 16
  /api/v1/cluster/drain:
    post:
      operationId: cluster.drain
      summary: Keep this broker from leading while another one can. A restart or --end cancels the drain.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                end:
                  description: Make the broker eligible for leadership again.
                  type: boolean
  /api/v1/cluster/remove:
    post:
      operationId: cluster.remove
      summary: Permanently remove or replace a replica. Repeat until done. To replace one on the command line, use 'cluster replace'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - replica
              properties:
                replica:
                  description: Id of the replica to remove.
                  type: string
                  maxLength: 16
                replacement:
                  description: Id of an in-sync learner that takes over the vote.
                  type: string
                  maxLength: 16
  /api/v1/cluster/upgrade:
    post:
      operationId: cluster.upgrade
      summary: Raise the feature level of this broker's shard. Repeat until done.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties: {}
  /api/v1/site/status:
    get:
      operationId: site.status
      summary: Show one shard's replicas with their sites and recovery points, as its leader sees them.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterStatus'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/site/name:
    post:
      operationId: site.name
      summary: Name the existing site of one shard. Repeat until done.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the site.
                  type: string
                  maxLength: 63
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/site/switch:
    post:
      operationId: site.switch
      summary: Make a site the active one of one shard. Repeat until done.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the site.
                  type: string
                  maxLength: 63
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/site/remove:
    post:
      operationId: site.remove
      summary: Permanently remove the standby replicas of one shard. Repeat until done.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the site.
                  type: string
                  maxLength: 63
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/site/resync:
    post:
      operationId: site.resync
      summary: Let this standby broker discard its log, although it is its site's best copy, and follow the leader again.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ClusterChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties: {}
  /api/v1/shard/list:
    get:
      operationId: shard.list
      summary: List the shards with their leaders, replicas and backlogs.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Shard'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters: []
  /api/v1/shard/drain:
    post:
      operationId: shard.drain
      summary: Reassign a shard's slots to other shards; with --move, its stored messages too.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the shard.
                  type: string
                  maxLength: 32
                force:
                  description: Proceed although clients of an earlier release would be cut off, a move would drop messages over a limit
                    or reorder retained ones, an exclusive or last-value queue would be split, or timers would miss their cancels. A
                    forced move does not wait for a standby site.
                  type: boolean
                move:
                  description: Also move the stored messages to their new shards.
                  type: boolean
                rate:
                  description: 'With --move: at most so many messages per second from each shard.'
                  type: integer
                  minimum: 1
                  maximum: 100000000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/shard/remove:
    post:
      operationId: shard.remove
      summary: Remove a drained, empty shard from the cluster; its brokers stop.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the shard.
                  type: string
                  maxLength: 32
                force:
                  description: Abandon the data of an unreachable shard whose drain has been started.
                  type: boolean
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/shard/replace:
    post:
      operationId: shard.replace
      summary: Accept a restored or recovered shard in place of the lost one.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - name
              properties:
                name:
                  description: The name of the shard.
                  type: string
                  maxLength: 32
                force:
                  description: Replace the shard even if its cluster-wide settings differ. For main, also go on if some shards are unreachable,
                    or if its durable subscriptions cannot be brought up to date.
                  type: boolean
  /api/v1/placement/list:
    get:
      operationId: placement.list
      summary: List the placement rules. Sends to a permanent destination without one go to main.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Rule'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters: []
  /api/v1/placement/show:
    get:
      operationId: placement.show
      summary: Show the rule that applies, and what its change is waiting for.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/RuleDetails'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters:
      - name: pattern
        in: query
        required: true
        schema:
          description: The pattern of a rule, or the name of a destination.
          type: string
          maxLength: 8192
  /api/v1/placement/set:
    post:
      operationId: placement.set
      summary: Place destinations on shards, online.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - pattern
              - shards
              properties:
                pattern:
                  description: A name, or a prefix such as orders.>; it covers queues and topics.
                  type: string
                  maxLength: 1024
                shards:
                  description: The shards, separated by commas.
                  type: string
                  maxLength: 8192
                by:
                  description: 'With several shards: spread whole destinations by name, or partition each by JMSXGroupID.'
                  type: string
                  enum:
                  - name
                  - key
                force:
                  description: Proceed although clients of an earlier release would be cut off, a move would drop messages over a limit
                    or reorder retained ones, an exclusive or last-value queue would be split, or timers would miss their cancels. A
                    forced move does not wait for a standby site.
                  type: boolean
                move:
                  description: Also move the stored messages to their new shards.
                  type: boolean
                rate:
                  description: 'With --move: at most so many messages per second from each shard.'
                  type: integer
                  minimum: 1
                  maximum: 100000000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/placement/unset:
    post:
      operationId: placement.unset
      summary: Remove a rule, so that the enclosing one applies.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - pattern
              properties:
                pattern:
                  description: A name, or a prefix such as orders.>; it covers queues and topics.
                  type: string
                  maxLength: 1024
                force:
                  description: Proceed although clients of an earlier release would be cut off, a move would drop messages over a limit
                    or reorder retained ones, an exclusive or last-value queue would be split, or timers would miss their cancels. A
                    forced move does not wait for a standby site.
                  type: boolean
                move:
                  description: Also move the stored messages to their new shards.
                  type: boolean
                rate:
                  description: 'With --move: at most so many messages per second from each shard.'
                  type: integer
                  minimum: 1
                  maximum: 100000000
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/placement/cancel:
    post:
      operationId: placement.cancel
      summary: Cancel a change whose new owners take no messages yet.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - pattern
              properties:
                pattern:
                  description: A name, or a prefix such as orders.>; it covers queues and topics.
                  type: string
                  maxLength: 1024
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/placement/release:
    post:
      operationId: placement.release
      summary: Deliver from held partitions now, giving up the order of moved message groups.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - pattern
              properties:
                pattern:
                  description: A name, or a prefix such as orders.>; it covers queues and topics.
                  type: string
                  maxLength: 1024
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/placement/prune:
    post:
      operationId: placement.prune
      summary: Stop reading a rule's former owners, if they hold nothing of it.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - pattern
              properties:
                pattern:
                  description: A name, or a prefix such as orders.>; it covers queues and topics.
                  type: string
                  maxLength: 1024
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/move/show:
    get:
      operationId: move.show
      summary: Show how far the move of messages between shards is, and what it is waiting for.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Move'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: reads
      parameters: []
  /api/v1/move/sources:
    get:
      operationId: move.sources
      summary: Show for each shard whether messages are leaving it; used by export and sql.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/MoveSource'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reads
      parameters:
      - name: destination
        in: query
        required: false
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/move/stop:
    post:
      operationId: move.stop
      summary: Stop moving messages between shards, and leave the slots where they are.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/ShardChange'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/shard/snapshot:
    post:
      operationId: shard.snapshot
      summary: Run a step of 'backup --all-shards'; only for the owner of a data directory.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/SnapshotStep'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                step:
                  description: Postpone or allow the deletion of log segments, or pause or resume the shard.
                  type: string
                  enum:
                  - lease
                  - pause
                  - resume
                  - release
                  default: lease
                id:
                  description: The lease to replace or release, or a number that identifies the pause.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740992
                  default: 0
                from:
                  description: 'The log offset from which a lease holds segments. Default: all of them.'
                  type: integer
                  minimum: 0
                  maximum: 9007199254740992
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/shard/read:
    get:
      operationId: shard.read
      summary: Read a part of the log for 'backup --all-shards'; only for the owner of a data directory.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LogFilePart'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: file
        in: query
        required: false
        schema:
          description: '''format'' or ''commitlog/NAME''. Default: list the commit log.'
          type: string
          maxLength: 100
      - name: offset
        in: query
        required: false
        schema:
          description: The position in the file.
          type: integer
          minimum: 0
          maximum: 1099511627776
          default: 0
      - name: length
        in: query
        required: false
        schema:
          description: How many bytes to read.
          type: integer
          minimum: 0
          maximum: 524288
          default: 0
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/shard/extent:
    get:
      operationId: shard.extent
      summary: Show where the committed log begins and ends, for 'backup --follow'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LogExtent'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/shard/archived:
    get:
      operationId: shard.archived
      summary: Tell the leader that a point was archived, for 'backup --follow'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BackupExpectation'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/shard/unfollow:
    post:
      operationId: shard.unfollow
      summary: Stop expecting a continuous backup of a shard, until one runs again.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/BackupExpectation'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties:
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/shard/undo:
    post:
      operationId: shard.undo
      summary: Run a step of 'larchmq undo'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/UndoStep'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - removal
              properties:
                removal:
                  description: The log offset of the removal.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740992
                run:
                  description: A random number that identifies the run.
                  type: integer
                  minimum: 0
                  maximum: 9007199254740992
                  default: 0
                base64:
                  description: 'A part of the next batch of messages. Default: begin a run.'
                  type: string
                  maxLength: 1048576
                offset:
                  description: The position of the part in its batch.
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  default: 0
                size:
                  description: The bytes of the whole batch.
                  type: integer
                  minimum: 0
                  maximum: 2147483647
                  default: 0
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
                shard:
                  description: Only on this shard.
                  type: string
                  maxLength: 32
  /api/v1/whoami:
    get:
      operationId: whoami
      summary: Show the current user and the operations that the user's role allows.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Identity'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs a login.
      x-effect: reads
      parameters: []
  /api/v1/console:
    post:
      operationId: console
      summary: Create a one-time console login ticket, valid for 60 seconds.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Token'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role viewer.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: []
              properties: {}
  /api/v1/user/list:
    get:
      operationId: user.list
      summary: List the local users.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/User'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/user/set:
    post:
      operationId: user.set
      summary: Add or update a user. On the command line, adding one or setting a password takes 'user add'.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The name of the user.
                  type: string
                  maxLength: 8192
                password:
                  description: The new password.
                  type: string
                  maxLength: 1024
                roles:
                  description: Replaces the user's roles.
                  type: array
                  maxItems: 250
                  items:
                    type: string
                limits:
                  description: Quotas to change, such as connections; 0 removes one.
                  type: object
                  maxProperties: 250
                onlyNew:
                  description: Fail if the user already exists.
                  type: boolean
  /api/v1/user/remove:
    post:
      operationId: user.remove
      summary: Remove a user.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The name of the user.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/user/block:
    post:
      operationId: user.block
      summary: Refuse a device or other external user, and close its connections.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The name of the user.
                  type: string
                  maxLength: 8192
  /api/v1/user/unblock:
    post:
      operationId: user.unblock
      summary: Admit a blocked user again.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The name of the user.
                  type: string
                  maxLength: 8192
  /api/v1/user/blocked:
    get:
      operationId: user.blocked
      summary: List the blocked users.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/BlockedUser'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/role/list:
    get:
      operationId: role.list
      summary: List roles.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Role'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/role/add:
    post:
      operationId: role.add
      summary: Add a role without permissions.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
  /api/v1/role/remove:
    post:
      operationId: role.remove
      summary: Remove an added role without users or bindings.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
  /api/v1/permission/list:
    get:
      operationId: permission.list
      summary: List the permissions of all roles.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Grant'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/permission/grant:
    post:
      operationId: permission.grant
      summary: Grant a role permissions on destinations.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              - permissions
              - pattern
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
                permissions:
                  description: Such as send,consume; or all.
                  type: string
                  maxLength: 8192
                pattern:
                  description: Such as orders.#
                  type: string
                  maxLength: 8192
  /api/v1/permission/revoke:
    post:
      operationId: permission.revoke
      summary: Revoke permissions from a role.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              - permissions
              - pattern
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
                permissions:
                  description: Such as send,consume; or all.
                  type: string
                  maxLength: 8192
                pattern:
                  description: Such as orders.#
                  type: string
                  maxLength: 8192
  /api/v1/permission/test:
    get:
      operationId: permission.test
      summary: Check whether a user has a permission, and show the matching rule.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Verdict'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: user
        in: query
        required: true
        schema:
          description: The name of the user.
          type: string
          maxLength: 8192
      - name: permission
        in: query
        required: true
        schema:
          description: The permission to test.
          type: string
          enum:
          - send
          - consume
          - browse
          - create
          - delete
          - manage
      - name: destination
        in: query
        required: true
        schema:
          description: The name of a queue, or topic://NAME.
          type: string
          maxLength: 8192
      - name: loopback
        in: query
        required: false
        schema:
          description: The client runs on the broker's machine.
          type: boolean
      - name: group
        in: query
        required: false
        schema:
          description: 'Test an external user in this group: ldap:DN, oidc:GROUP or ca:SUBJECT.'
          type: string
          maxLength: 8192
      - name: clientId
        in: query
        required: false
        schema:
          description: The client's ID; by default the user's name.
          type: string
          maxLength: 8192
  /api/v1/audit:
    get:
      operationId: audit
      summary: List this broker's audit log, newest first.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/Audit'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
                  missingShards:
                    type: array
                    items:
                      type: string
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: search
        in: query
        required: false
        schema:
          description: Only events that contain this text.
          type: string
          maxLength: 8192
      - name: leader
        in: query
        required: false
        schema:
          description: In a cluster, ask the leader instead of this broker.
          type: boolean
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
      - name: shard
        in: query
        required: false
        schema:
          description: Only on this shard.
          type: string
          maxLength: 32
  /api/v1/role/bind:
    post:
      operationId: role.bind
      summary: Give a role to the members of an LDAP or OIDC group, or to the certificates of a CA.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              - group
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
                group:
                  description: The group, as ldap:DN, oidc:GROUP or ca:SUBJECT.
                  type: string
                  maxLength: 8192
  /api/v1/role/unbind:
    post:
      operationId: role.unbind
      summary: Take a role away from a group or CA.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - role
              - group
              properties:
                role:
                  description: The name of the role.
                  type: string
                  maxLength: 8192
                group:
                  description: The group, as ldap:DN, oidc:GROUP or ca:SUBJECT.
                  type: string
                  maxLength: 8192
  /api/v1/login/test:
    post:
      operationId: login.test
      summary: Try a password or access token, and show the groups and roles, or the step that fails.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/LoginReport'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The login name, or $token for an access token.
                  type: string
                  maxLength: 1024
                password:
                  description: The password or access token.
                  type: string
                  maxLength: 16384
  /api/v1/accesskey/list:
    get:
      operationId: accesskey.list
      summary: List access keys, without their secrets.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required:
                - items
                - next
                properties:
                  items:
                    type: array
                    items:
                      $ref: '#/components/schemas/AccessKey'
                  next:
                    type: string
                  total:
                    type: integer
                    format: int64
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: reads
      parameters:
      - name: after
        in: query
        required: false
        schema:
          description: 'Page cursor: the ''next'' value of the previous page.'
          type: string
          maxLength: 8192
      - name: limit
        in: query
        required: false
        schema:
          description: Maximum items per page.
          type: integer
          minimum: 1
          maximum: 500
          default: 100
  /api/v1/accesskey/create:
    post:
      operationId: accesskey.create
      summary: Create an access key for RocketMQ clients. Its secret is shown only once.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/NewAccessKey'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: changes
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - user
              properties:
                user:
                  description: The user whose permissions and quotas the key has.
                  type: string
                  maxLength: 8192
  /api/v1/accesskey/delete:
    post:
      operationId: accesskey.delete
      summary: Delete an access key. Its clients are refused from their next request, except by a shard that is cut off.
      responses:
        '200':
          description: Done.
          content:
            application/json:
              schema:
                $ref: '#/components/schemas/Outcome'
        default:
          $ref: '#/components/responses/Problem'
      description: Needs the role admin.
      x-effect: destroys
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required:
              - accessKey
              properties:
                accessKey:
                  description: The access key, without its secret.
                  type: string
                  maxLength: 8192
                dryRun:
                  description: Show what would happen without changing anything.
                  type: boolean
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
    password:
      type: http
      scheme: basic
  responses:
    Problem:
      description: The error and its remedy.
      content:
        application/json:
          schema:
            $ref: '#/components/schemas/Problem'
  schemas:
    AccessKey:
      type: object
      additionalProperties: false
      required:
      - accessKey
      - user
      properties:
        accessKey:
          type: string
        user:
          type: string
    Admission:
      type: object
      additionalProperties: false
      required:
      - tlsAddress
      - leaders
      properties:
        tlsAddress:
          type: string
        leaders:
          type: array
          items:
            $ref: '#/components/schemas/LeaderAddress'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Audit:
      type: object
      additionalProperties: false
      required:
      - time
      - user
      - address
      - via
      - action
      - target
      - count
      - result
      - detail
      properties:
        time:
          type: string
        user:
          type: string
        source:
          type: string
        address:
          type: string
        via:
          type: string
        action:
          type: string
        target:
          type: string
        count:
          type: integer
          format: int64
        result:
          type: string
        detail:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Backlog:
      type: object
      additionalProperties: false
      required:
      - queues
      - topics
      - consumers
      - unsettled
      - deadLetters
      - lag
      - oldestSeconds
      - heldOrBlockedKeys
      - keyWarning
      - staleGroup
      - mqttDrop
      - hungConsumer
      - failures
      - unconsumed
      properties:
        queues:
          type: integer
        topics:
          type: integer
        consumers:
          type: integer
          format: int64
        unsettled:
          type: integer
          format: int64
        deadLetters:
          type: integer
          format: int64
        lag:
          $ref: '#/components/schemas/Peak'
        oldestSeconds:
          $ref: '#/components/schemas/Peak'
        heldOrBlockedKeys:
          type: integer
          format: int64
        keyWarning:
          type: string
        staleGroup:
          type: string
        mqttDrop:
          type: string
        hungConsumer:
          type: string
        failures:
          $ref: '#/components/schemas/Failures'
        unconsumed:
          $ref: '#/components/schemas/Unconsumed'
    BackupExpectation:
      type: object
      additionalProperties: false
      required:
      - changed
      properties:
        changed:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    BatchPart:
      type: object
      additionalProperties: false
      required:
      - base64
      - total
      - next
      - hasUnreadable
      properties:
        base64:
          type: string
          contentEncoding: base64
        total:
          type: integer
        next:
          type: string
        hasUnreadable:
          type: boolean
    BlockedUser:
      type: object
      additionalProperties: false
      required:
      - user
      properties:
        user:
          type: string
    BodyPart:
      type: object
      additionalProperties: false
      required:
      - id
      - bodyBytes
      - base64
      properties:
        id:
          type: string
        bodyBytes:
          type: integer
        base64:
          type: string
          contentEncoding: base64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Budget:
      type: object
      additionalProperties: false
      required:
      - name
      - used
      - limit
      - unit
      - from
      properties:
        name:
          type: string
        used:
          type: integer
          format: int64
        limit:
          type: integer
          format: int64
        unit:
          type: string
        from:
          type: string
    Check:
      type: object
      additionalProperties: false
      required:
      - name
      - status
      - detail
      - remedy
      properties:
        name:
          type: string
          enum:
          - ready
          - leader
          - replicas
          - zones
          - sites
          - disk
          - memory
          - certificate
          - dead-letters
          - lag
          - oldest
          - connections
          - shards
          - placement
          - transactions
          - prepare-order
          - configuration
          - groups
          - ldap
          - ldap-servers
          - oidc
          - bindings
          - mqtt-drops
          - mqtt-limits
          - mqtt-orphans
          - hung-consumers
          - circuits
          - postponed
          - parked
          - refused-sends
          - unselected
          - discarded
          - selector-scans
          - archive
        status:
          type: string
          enum:
          - ok
          - warning
          - critical
        detail:
          type: string
        remedy:
          type: string
    Cluster:
      type: object
      additionalProperties: false
      required:
      - name
      - leader
      - problem
      - wantedReplicas
      - brokers
      - zones
      - sites
      properties:
        name:
          type: string
        leader:
          type: string
        problem:
          type: string
        wantedReplicas:
          type: integer
        brokers:
          type: array
          items:
            $ref: '#/components/schemas/Member'
        zones:
          type: array
          items:
            $ref: '#/components/schemas/ZoneStatus'
        sites:
          type: array
          items:
            $ref: '#/components/schemas/Site'
    ClusterChange:
      type: object
      additionalProperties: false
      required:
      - done
      - summary
      properties:
        done:
          type: boolean
        summary:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    ClusterStatus:
      type: object
      additionalProperties: false
      required:
      - cluster
      - brokers
      properties:
        cluster:
          type: object
          additionalProperties: {}
        brokers:
          type: array
          items:
            type: object
            additionalProperties: {}
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Connection:
      type: object
      additionalProperties: false
      required:
      - id
      - user
      - client
      - address
      - version
      - sent
      - consumers
      - browsers
      - transactions
      - staged
      - temporaries
      - protocol
      - application
      - producerGroups
      properties:
        id:
          type: integer
          format: int64
        user:
          type: string
        client:
          type: string
        address:
          type: string
        version:
          type: string
        sent:
          type: integer
          format: int64
        consumers:
          type: integer
        browsers:
          type: integer
        transactions:
          type: integer
        staged:
          type: integer
          format: int64
        temporaries:
          type: integer
        protocol:
          type: string
        source:
          type: string
        application:
          type: string
        producerGroups:
          type: integer
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    ConnectionDetails:
      type: object
      additionalProperties: false
      required:
      - connection
      - consumers
      properties:
        connection:
          $ref: '#/components/schemas/Connection'
        consumers:
          type: array
          items:
            $ref: '#/components/schemas/Consumer'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Consumer:
      type: object
      additionalProperties: false
      required:
      - destination
      - connection
      - user
      - client
      - held
      - prefetched
      - selector
      - standby
      - heldSeconds
      - application
      properties:
        destination:
          type: string
        connection:
          type: integer
          format: int64
        user:
          type: string
        client:
          type: string
        held:
          type: integer
        prefetched:
          type: integer
        selector:
          type: string
        standby:
          type: boolean
        heldSeconds:
          type: integer
          format: int64
        application:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    CopiedGroup:
      type: object
      additionalProperties: false
      required:
      - name
      - imported
      - offsets
      - backlog
      properties:
        name:
          type: string
        imported:
          type: array
          items:
            type: integer
            format: int64
        offsets:
          type: array
          items:
            type: integer
            format: int64
        backlog:
          type: integer
          format: int64
    CopyCursor:
      type: object
      additionalProperties: false
      required:
      - source
      - queue
      - next
      - appendedFrom
      - copied
      - lastMillis
      properties:
        source:
          type: string
        queue:
          type: integer
        next:
          type: integer
          format: int64
        appendedFrom:
          type: integer
          format: int64
        copied:
          type: integer
          format: int64
        lastMillis:
          type: integer
          format: int64
    Counts:
      type: object
      additionalProperties: false
      required:
      - in
      - out
      - acknowledged
      - redelivered
      - deadLettered
      - expired
      - dropped
      - duplicates
      - superseded
      - consumerTimeouts
      - refusedRollbacks
      properties:
        in:
          type: integer
          format: int64
        out:
          type: integer
          format: int64
        acknowledged:
          type: integer
          format: int64
        redelivered:
          type: integer
          format: int64
        deadLettered:
          type: integer
          format: int64
        expired:
          type: integer
          format: int64
        dropped:
          type: integer
          format: int64
        duplicates:
          type: integer
          format: int64
        superseded:
          type: integer
          format: int64
        consumerTimeouts:
          type: integer
          format: int64
        refusedRollbacks:
          type: integer
          format: int64
    DeadGroup:
      type: object
      additionalProperties: false
      required:
      - queue
      - origin
      - subscription
      - client
      - orphaned
      - messages
      - reason
      - cause
      - exception
      - rootCause
      properties:
        queue:
          type: string
        origin:
          type: string
        subscription:
          type: string
        client:
          type: string
        orphaned:
          type: boolean
        messages:
          type: integer
          format: int64
        reason:
          type: string
        cause:
          type: string
        exception:
          type: string
        rootCause:
          type: string
    DeadLetters:
      type: object
      additionalProperties: false
      required:
      - messages
      - grouped
      - groups
      properties:
        messages:
          type: integer
          format: int64
        grouped:
          type: integer
          format: int64
        groups:
          type: array
          items:
            $ref: '#/components/schemas/DeadGroup'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
    DeduplicationIds:
      type: object
      additionalProperties: false
      required:
      - base64
      - next
      properties:
        base64:
          type: string
          contentEncoding: base64
        next:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    DelayedPart:
      type: object
      additionalProperties: false
      required:
      - base64
      properties:
        base64:
          type: string
          contentEncoding: base64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    DeliveryStatus:
      type: object
      additionalProperties: false
      required:
      - name
      - client
      - state
      - attempts
      - holder
      properties:
        name:
          type: string
        client:
          type: string
        state:
          type: string
          enum:
          - ready
          - unacknowledged
          - retrying
          - parked
          - settled
        attempts:
          type: integer
        holder:
          type: string
    Destination:
      type: object
      additionalProperties: false
      required:
      - destination
      - unsettled
      - delayed
      - consumers
      - subscriptions
      - oldestSeconds
      - paused
      - temporary
      - forDeadLetters
      - counts
      - ready
      - unacknowledged
      - inPerSecond
      - outPerSecond
      - disposable
      - createdByMqtt
      - postponed
      - acknowledgedPerSecond
      properties:
        destination:
          type: string
        unsettled:
          type: integer
          format: int64
        delayed:
          type: integer
          format: int64
        consumers:
          type: integer
        subscriptions:
          type: integer
        oldestSeconds:
          type: integer
          format: int64
        paused:
          type: boolean
        temporary:
          type: boolean
        forDeadLetters:
          type: boolean
        counts:
          $ref: '#/components/schemas/Counts'
        ready:
          type: integer
          format: int64
        unacknowledged:
          type: integer
          format: int64
        inPerSecond:
          type: number
        outPerSecond:
          type: number
        disposable:
          type: boolean
        createdByMqtt:
          type: boolean
        postponed:
          type: integer
          format: int64
        circuit:
          type: string
        acknowledgedPerSecond:
          type: number
        literal:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    DestinationDetails:
      type: object
      additionalProperties: false
      required:
      - figures
      - settings
      properties:
        figures:
          $ref: '#/components/schemas/Destination'
        settings:
          type: array
          items:
            $ref: '#/components/schemas/Setting'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
        partitions:
          type: array
          items:
            $ref: '#/components/schemas/Destination'
    EncodedMessage:
      type: object
      additionalProperties: false
      required:
      - message
      - base64
      - loggedBefore
      properties:
        message:
          $ref: '#/components/schemas/Message'
        base64:
          type: string
          contentEncoding: base64
        loggedBefore:
          type: integer
          format: int64
        deadLetteredBy:
          $ref: '#/components/schemas/SubscriptionId'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Event:
      type: object
      additionalProperties: false
      required:
      - time
      - event
      - id
      - destination
      - subscription
      - consumer
      - detail
      - traceparent
      - count
      properties:
        time:
          type: string
          format: date-time
        event:
          type: string
        id:
          type: string
        destination:
          type: string
        subscription:
          type: string
        consumer:
          type: string
        detail:
          type: string
        traceparent:
          type: string
        count:
          type: integer
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Failures:
      type: object
      additionalProperties: false
      required:
      - openCircuits
      - postponed
      - circuit
      - postponedMessage
      - refusedSource
      - parkedMessage
      properties:
        openCircuits:
          type: integer
          format: int64
        postponed:
          type: integer
          format: int64
        circuit:
          type: string
        postponedMessage:
          type: string
        refusedSource:
          type: string
        parkedMessage:
          type: string
    Found:
      type: object
      additionalProperties: false
      required:
      - id
      - destination
      - state
      - time
      - place
      - subscriptions
      - omittedSubscriptions
      - message
      properties:
        id:
          type: string
        destination:
          type: string
        state:
          type: string
          enum:
          - pending
          - dead
          - retained
          - delayed
          - undecided
        time:
          type: string
          format: date-time
        place:
          type: string
        subscriptions:
          type: array
          items:
            $ref: '#/components/schemas/DeliveryStatus'
        omittedSubscriptions:
          type: integer
        message:
          $ref: '#/components/schemas/Message'
        queueId:
          type: integer
        queueOffset:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Grant:
      type: object
      additionalProperties: false
      required:
      - role
      - permissions
      - pattern
      properties:
        role:
          type: string
        permissions:
          type: string
        pattern:
          type: string
    Health:
      type: object
      additionalProperties: false
      required:
      - status
      - checks
      properties:
        status:
          type: string
          enum:
          - ok
          - warning
          - critical
        checks:
          type: object
          additionalProperties:
            type: string
            enum:
            - ok
            - warning
            - critical
    Holder:
      type: object
      additionalProperties: false
      required:
      - kind
      - name
      - messages
      - bytes
      properties:
        kind:
          type: string
          enum:
          - queue
          - subscription
          - delayed
          - transaction
          - branch
          - half
          - retention
          - transfer
        name:
          type: string
        messages:
          type: integer
          format: int64
        bytes:
          type: integer
          format: int64
    Identity:
      type: object
      additionalProperties: false
      required:
      - user
      - role
      - operations
      properties:
        user:
          type: string
        source:
          type: string
        role:
          type: string
          enum:
          - none
          - viewer
          - operator
          - admin
        operations:
          type: array
          items:
            type: string
    ImportedRecords:
      type: object
      additionalProperties: false
      required:
      - imported
      - existingSessions
      - existingRetained
      properties:
        imported:
          type: integer
        existingSessions:
          type: integer
        existingRetained:
          type: integer
    Job:
      type: object
      additionalProperties: false
      required:
      - id
      - what
      - state
      - done
      - inDoubt
      - atMost
      - held
      - failed
      - perSecond
      - user
      - started
      - problem
      properties:
        id:
          type: integer
          format: int64
        what:
          type: string
        state:
          type: string
          enum:
          - running
          - done
          - cancelled
          - failed
          - interrupted
        done:
          type: integer
          format: int64
        inDoubt:
          type: integer
          format: int64
        atMost:
          type: integer
          format: int64
        held:
          type: integer
          format: int64
        failed:
          type: integer
          format: int64
        perSecond:
          type: integer
          format: int64
        user:
          type: string
        started:
          type: string
          format: date-time
        problem:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Key:
      type: object
      additionalProperties: false
      required:
      - name
      - state
      - held
      - waiting
      - attempts
      - holder
      - waitingLimitReached
      - waitingIsMinimum
      properties:
        name:
          type: string
        state:
          type: string
        held:
          type: integer
        waiting:
          type: integer
        attempts:
          type: integer
        holder:
          type: string
        waitingLimitReached:
          type: boolean
        waitingIsMinimum:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    LeaderAddress:
      type: object
      additionalProperties: false
      required:
      - advertised
      - direct
      properties:
        advertised:
          type: string
        direct:
          type: string
    LogExtent:
      type: object
      additionalProperties: false
      required:
      - clusterId
      - epoch
      - timeMillis
      - startOffset
      - endOffset
      - reservedBytes
      properties:
        clusterId:
          type: string
        epoch:
          type: integer
        timeMillis:
          type: integer
          format: int64
        startOffset:
          type: integer
          format: int64
        endOffset:
          type: integer
          format: int64
        reservedBytes:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    LogFilePart:
      type: object
      additionalProperties: false
      required:
      - sizeBytes
      - base64
      - files
      properties:
        sizeBytes:
          type: integer
          format: int64
        base64:
          type: string
          contentEncoding: base64
        files:
          type: array
          items:
            type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    LoginMethods:
      type: object
      additionalProperties: false
      required: []
      properties:
        oidc:
          $ref: '#/components/schemas/LoginOptions'
    LoginOptions:
      type: object
      additionalProperties: false
      required:
      - issuer
      - clientId
      - scope
      - audienceParameter
      - audience
      - redirectUri
      - authorizationEndpoint
      - problem
      properties:
        issuer:
          type: string
        clientId:
          type: string
        scope:
          type: string
        audienceParameter:
          type: string
        audience:
          type: string
        redirectUri:
          type: string
        authorizationEndpoint:
          type: string
        problem:
          type: string
    LoginReport:
      type: object
      additionalProperties: false
      required:
      - accepted
      - user
      - source
      - subject
      - groups
      - roles
      properties:
        accepted:
          type: boolean
        user:
          type: string
        source:
          type: string
          enum:
          - local
          - ldap
          - oidc
          - ca
        subject:
          type: string
        groups:
          type: array
          items:
            type: string
        roles:
          type: array
          items:
            type: string
        step:
          type: string
        reason:
          type: string
        note:
          type: string
    Member:
      type: object
      additionalProperties: false
      required:
      - broker
      - role
      - state
      - clients
      - version
      - active
      properties:
        broker:
          type: string
        role:
          type: string
        state:
          type: string
        clients:
          type: string
        version:
          type: string
        behindBytes:
          type: integer
          format: int64
        diskFreeBytes:
          type: integer
          format: int64
        active:
          type: boolean
        zone:
          type: string
        site:
          type: string
        copy:
          type: string
    Message:
      type: object
      additionalProperties: false
      required:
      - place
      - id
      - priority
      - deliveries
      - held
      - type
      - bodyBytes
      - preview
      - consumed
      - retained
      properties:
        place:
          type: string
        id:
          type: string
        sent:
          type: string
          format: date-time
        priority:
          type: integer
        deliveries:
          type: integer
        held:
          type: boolean
        type:
          type: string
        bodyBytes:
          type: integer
        preview:
          type: string
        trail:
          $ref: '#/components/schemas/Trail'
        time:
          type: string
          format: date-time
        consumed:
          type: boolean
        retained:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    MessageDetails:
      type: object
      additionalProperties: false
      required:
      - message
      - headers
      - properties
      - base64
      - cut
      properties:
        message:
          $ref: '#/components/schemas/Message'
        headers:
          type: object
          additionalProperties: {}
        properties:
          type: object
          additionalProperties: {}
        text:
          type: string
        base64:
          type: string
          contentEncoding: base64
        cut:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Migration:
      type: object
      additionalProperties: false
      required:
      - obstacle
      - hasOffsets
      - retained
      - cursors
      - groups
      - brokers
      properties:
        obstacle:
          type: string
        hasOffsets:
          type: boolean
        retained:
          type: integer
          format: int64
        cursors:
          type: array
          items:
            $ref: '#/components/schemas/CopyCursor'
        groups:
          type: array
          items:
            $ref: '#/components/schemas/CopiedGroup'
        brokers:
          type: array
          items:
            type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Move:
      type: object
      additionalProperties: false
      required:
      - summary
      - done
      - details
      properties:
        summary:
          type: string
        done:
          type: boolean
        details:
          type: array
          items:
            type: string
        lastStopped:
          type: string
          format: date-time
    MoveSource:
      type: object
      additionalProperties: false
      required:
      - moving
      - lastBatch
      properties:
        moving:
          type: boolean
        lastBatch:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    MqttRetained:
      type: object
      additionalProperties: false
      required:
      - topic
      - qos
      - sizeBytes
      properties:
        topic:
          type: string
        qos:
          type: integer
        sizeBytes:
          type: integer
          format: int64
        expires:
          type: string
          format: date-time
    MqttSession:
      type: object
      additionalProperties: false
      required:
      - client
      - user
      - connected
      - persistent
      - inFlight
      - will
      - subscriptions
      - filters
      properties:
        client:
          type: string
        user:
          type: string
        connected:
          type: boolean
        persistent:
          type: boolean
        expires:
          type: string
          format: date-time
        inFlight:
          type: integer
        will:
          type: boolean
        subscriptions:
          type: integer
        filters:
          type: array
          items:
            type: string
    NewAccessKey:
      type: object
      additionalProperties: false
      required:
      - accessKey
      - secretKey
      properties:
        accessKey:
          type: string
        secretKey:
          type: string
        missingShards:
          type: array
          items:
            type: string
    Outcome:
      type: object
      additionalProperties: false
      required:
      - summary
      - count
      - sample
      properties:
        summary:
          type: string
        count:
          type: integer
          format: int64
        sample:
          type: array
          items:
            $ref: '#/components/schemas/Message'
        job:
          $ref: '#/components/schemas/Job'
        irreversible:
          type: string
        undoable:
          type: boolean
        undoId:
          type: string
        warnings:
          type: array
          items:
            type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
        jobs:
          type: array
          items:
            $ref: '#/components/schemas/Job'
    Overview:
      type: object
      additionalProperties: false
      required:
      - summary
      - phase
      - version
      - started
      - connections
      - checks
      properties:
        summary:
          type: string
        phase:
          type: string
          enum:
          - recovering
          - serving
          - following
          - stopping
        version:
          type: string
        started:
          type: string
          format: date-time
        recoveredPercent:
          type: integer
        connections:
          type: integer
        backlog:
          $ref: '#/components/schemas/Backlog'
        counts:
          $ref: '#/components/schemas/Counts'
        store:
          $ref: '#/components/schemas/Store'
        cluster:
          $ref: '#/components/schemas/Cluster'
        checks:
          type: array
          items:
            $ref: '#/components/schemas/Check'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
    Peak:
      type: object
      additionalProperties: false
      required:
      - destination
      - value
      properties:
        destination:
          type: string
        value:
          type: integer
          format: int64
    PermittedDestination:
      type: object
      additionalProperties: false
      required:
      - destination
      - permissions
      - operations
      properties:
        destination:
          type: string
        permissions:
          type: array
          items:
            type: string
        operations:
          type: array
          items:
            type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Problem:
      type: object
      additionalProperties: false
      required:
      - status
      - code
      - message
      - remedy
      properties:
        status:
          type: integer
        code:
          type: string
          enum:
          - bad-request
          - unauthenticated
          - forbidden
          - not-found
          - wrong-method
          - in-use
          - conflict
          - too-large
          - too-many
          - internal
          - not-ready
          - not-leader
          - no-answer
          - no-room
        message:
          type: string
        remedy:
          type: string
    RecordPresence:
      type: object
      additionalProperties: false
      required:
      - exists
      - hasIds
      - hasDormantTopics
      - retainedBytes
      properties:
        exists:
          type: boolean
        hasIds:
          type: boolean
        hasDormantTopics:
          type: boolean
        retainedBytes:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    RememberedIds:
      type: object
      additionalProperties: false
      required:
      - leftOut
      properties:
        leftOut:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Result:
      type: object
      additionalProperties: false
      required:
      - imported
      - rejection
      - maxMessageBytes
      - withoutReceiver
      - withoutOrigin
      - duplicates
      - overflow
      properties:
        imported:
          type: integer
        rejection:
          type: string
        maxMessageBytes:
          type: integer
        withoutReceiver:
          type: integer
        withoutOrigin:
          type: integer
        duplicates:
          type: integer
        overflow:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Retention:
      type: object
      additionalProperties: false
      required:
      - destination
      - messages
      - sizeBytes
      - since
      - truncated
      - wildcard
      properties:
        destination:
          type: string
        messages:
          type: integer
          format: int64
        sizeBytes:
          type: integer
          format: int64
        since:
          type: string
          format: date-time
        truncated:
          type: boolean
        wildcard:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Role:
      type: object
      additionalProperties: false
      required:
      - role
      - builtIn
      - rules
      - bindings
      properties:
        role:
          type: string
        builtIn:
          type: boolean
        rules:
          type: integer
        bindings:
          type: array
          items:
            type: string
    Rule:
      type: object
      additionalProperties: false
      required:
      - pattern
      - by
      - shards
      - formerShards
      - version
      - phase
      properties:
        pattern:
          type: string
        by:
          type: string
          enum:
          - whole
          - name
          - key
        shards:
          type: array
          items:
            type: string
        formerShards:
          type: array
          items:
            type: string
        version:
          type: integer
          format: int64
        phase:
          type: string
          enum:
          - stable
          - preparing
          - sealing
          - releasing
          - unset
    RuleDetails:
      type: object
      additionalProperties: false
      required:
      - rule
      - owners
      - slots
      - waitingFor
      properties:
        rule:
          $ref: '#/components/schemas/Rule'
        owners:
          type: array
          items:
            type: string
        slots:
          type: array
          items:
            $ref: '#/components/schemas/Slots'
        waitingFor:
          type: array
          items:
            type: string
    Sample:
      type: object
      additionalProperties: false
      required:
      - at
      - inPerSecond
      - outPerSecond
      - unsettled
      - acknowledgedPerSecond
      properties:
        at:
          type: string
          format: date-time
        inPerSecond:
          type: number
        outPerSecond:
          type: number
        unsettled:
          type: integer
          format: int64
        acknowledgedPerSecond:
          type: number
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    ScanMatch:
      type: object
      additionalProperties: false
      required:
      - destination
      - state
      - subscription
      - client
      - field
      - excerpt
      - message
      properties:
        destination:
          type: string
        state:
          type: string
          enum:
          - delayed
          - pending
          - retained
        subscription:
          type: string
        client:
          type: string
        field:
          type: string
        excerpt:
          type: string
        message:
          $ref: '#/components/schemas/Message'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    ScanStep:
      type: object
      additionalProperties: false
      required:
      - items
      - next
      - scanned
      - skippedBodies
      properties:
        items:
          type: array
          items:
            $ref: '#/components/schemas/ScanMatch'
        next:
          type: string
        scanned:
          type: integer
          format: int64
        skippedBodies:
          type: integer
          format: int64
        stored:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
    Scheduled:
      type: object
      additionalProperties: false
      required:
      - id
      - due
      - destination
      - sizeBytes
      - timer
      - keys
      - group
      - preview
      properties:
        id:
          type: string
        due:
          type: string
          format: date-time
        destination:
          type: string
        sizeBytes:
          type: integer
        timer:
          type: string
        keys:
          type: string
        group:
          type: string
        preview:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Setting:
      type: object
      additionalProperties: false
      required:
      - name
      - value
      - origin
      properties:
        name:
          type: string
        value:
          type: string
        origin:
          type: string
    Shard:
      type: object
      additionalProperties: false
      required:
      - shard
      - state
      - leader
      - replicas
      - rules
      - problem
      properties:
        shard:
          type: string
        state:
          type: string
          enum:
          - serving
          - draining
          - drained
          - unreachable
        leader:
          type: string
        replicas:
          type: integer
        inSync:
          type: integer
          format: int64
        rules:
          type: integer
          format: int64
        unsettled:
          type: integer
          format: int64
        connections:
          type: integer
          format: int64
        diskFreeBytes:
          type: integer
          format: int64
        metadataLag:
          type: integer
          format: int64
        activeSite:
          type: string
        standbyLagSeconds:
          type: integer
          format: int64
        problem:
          type: string
    ShardChange:
      type: object
      additionalProperties: false
      required:
      - summary
      - done
      - details
      - changing
      properties:
        summary:
          type: string
        done:
          type: boolean
        details:
          type: array
          items:
            type: string
        changing:
          type: array
          items:
            type: string
    Site:
      type: object
      additionalProperties: false
      required:
      - site
      - active
      - replicas
      - reachable
      - voters
      properties:
        site:
          type: string
        active:
          type: boolean
        replicas:
          type: integer
        reachable:
          type: integer
        voters:
          type: integer
        recoveryPoint:
          type: string
          format: date-time
        lagSeconds:
          type: integer
          format: int64
    Slots:
      type: object
      additionalProperties: false
      required:
      - shard
      - slots
      properties:
        shard:
          type: string
        slots:
          type: integer
    SnapshotStep:
      type: object
      additionalProperties: false
      required:
      - lease
      - allShards
      - endOffset
      properties:
        lease:
          type: integer
          format: int64
        allShards:
          type: array
          items:
            type: string
        endOffset:
          type: integer
          format: int64
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Status:
      type: object
      additionalProperties: false
      required:
      - process
      - listening
      - started
      - flush
      - damageCheck
      - logBytes
      - unsettledBytes
      - deadLetters
      - heldOrBlockedKeys
      - keyWarning
      - limits
      - keptBy
      properties:
        note:
          type: string
        process:
          type: integer
          format: int64
        listening:
          type: string
        started:
          type: string
          format: date-time
        flush:
          type: string
          enum:
          - sync
          - async
        damageCheck:
          type: string
        logBytes:
          type: integer
          format: int64
        unsettledBytes:
          type: integer
          format: int64
        deadLetters:
          type: integer
          format: int64
        heldOrBlockedKeys:
          type: integer
          format: int64
        keyWarning:
          type: string
        backupWarning:
          type: string
        limits:
          type: array
          items:
            $ref: '#/components/schemas/Budget'
        keptBy:
          type: array
          items:
            $ref: '#/components/schemas/Holder'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Store:
      type: object
      additionalProperties: false
      required:
      - logBytes
      - diskFreeBytes
      - diskReservedBytes
      - acceptsMessages
      - slowsSenders
      - memoryBytes
      - memoryLimitBytes
      properties:
        logBytes:
          type: integer
          format: int64
        diskFreeBytes:
          type: integer
          format: int64
        diskReservedBytes:
          type: integer
          format: int64
        acceptsMessages:
          type: boolean
        slowsSenders:
          type: boolean
        memoryBytes:
          type: integer
          format: int64
        memoryLimitBytes:
          type: integer
          format: int64
    Subscription:
      type: object
      additionalProperties: false
      required:
      - destination
      - name
      - client
      - durable
      - shared
      - lag
      - lagSeconds
      - consumers
      - selector
      - unacknowledged
      - noLocal
      - consumerGroup
      - wildcard
      - consumedPerSecond
      - dropped
      - earlierSelectors
      - paused
      properties:
        destination:
          type: string
        name:
          type: string
        client:
          type: string
        durable:
          type: boolean
        shared:
          type: boolean
        lag:
          type: integer
          format: int64
        lagSeconds:
          type: integer
          format: int64
        consumers:
          type: integer
        selector:
          type: string
        unacknowledged:
          type: integer
          format: int64
        noLocal:
          type: boolean
        consumerGroup:
          type: boolean
        wildcard:
          type: boolean
        consumedPerSecond:
          type: number
        dropped:
          type: integer
          format: int64
        earlierSelectors:
          type: array
          items:
            type: string
        paused:
          type: boolean
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    SubscriptionId:
      type: object
      additionalProperties: false
      required:
      - name
      - client
      properties:
        name:
          type: string
        client:
          type: string
    Timeline:
      type: object
      additionalProperties: false
      required:
      - items
      - next
      - droppedEvents
      - note
      properties:
        items:
          type: array
          items:
            $ref: '#/components/schemas/Event'
        next:
          type: string
        droppedEvents:
          type: integer
          format: int64
        note:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
        missingShards:
          type: array
          items:
            type: string
    Token:
      type: object
      additionalProperties: false
      required:
      - token
      - validSeconds
      properties:
        token:
          type: string
        validSeconds:
          type: integer
          format: int64
    Trail:
      type: object
      additionalProperties: false
      required:
      - origin
      - subscription
      - reason
      - cause
      - attempts
      - consumer
      - redriven
      - rootCause
      properties:
        origin:
          type: string
        subscription:
          type: string
        reason:
          type: string
        cause:
          type: string
        attempts:
          type: integer
        at:
          type: string
          format: date-time
        consumer:
          type: string
        redriven:
          type: integer
        rootCause:
          type: string
    Transaction:
      type: object
      additionalProperties: false
      required:
      - id
      - state
      - ageSeconds
      - user
      - sends
      - consumes
      - checks
      - waitsFor
      properties:
        id:
          type: string
        state:
          type: string
        ageSeconds:
          type: integer
          format: int64
        user:
          type: string
        sends:
          type: integer
        consumes:
          type: integer
          format: int64
        checks:
          type: integer
        waitsFor:
          type: string
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    Unconsumed:
      type: object
      additionalProperties: false
      required:
      - unselected
      - remedy
      - discardingTopic
      - costlyScan
      properties:
        unselected:
          type: string
        remedy:
          type: string
        discardingTopic:
          type: string
        costlyScan:
          type: string
    UndoProgress:
      type: object
      additionalProperties: false
      required:
      - restored
      - superseded
      - unselected
      - rejection
      properties:
        restored:
          type: integer
        superseded:
          type: integer
        unselected:
          type: integer
        rejection:
          type: string
    UndoStep:
      type: object
      additionalProperties: false
      required:
      - begunAt
      properties:
        begunAt:
          type: integer
          format: int64
        progress:
          $ref: '#/components/schemas/UndoProgress'
        shard:
          type: string
        shards:
          type: array
          items:
            type: string
    User:
      type: object
      additionalProperties: false
      required:
      - user
      - roles
      - hasPassword
      - limits
      properties:
        user:
          type: string
        roles:
          type: array
          items:
            type: string
        hasPassword:
          type: boolean
        limits:
          type: object
          additionalProperties:
            type: integer
            format: int64
    Verdict:
      type: object
      additionalProperties: false
      required:
      - allowed
      - reason
      properties:
        allowed:
          type: boolean
        reason:
          type: string
    ZoneStatus:
      type: object
      additionalProperties: false
      required:
      - name
      - voters
      - mayFail
      properties:
        name:
          type: string
        voters:
          type: integer
        mayFail:
          type: boolean
