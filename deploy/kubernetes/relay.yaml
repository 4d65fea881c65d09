# Two relays for one outbox table: one publishes, and the other is a standby.
# This example has not been run on a cluster. Set the image, the hosts and the table, then run:
#
#   kubectl create secret generic malote-relay --from-env-file=relay.env    # DATABASE_PASSWORD and KAFKA_PASSWORD
#   kubectl apply --filename relay.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: malote-relay
data:
  malote.toml: |
    [relay]
    transport = "kafka://kafka.example.org:9093?security.protocol=sasl_ssl&sasl.mechanism=SCRAM-SHA-512&sasl.username=relay&sasl.password=${KAFKA_PASSWORD}"
    http = "0.0.0.0:9464"

    [services.shop]
    store = "postgres://relay:${DATABASE_PASSWORD}@db.example.org:5432/shop?sslmode=verify-full"

    [services.shop.relay]
    table = "outbox"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: malote-relay
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: malote-relay
  template:
    metadata:
      labels:
        app.kubernetes.io/name: malote-relay
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      automountServiceAccountToken: false
      # A Service named `malote` or `malote-…` would otherwise add MALOTE_* variables.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: relay
          # Build it from deploy/container/Dockerfile, and push it to your registry.
          image: registry.example.org/malote:VERSION
          args: [relay, run]
          workingDir: /etc/malote
          envFrom:
            - secretRef:
                name: malote-relay
          ports:
            - name: http
              containerPort: 9464
          # Not /ready: a restart does not help while the database or the broker is down.
          livenessProbe:
            httpGet:
              path: /health
              port: http
          readinessProbe:
            httpGet:
              path: /ready
              port: http
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: settings
              mountPath: /etc/malote
              readOnly: true
      volumes:
        - name: settings
          configMap:
            name: malote-relay
