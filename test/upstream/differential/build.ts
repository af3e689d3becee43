/** Builds the Kubernetes components that the tests in this folder compare Quorate with. */
import { buildBinaries } from '../../support/kubernetes/binaries.js'

buildBinaries(['etcd', 'kube-apiserver'])
