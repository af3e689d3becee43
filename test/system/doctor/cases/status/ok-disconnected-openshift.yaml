source: https://github.com/openshift/cluster-version-operator
symptom: The cluster cannot look for updates.
cause: It has no internet access on purpose.
objects:
  Widget/version:
    status:
      conditions:
        - { type: Available, status: "True" }
        - { type: Failing, status: "False" }
        - { type: RetrievedUpdates, status: "False", reason: RemoteFailed, message: Unable to retrieve available updates }
expect: healthy
