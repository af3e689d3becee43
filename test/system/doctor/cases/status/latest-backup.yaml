source: https://github.com/vmware-tanzu/velero
symptom: There is no backup of last night.
cause: The storage location is missing.
objects:
  Widget/nightly-20300101: { status: { phase: Completed, completionTimestamp: $AGO(1740) } }
  Widget/nightly-20300102: { status: { phase: FailedValidation, validationErrors: [storage not found], completionTimestamp: $AGO(300) } }
expect: ["^Widget [^|]*storage not found"]
