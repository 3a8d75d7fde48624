# Set `image` and PUBLIC_URL. See docs/operating/containers.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: parley
data:
  # Any setting except `nodes` and `join`. Add your ingress's network to http.trusted_proxies.
  settings.yaml: |
    data_dir: /var/lib/parley
    tls: { dir: /etc/parley/certs }
  # Pod parley-N is node N. The first three form the cluster, and later ones join it.
  start.sh: |
    id=${POD_NAME##*-}
    members="1 2 3"
    {
      cat /etc/parley/config/settings.yaml
      if [ "$id" -gt 3 ]; then
        members=$id
        echo "join: [parley-1.parley:7400, parley-2.parley:7400, parley-3.parley:7400]"
      fi
      echo "nodes:"
      for n in $members; do
        echo "  - id: $n"
        echo "    host: parley-$n.parley"
        echo "    port: 7400"
        echo "    db_path: data/node.db"
        echo "    public_url: $PUBLIC_URL"
        # DNS may still have this pod's previous address.
        if [ "$n" = "$id" ]; then echo "    listen_host: 0.0.0.0"; fi
      done
    } >/tmp/parley.yaml
    if [ -n "${RESTORE-}" ] && [ "$id" -le 3 ] && [ ! -e /var/lib/parley/data/node.db ]; then
      parley restore $RESTORE --id "$id" --config /tmp/parley.yaml
    fi
    exec parley server --id "$id" --config /tmp/parley.yaml
---
apiVersion: v1
kind: Service
metadata:
  name: parley
spec:
  clusterIP: None
  # Nodes must find each other to become ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: parley }
  ports:
    - { name: grpc, port: 7400 }
---
apiVersion: v1
kind: Service
metadata:
  name: parley-web
spec:
  selector: { app.kubernetes.io/name: parley }
  ports:
    - { name: https, port: 443, targetPort: 8400, appProtocol: https }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: parley
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: parley }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: parley
spec:
  serviceName: parley
  replicas: 3
  ordinals: { start: 1 }
  # No node is ready alone, so the default order would wait forever.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: parley }
  template:
    metadata:
      labels: { app.kubernetes.io/name: parley }
    spec:
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 7400
        runAsGroup: 7400
        fsGroup: 7400
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: parley }
      containers:
        - name: parley
          image: registry.example.org/parley:VERSION
          command: [sh, -eu, /etc/parley/config/start.sh]
          envFrom:
            - secretRef: { name: parley-env, optional: true }
          env:
            - { name: PUBLIC_URL, value: "https://chat.example.org" }
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # For commands run with `kubectl exec`.
            - { name: PARLEY_SERVER, value: "127.0.0.1:7400" }
            - { name: PARLEY_CA, value: /etc/parley/certs/ca.crt }
          ports:
            - { name: grpc, containerPort: 7400 }
            - { name: https, containerPort: 8400 }
          # /livez ignores the majority: a restart wouldn't restore it, and would stop reads.
          startupProbe:
            httpGet: { scheme: HTTPS, port: 8400, path: /livez }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
          livenessProbe:
            httpGet: { scheme: HTTPS, port: 8400, path: /livez }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet: { scheme: HTTPS, port: 8400, path: /readyz }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 3
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 2Gi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/parley }
            - { name: config, mountPath: /etc/parley/config, readOnly: true }
            - { name: certs, mountPath: /etc/parley/certs, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: parley }
        - name: certs
          secret: { secretName: parley-certs, defaultMode: 288 } # 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 30Gi }
