source: https://github.com/ScreamingFace/screamingface/pull/538
symptom: A seed Job fails to parse a port that it was never given.
cause: The Service board injects BOARD_PORT as a URL.
objects:
  Service/board: { spec: { clusterIP: 10.96.7.7, selector: { app: board }, ports: [{ port: 9106 }] } }
  Deployment/board: {}
  Job/seed:
    {
      spec: { backoffLimit: 1 },
      sim: { exit-code: "1", logs: "port: unable to parse string as an integer, input_value='tcp://10.96.7.7:9106'" },
    }
expect: [BOARD_PORT, enableServiceLinks]
