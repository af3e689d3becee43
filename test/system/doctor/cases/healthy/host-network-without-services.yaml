source: https://github.com/aws/amazon-vpc-cni-k8s/pull/664
symptom: A pod on the host's network has dnsPolicy ClusterFirst.
cause: It resolves no Service.
objects:
  DaemonSet/aws-node: { pod: { hostNetwork: true } }
expect: healthy
