# A service with a sidecar in each pod. This example has not been run on a cluster. Set the images and the hosts, then run:
#
#   kubectl create secret generic stock --from-env-file=stock.env
#   kubectl create configmap stock-declaration --from-file=stock.malote.json
#   kubectl apply --filename sidecar.yaml
#
# stock.env has a database URL for each role of docs/operating/production.md (OWNER_URL, SIDECAR_URL and APPLICATION_URL), LOG_URL
# and WEBHOOK_SECRETS. Each container gets only its own. Migrate and apply the grants once before the first rollout; the log's
# owner migrates the log.
#
# Update the declaration before each rollout that changes it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: stock-sidecar
data:
  malote.toml: |
    strict_mode = true

    [services.stock]
    store = "${STORE_URL}"
    declaration = "stock.malote.json"

    [services.stock.sidecar]
    to = "http://127.0.0.1:8000/events"
    http = "0.0.0.0:9464"
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stock
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: stock
  template:
    metadata:
      labels:
        app.kubernetes.io/name: stock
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
      initContainers:
        # The application may publish before its sidecar has started.
        - name: migrate
          # Build it from deploy/container/Dockerfile, and push it to your registry.
          image: &image registry.example.org/malote:VERSION
          args: [migrate]
          workingDir: /etc/malote
          env:
            - name: STORE_URL
              valueFrom: {secretKeyRef: {name: stock, key: OWNER_URL}}
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts: &settings
            - name: settings
              mountPath: /etc/malote
              readOnly: true
      containers:
        - name: application
          image: registry.example.org/stock:VERSION
          env:
            - name: DATABASE_URL
              valueFrom: {secretKeyRef: {name: stock, key: APPLICATION_URL}}
            - &webhook-secrets
              name: MALOTE_WEBHOOK_SECRETS
              valueFrom: {secretKeyRef: {name: stock, key: WEBHOOK_SECRETS}}
          ports:
            - name: http
              containerPort: 8000
          # Lets the sidecar finish its requests first. It needs Kubernetes 1.30.
          lifecycle:
            preStop:
              sleep:
                seconds: 10
        - name: sidecar
          image: *image
          args: [sidecar, --service, stock]
          workingDir: /etc/malote
          env:
            - name: STORE_URL
              valueFrom: {secretKeyRef: {name: stock, key: SIDECAR_URL}}
            - name: MALOTE_TRANSPORT
              valueFrom: {secretKeyRef: {name: stock, key: LOG_URL}}
            - *webhook-secrets
          # No readiness probe: the application should serve its clients while the transport is down.
          livenessProbe:
            httpGet:
              path: /health
              port: 9464
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
          securityContext: *restricted
          volumeMounts: *settings
      volumes:
        - name: settings
          projected:
            sources:
              - configMap:
                  name: stock-sidecar
              - configMap:
                  name: stock-declaration
