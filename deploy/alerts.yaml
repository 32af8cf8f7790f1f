# Alerting rules for Prometheus; docs/reference/metrics.md explains the metrics. The scrape job is expected to be called larchmq.
groups:
  - name: larchmq
    rules:
      - alert: LarchMQDown
        expr: up{job="larchmq"} == 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The broker does not answer. Look at its process and its log."}
      - alert: LarchMQAbsent
        expr: absent(up{job="larchmq"})
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Prometheus knows no broker, so no other alert can fire. Look at the pods, and at the scrape job 'larchmq'."}
      - alert: LarchMQPodGone
        expr: group by (namespace, pod) (last_over_time(up{job="larchmq",pod!=""}[1d])) unless on (namespace, pod) up{job="larchmq"}
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "The pod {{ $labels.pod }} is no longer a target. Run 'kubectl describe pod', or silence this for a day if you removed it."}
      # Lists every metric that another rule uses, and their number.
      - alert: LarchMQMetricsMissing
        expr: |
          up{job="larchmq"} == 1 unless on (job, instance)
          count by (job, instance) (group by (job, instance, __name__) ({job="larchmq",__name__=~
            "larchmq_archive_age_seconds|larchmq_check_status|larchmq_circuits_open|larchmq_connections_shed_total|larchmq_consumer_timeouts_total|larchmq_disk_free_bytes|larchmq_disk_reserved_bytes|larchmq_heap_limit_bytes|larchmq_heap_live_bytes|larchmq_mqtt_deliveries_oversized_total|larchmq_mqtt_publications_refused_total|larchmq_partitions_held|larchmq_ready|larchmq_replicas_missing|larchmq_requests_refused_total|larchmq_scrub_damaged_places|larchmq_separate_cluster|larchmq_serving|larchmq_shards_unreachable|larchmq_site_switching|larchmq_socket_buffers_bytes|larchmq_socket_buffers_limit_bytes|larchmq_standby|larchmq_standby_lag_limit_seconds|larchmq_standby_lag_seconds"
          })) == 25
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "This target lacks metrics that alerts need. It is still recovering or older than these rules, or the scrape job drops them."}
      - alert: LarchMQDestinationScrapeFails
        expr: up{job=~"larchmq-.+"} == 0 and on (instance) up{job="larchmq"} == 1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The broker answers, but not to the job {{ $labels.job }}. Check that job's password and pattern."}
      - alert: LarchMQCheckCritical
        expr: larchmq_check_status == 2
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Run 'larchmq check {{ $labels.check }}' for the finding and the remedy."}
      - alert: LarchMQCheckWarning
        expr: larchmq_check_status{check!~"archive|replicas|ldap|oidc|circuits"} == 1
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Run 'larchmq check {{ $labels.check }}' for the finding and the remedy."}
      - alert: LarchMQLoginSourceUnavailable
        expr: larchmq_check_status{check=~"ldap|oidc"} > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "This broker cannot use its directory or identity provider. Run 'larchmq check {{ $labels.check }}' on it."}
      - alert: LarchMQDiskFillsUp
        expr: predict_linear(larchmq_disk_free_bytes[30m], 4 * 3600) < larchmq_disk_reserved_bytes
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "This broker's disk will be full within 4 hours. 'larchmq status' shows who keeps the log."}
      - alert: LarchMQHeapFillsUp
        expr: larchmq_heap_live_bytes > 0.75 * larchmq_heap_limit_bytes
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "This broker will soon refuse new destinations, and then sends. Delete unused objects, or add memory."}
      - alert: LarchMQSocketBuffersFillUp
        expr: larchmq_socket_buffers_bytes > 0.5 * larchmq_socket_buffers_limit_bytes
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "This broker may soon reset connections to stay within its memory limit. Run 'larchmq check memory' on it."}
      - alert: LarchMQConnectionsShed
        expr: increase(larchmq_connections_shed_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "This broker has closed connections to free their buffers. Run 'larchmq check memory' on it."}
      - alert: LarchMQRequestsRefused
        expr: rate(larchmq_requests_refused_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Requests keep being refused. docs/reference/errors.md explains {{ $labels.reason }}."}
      - alert: LarchMQMqttDeliveriesSkipped
        expr: increase(larchmq_mqtt_deliveries_oversized_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "Messages exceed an MQTT subscriber's Maximum Packet Size. Look for LMQ900 in the log."}
      - alert: LarchMQMqttPublicationsRefused
        expr: rate(larchmq_mqtt_publications_refused_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "MQTT publications keep being refused. See the log, and run 'larchmq check'."}
      - alert: LarchMQReplicaMissing
        expr: larchmq_replicas_missing > 0 and larchmq_serving == 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "A replica is away or behind, or the cluster has too few brokers. See 'larchmq cluster status'."}
      - alert: LarchMQStandbyLagging
        expr: larchmq_standby_lag_seconds > larchmq_standby_lag_limit_seconds and larchmq_serving == 1
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The standby's recovery point is unknown, or older than site.maxLag. See 'larchmq site status'."}
      - alert: LarchMQStandbyHasNoLeader
        expr: larchmq_standby == 1 and larchmq_ready == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The active site or the link to it is down. Follow 'When the active site is lost' in docs/operate/second-site.md."}
      - alert: LarchMQSwitchoverIncomplete
        expr: larchmq_site_switching == 1 and larchmq_serving == 1
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The standby site still has voters. 'larchmq site status' says how to finish or cancel the switchover."}
      - alert: LarchMQSeparateCluster
        expr: larchmq_separate_cluster > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Two active sites, or two clusters with one name, confirm messages separately. 'larchmq cluster status' has the remedy."}
      - alert: LarchMQShardUnreachable
        expr: larchmq_shards_unreachable > 0 and larchmq_serving == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "Shard {{ $labels.shard }} cannot reach the leader of another shard. See 'larchmq shard list'."}
      - alert: LarchMQPartitionHeld
        expr: larchmq_partitions_held > 0
        for: 20m
        labels: {severity: critical}
        annotations: {summary: "A placement change holds back deliveries. 'larchmq placement show' names the cause."}
      - alert: LarchMQCircuitOpen
        expr: larchmq_circuits_open > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "All deliveries of a queue or subscription fail. Run 'larchmq check circuits' for its name and the cause."}
      - alert: LarchMQConsumerTimedOut
        expr: increase(larchmq_consumer_timeouts_total[15m]) > 0
        labels: {severity: warning}
        annotations: {summary: "A consumer has exceeded consumers.timeout. LMQ275 in the broker's log names it."}
      - alert: LarchMQArchiveBehind
        expr: larchmq_archive_age_seconds > 300
        labels: {severity: warning}
        annotations: {summary: "The continuous backup has no recent point. Run 'larchmq check archive' on this broker for the cause."}
      - alert: LarchMQArchiveAtRisk
        expr: larchmq_check_status{check="archive"} == 1 unless ignoring (check) larchmq_archive_age_seconds > 300
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "A continuous backup is missing or may not be restorable. Run 'larchmq check archive' on this broker for the cause."}
      - alert: LarchMQStoreDamaged
        expr: larchmq_scrub_damaged_places > 0
        labels: {severity: critical}
        annotations: {summary: "The store has damaged places. The broker's log names them and the remedy."}
  # Silent unless a job called larchmq-bridge scrapes 'larchmq bridge --http'.
  - name: larchmq-bridge
    rules:
      - alert: LarchMQBridgeDown
        expr: up{job="larchmq-bridge"} == 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "The bridge does not answer. Look at its process and its log."}
      # A route on standby counts only if another bridge runs it. A bridge of release 0.5 has no name, so any bridge counts for it.
      - alert: LarchMQBridgeRouteDown
        expr: group by (job, name, route) (last_over_time(larchmq_bridge_state[1d])) unless on (job, name, route) (larchmq_bridge_state{state="running"} == 1 or group by (job, route) (larchmq_bridge_state{state="running"} == 1))
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "No bridge {{ with $labels.name }}named '{{ . }}' {{ end }}runs the route '{{ $labels.route }}'. See the bridge's log, or silence this for a day if you removed it."}
