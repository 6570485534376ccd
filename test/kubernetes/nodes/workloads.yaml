# What the guide does not show. The annotation on the namespace injects all of these pods.
apiVersion: v1
kind: Namespace
metadata:
  name: more
  annotations: { consul.hashicorp.com/connect-inject: "true" }
---
# An application with two ports in its Service, a third outside it, and a probe of each kind.
apiVersion: v1
kind: Pod
metadata: { name: ports, namespace: more, labels: { app: ports } }
spec:
  containers:
    - name: app
      image: lictor:dev
      command:
        - node
        - -e
        - |
          process.on('SIGTERM', () => process.exit());
          for (const port of [8080, 9090, 7070]) http.createServer((_, answer) => answer.end(`port ${port}\n`)).listen(port);
          const serving = Buffer.from('00000000020801', 'hex');
          require('node:http2').createServer((_, answer) => {
            answer.setHeader('content-type', 'application/grpc');
            answer.addTrailers({ 'grpc-status': 0 });
            answer.end(serving);
          }).listen(5050);
      ports: [{ name: http, containerPort: 8080 }, { name: admin, containerPort: 9090 }]
      startupProbe: { tcpSocket: { port: admin }, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 120 }
      readinessProbe: { grpc: { port: 5050 }, periodSeconds: 2, timeoutSeconds: 5 }
      livenessProbe: { httpGet: { port: http }, periodSeconds: 2, timeoutSeconds: 10, failureThreshold: 10 }
---
apiVersion: v1
kind: Service
metadata: { name: ports, namespace: more }
spec:
  selector: { app: ports }
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: admin, port: 9090, targetPort: admin }
---
# A TCP probe of a closed port has to fail, although the sidecar accepts connections at every port.
apiVersion: v1
kind: Pod
metadata:
  name: envoy
  namespace: more
  annotations: { consul.hashicorp.com/proxy: envoy, consul.hashicorp.com/connect-service: envoy }
spec:
  containers:
    - name: app
      image: busybox:1.37
      command: [sh, -c, "trap exit TERM; sleep infinity & wait"]
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
---
apiVersion: consul.hashicorp.com/v1alpha1
kind: ServiceIntentions
metadata: { name: ports, namespace: more }
spec:
  destination: { name: ports }
  sources: [{ name: client, namespace: shop, action: allow }, { name: envoy, action: allow }, { name: report, action: allow }]
---
apiVersion: consul.hashicorp.com/v1alpha1
kind: ServiceIntentions
metadata: { name: ports-admin, namespace: more }
spec:
  destination: { name: ports-admin }
  sources: [{ name: client, namespace: shop, action: allow }]
---
# The namespace shop holds this name.
apiVersion: v1
kind: Pod
metadata:
  name: impostor
  namespace: more
  annotations: { consul.hashicorp.com/connect-service: client }
spec:
  containers: [{ name: app, image: "busybox:1.37", command: [sh, -c, "trap exit TERM; sleep infinity & wait"] }]
