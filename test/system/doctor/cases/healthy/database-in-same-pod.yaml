source: https://github.com/kubernetes/website/issues/8815
symptom: A log shows a refused connection to localhost.
cause: The database in the same pod started a moment later.
objects:
  Deployment/driver:
    {
      pod: { containers: [{ name: driver, image: driver }, { name: mongo, image: mongo, ports: [{ containerPort: 27017 }] }] },
      sim: { driver.logs: "MongoNetworkError: connect ECONNREFUSED 127.0.0.1:27017\nconnected" },
    }
expect: healthy
