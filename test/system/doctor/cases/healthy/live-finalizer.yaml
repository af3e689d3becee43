source: https://github.com/libopenstorage/stork/issues/275
symptom: A custom resource has a finalizer.
cause: It is not being deleted.
objects:
  Widget/backup: { metadata: { finalizers: [example.com/cleanup] } }
expect: healthy
