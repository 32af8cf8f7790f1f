# The image's conf/larchmq.yaml. Published ports reach only a broker that listens on all interfaces, which needs
# authentication and either TLS or network.allowPlaintext. LARCHMQ_SET_* variables and --set override this file.
network:
  host: 0.0.0.0
admin:
  host: 0.0.0.0
