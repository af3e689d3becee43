source: https://github.com/authelia/authelia/issues/2253
symptom: A server cannot parse its port.
cause: The Service login injects LOGIN_PORT as a URL.
objects:
  Service/login: { spec: { clusterIP: 10.96.7.8, selector: { app: login }, ports: [{ port: 9091 }] } }
  Deployment/login: { sim: { exit-code: "1", logs: 'cannot parse ''port'' as int: parsing "tcp://10.96.7.8:9091": invalid syntax' } }
expect: [LOGIN_PORT, enableServiceLinks]
