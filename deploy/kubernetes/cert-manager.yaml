# A private CA and the brokers' certificate, for the release "larchmq" in the namespace "default".
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: larchmq-self-signed, namespace: default}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: larchmq-ca, namespace: default}
spec:
  isCA: true
  commonName: larchmq-ca
  secretName: larchmq-ca
  duration: 87600h
  # Brokers and clients trust this key, so a renewal must keep it.
  privateKey: {rotationPolicy: Never}
  issuerRef: {name: larchmq-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: larchmq-ca, namespace: default}
spec:
  ca: {secretName: larchmq-ca}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: larchmq, namespace: default}
spec:
  secretName: larchmq-tls
  commonName: larchmq
  dnsNames:
    - "*.larchmq-brokers.default.svc.cluster.local"
    - larchmq.default.svc.cluster.local
  # Brokers authenticate to each other with this certificate, so it needs "client auth".
  usages: [digital signature, key encipherment, server auth, client auth]
  issuerRef: {name: larchmq-ca}
