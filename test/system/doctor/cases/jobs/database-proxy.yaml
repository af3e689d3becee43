source: https://github.com/DefectDojo/django-DefectDojo/issues/7235
symptom: An initializer never completes.
cause: The database proxy keeps running.
objects:
  Job/init:
    {
      pod: { restartPolicy: OnFailure, containers: [{ name: cloudsql-proxy, image: proxy }, { name: main, image: init }] },
      sim: { cloudsql-proxy.exit-after: 100h },
    }
expect: [cloudsql-proxy]
