# promtool test rules deploy/alerts-test.yaml: a broker is healthy for ten minutes, and then everything goes wrong.
# Cases without the series 'up' leave out LarchMQAbsent. .ci/alerts/missing_sources.py takes away the source of each rule.
rule_files: [alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="larchmq"}', values: 1x10 0x30}
      - {series: 'larchmq_check_status{check="disk"}', values: 0x10 2x30}
      - {series: 'larchmq_check_status{check="lag"}', values: 0x10 1x30}
      - {series: larchmq_disk_free_bytes, values: 1000x10 1000-20x30}
      - {series: larchmq_disk_reserved_bytes, values: 100x40}
      - {series: larchmq_heap_live_bytes, values: 20x10 55x30}
      - {series: larchmq_heap_limit_bytes, values: 70x40}
      - {series: larchmq_socket_buffers_bytes, values: 100x10 101x30}
      - {series: larchmq_socket_buffers_limit_bytes, values: 200x40}
      - {series: 'larchmq_socket_buffers_bytes{instance="no-limit"}', values: 0x40}
      - {series: 'larchmq_socket_buffers_limit_bytes{instance="no-limit"}', values: 0x40}
      - {series: 'larchmq_connections_shed_total{reason="socket-buffers"}', values: 0x30 7x10}
      - {series: 'larchmq_requests_refused_total{reason="disk-full"}', values: 0x10 0+5x30}
      - {series: larchmq_replicas_missing, values: 0x10 1x30}
      - {series: larchmq_serving, values: 1x40}
      - {series: larchmq_shards_unreachable, values: 0x10 1x30}
      - {series: larchmq_partitions_held, values: 0x10 1x30}
      - {series: larchmq_scrub_damaged_places, values: 0x10 1x30}
    promql_expr_test:
      - {expr: 'ALERTS{alertname!="LarchMQMetricsMissing"}', eval_time: 10m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="LarchMQDown"}', value: 1}
          - {labels: '{alertname="LarchMQCheckCritical"}', value: 1}
          - {labels: '{alertname="LarchMQCheckWarning"}', value: 1}
          - {labels: '{alertname="LarchMQDiskFillsUp"}', value: 1}
          - {labels: '{alertname="LarchMQHeapFillsUp"}', value: 1}
          - {labels: '{alertname="LarchMQSocketBuffersFillUp"}', value: 1}
          - {labels: '{alertname="LarchMQConnectionsShed"}', value: 1}
          - {labels: '{alertname="LarchMQRequestsRefused"}', value: 1}
          - {labels: '{alertname="LarchMQReplicaMissing"}', value: 1}
          - {labels: '{alertname="LarchMQShardUnreachable"}', value: 1}
          - {labels: '{alertname="LarchMQPartitionHeld"}', value: 1}
          - {labels: '{alertname="LarchMQStoreDamaged"}', value: 1}
  # A cluster has two brokers of three: one alert fires, for the leader.
  - interval: 1m
    input_series:
      - {series: 'larchmq_check_status{instance="a",check="replicas"}', values: 1x20}
      - {series: 'larchmq_replicas_missing{instance="a"}', values: 1x20}
      - {series: 'larchmq_replicas_missing{instance="b"}', values: 1x20}
      - {series: 'larchmq_serving{instance="a"}', values: 1x20}
      - {series: 'larchmq_serving{instance="b"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQReplicaMissing",instance="a"}', value: 1}
  # The leader reports the standby's lag, and the standby reports the loss of the leader.
  - interval: 1m
    input_series:
      - {series: 'larchmq_serving{instance="healthy"}', values: 1x5}
      - {series: 'larchmq_standby_lag_seconds{instance="healthy"}', values: 1x5}
      - {series: 'larchmq_standby_lag_limit_seconds{instance="healthy"}', values: 30x5}
      - {series: 'larchmq_site_switching{instance="healthy"}', values: 0x5}
      - {series: 'larchmq_serving{instance="lagging"}', values: 1x5}
      - {series: 'larchmq_standby_lag_seconds{instance="lagging"}', values: 31x5}
      - {series: 'larchmq_standby_lag_limit_seconds{instance="lagging"}', values: 30x5}
      - {series: 'larchmq_site_switching{instance="lagging"}', values: 1x5}
      - {series: 'larchmq_standby{instance="following"}', values: 1x5}
      - {series: 'larchmq_ready{instance="following"}', values: 1x5}
      - {series: 'larchmq_serving{instance="isolated"}', values: 0x5}
      - {series: 'larchmq_standby{instance="isolated"}', values: 1x5}
      - {series: 'larchmq_ready{instance="isolated"}', values: 0x5}
      - {series: 'larchmq_standby_lag_seconds{instance="isolated"}', values: 90x5}
      - {series: 'larchmq_standby_lag_limit_seconds{instance="isolated"}', values: 30x5}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="LarchMQStandbyLagging",instance="lagging"}', value: 1}
          - {labels: '{alertname="LarchMQSwitchoverIncomplete",instance="lagging"}', value: 1}
          - {labels: '{alertname="LarchMQStandbyHasNoLeader",instance="isolated"}', value: 1}
  # Both sites were promoted: an alert fires for each.
  - interval: 1m
    input_series:
      - {series: 'larchmq_separate_cluster{instance="east"}', values: 0 1x4}
      - {series: 'larchmq_separate_cluster{instance="west"}', values: 0 1x4}
      - {series: 'larchmq_separate_cluster{instance="healthy"}', values: 0x5}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="LarchMQSeparateCluster",instance="east"}', value: 1}
          - {labels: '{alertname="LarchMQSeparateCluster",instance="west"}', value: 1}
  # One broker cannot reach the directory: one alert fires, for that broker.
  - interval: 1m
    input_series:
      - {series: 'larchmq_check_status{instance="a",check="ldap"}', values: 1x20}
      - {series: 'larchmq_check_status{instance="b",check="ldap"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQLoginSourceUnavailable",instance="a"}', value: 1}
  # One skipped MQTT delivery fires an alert, and one refused publication does not.
  - interval: 1m
    input_series:
      - {series: 'larchmq_mqtt_deliveries_oversized_total{instance="a"}', values: 0x16 1x4}
      - {series: 'larchmq_mqtt_publications_refused_total{instance="a"}', values: 0x16 1x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQMqttDeliveriesSkipped",instance="a"}', value: 1}
  # A circuit that stays open fires one alert, and one that has closed again fires none.
  - interval: 1m
    input_series:
      - {series: 'larchmq_circuits_open{instance="a"}', values: 1x20}
      - {series: 'larchmq_check_status{instance="a",check="circuits"}', values: 1x20}
      - {series: 'larchmq_circuits_open{instance="b"}', values: 1x16 0x4}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQCircuitOpen",instance="a"}', value: 1}
  # A stalled archive fires one alert, and one with a common point every minute fires none.
  - interval: 1m
    input_series:
      - {series: 'larchmq_archive_age_seconds{instance="a"}', values: 0+60x20}
      - {series: 'larchmq_check_status{instance="a",check="archive"}', values: 1x20}
      - {series: 'larchmq_archive_age_seconds{instance="b"}', values: 62x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQArchiveBehind",instance="a"}', value: 1}
  # The check also warns while the age is low, or 0 because there is no backup.
  - interval: 1m
    input_series:
      - {series: 'larchmq_archive_age_seconds{instance="a"}', values: 0x20}
      - {series: 'larchmq_check_status{instance="a",check="archive"}', values: 1x20}
      - {series: 'larchmq_check_status{instance="b",check="archive"}', values: 0x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",instance!=""})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQArchiveAtRisk",instance="a"}', value: 1}
  # One consumer timeout fires an alert, and an old one does not.
  - interval: 1m
    input_series:
      - {series: 'larchmq_consumer_timeouts_total{instance="a"}', values: 0x16 1x4}
      - {series: 'larchmq_consumer_timeouts_total{instance="b"}', values: 1x20}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQAbsent"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQConsumerTimedOut",instance="a"}', value: 1}
  # All pods are deleted and cannot be scheduled again, so their series end. Two days later, an alert still fires.
  - interval: 1m
    input_series:
      - {series: 'up{job="larchmq",namespace="shop",pod="larchmq-0"}', values: 1x4 stale}
      - {series: 'up{job="larchmq",namespace="shop",pod="larchmq-1"}', values: 1x4 stale}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="LarchMQAbsent"}', value: 1}
          - {labels: '{alertname="LarchMQPodGone"}', value: 2}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2d
        exp_samples:
          - {labels: '{alertname="LarchMQAbsent"}', value: 1}
  # No broker was ever discovered.
  - interval: 1m
    input_series:
      - {series: 'up{job="other"}', values: 1x5}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="LarchMQAbsent"}', value: 1}
  # Another cluster does not hide the one that has gone, and a pod that returns with a new address fires nothing.
  - interval: 1m
    input_series:
      - {series: 'up{job="larchmq",namespace="shop",pod="larchmq-0",instance="a"}', values: 1x4 stale}
      - {series: 'up{job="larchmq",namespace="test",pod="larchmq-0",instance="b"}', values: 1x4 stale}
      - {series: 'up{job="larchmq",namespace="test",pod="larchmq-0",instance="c"}', values: _x6 1x14}
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQPodGone",namespace="shop"}', value: 1}
  # The job for destinations fails on a running broker. On a stopped one, LarchMQDown says enough.
  - interval: 1m
    input_series:
      - {series: 'up{job="larchmq",instance="a"}', values: 1x15}
      - {series: 'up{job="larchmq-orders",instance="a"}', values: 0x15}
      - {series: 'up{job="larchmq",instance="b"}', values: 0x15}
      - {series: 'up{job="larchmq-orders",instance="b"}', values: 0x15}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing",alertname!="LarchMQMetricsMissing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="LarchMQDestinationScrapeFails",instance="a"}', value: 1}
          - {labels: '{alertname="LarchMQDown",instance="b"}', value: 1}
  # A bridge's route counts as running only while some bridge says so.
  - interval: 1m
    input_series:
      - {series: 'up{job="larchmq-bridge",instance="never"}', values: 0x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="a",name="eu",route="fine",state="running"}', values: 1x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="b",name="eu",route="fine",state="running"}', values: 0x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="a",name="eu",route="gone",state="running"}', values: 1x4 stale}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="b",name="eu",route="standby",state="running"}', values: 0x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="b",name="eu",route="standby",state="standby"}', values: 1x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="c",name="us",route="gone",state="running"}', values: 1x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="d",route="unnamed",state="running"}', values: 0x20}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="e",route="upgraded",state="running"}', values: 1x4 stale}
      - {series: 'larchmq_bridge_state{job="larchmq-bridge",instance="e",name="eu",route="upgraded",state="running"}', values: _x5 1x15}
    promql_expr_test:
      - expr: count by (alertname, route) (ALERTS{alertstate="firing",alertname=~"LarchMQBridge.+"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LarchMQBridgeDown"}', value: 1}
          - {labels: '{alertname="LarchMQBridgeRouteDown",route="gone"}', value: 1}
          - {labels: '{alertname="LarchMQBridgeRouteDown",route="standby"}', value: 1}
          - {labels: '{alertname="LarchMQBridgeRouteDown",route="unnamed"}', value: 1}
