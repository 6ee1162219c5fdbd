# A distributed check with TLC (see docs/reference/tlc-and-apalache.md). This manifest has not been run on a cluster.
# Set the image and the name of the specification. The ConfigMap tlc-model must hold the modules and the configuration.
# The network policy helps only if your cluster enforces it.
#
#   docker build --file docs/deploy/Containerfile --tag lockstep .
#   docker build --file docs/deploy/tlc.Containerfile --tag lockstep-tlc docs/deploy   # then push it to your registry
#   kubectl create configmap tlc-model --from-file My.tla --from-file My.cfg
#   kubectl apply --filename docs/deploy/tlc.yaml
#   kubectl scale deployment tlc-workers --replicas 8
#   kubectl logs --follow job/tlc-server
#   kubectl delete --filename docs/deploy/tlc.yaml   # otherwise Kubernetes keeps restarting the workers

apiVersion: batch/v1
kind: Job
metadata:
  name: tlc-server
spec:
  # A violation is a failure of the Job, which must not be retried.
  backoffLimit: 0
  template:
    metadata:
      labels: { app: tlc, role: server }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: server
          image: lockstep-tlc
          command: [lockstep, check, /model/My.tla, --engine, tlc, --distributed, --host, $(POD_IP)]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          # The server holds the visited set and the queue, which overflow to /tmp.
          resources:
            limits: { cpu: 4, memory: 16Gi }
          volumeMounts:
            - { name: model, mountPath: /model }
      volumes:
        - name: model
          configMap: { name: tlc-model }
---
# Workers find the server by this name. After that, both sides use the pods' addresses and random ports.
apiVersion: v1
kind: Service
metadata:
  name: tlc-server
spec:
  clusterIP: None
  selector: { app: tlc, role: server }
  ports:
    - port: 10997
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tlc-workers
spec:
  replicas: 2
  selector:
    matchLabels: { app: tlc, role: worker }
  template:
    metadata:
      labels: { app: tlc, role: worker }
    spec:
      automountServiceAccountToken: false
      containers:
        - name: worker
          image: lockstep-tlc
          command:
            - java
            - -XX:+UseParallelGC
            - -cp
            - tla2tools.jar
            - -Djava.rmi.server.hostname=$(POD_IP)
            - -Dtlc2.tool.distributed.TLCServer.port=10997
            - tlc2.tool.distributed.TLCWorker
            - tlc-server
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          # A worker starts one thread for each CPU.
          resources:
            limits: { cpu: 4, memory: 8Gi }
---
# Java RMI has no authentication, so only the pods of this run may connect.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: tlc
spec:
  podSelector:
    matchLabels: { app: tlc }
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: { app: tlc }
