source: https://github.com/vmware-tanzu/velero
symptom: A backup has failed.
cause: The next backup succeeded.
objects:
  Widget/hourly-20300101100000: { status: { phase: PartiallyFailed, errors: 1, completionTimestamp: $AGO(40) } }
  Widget/hourly-20300101103000: { status: { phase: Completed, completionTimestamp: $AGO(12) } }
expect: healthy
