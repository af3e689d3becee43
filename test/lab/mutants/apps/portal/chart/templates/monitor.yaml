apiVersion: apps/v1
kind: Deployment
metadata: { name: monitor }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: monitor } }
  template:
    metadata: { labels: { app.kubernetes.io/name: monitor } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
        - name: monitor
          image: {{ .Values.image }}
          command:
            - sh
            - -c
            - |
              while sleep 2; do
                timeout 3 wget -q -O - http://portal-gateway/ | grep -q 'Account overview' || echo "check failed: http://portal-gateway/"
              done
