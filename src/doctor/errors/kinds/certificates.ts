/** The TLS connections that fail. */
import { installationOf, worksOn } from '../components/installations.js'
import { inPod, isComponent } from './advice.js'
import type { LoggedError, Rule } from './failure-kind.js'
import { isApiServer, newKubeconfig, serverText } from './servers.js'

const facts = ['untrusted-certificate'] as const

const onNode = ({ distribution }: LoggedError, command: string): readonly string[] => (worksOn(distribution, command) ? [command] : [])

export const certificateRules: readonly Rule[] = [
  {
    id: 'acme-challenge',
    patterns: [
      /Waiting for HTTP-01 challenge propagation|propagation check failed.{0,60}(?:wrong status code|self check)|failed to perform self check GET/i,
    ],
    canPass: true,
    explain: () => ({
      cause: 'gets no certificate, because the URL of its HTTP-01 challenge does not lead to the solver',
      remedy:
        "Point the domain's DNS record at the ingress controller, allow port 80, and use that controller's class in the issuer. Pods must also reach the public address, which hairpin NAT or the PROXY protocol can prevent. A DNS-01 challenge avoids all that.",
      commands: ['kubectl get ingresses -A'],
    }),
  },
  {
    id: 'acme-dns-challenge',
    patterns: [/DNS record for "\S+" not yet propagated/],
    canPass: true,
    explain: () => ({
      cause: 'gets no certificate, because it does not see the TXT record of its DNS-01 challenge',
      remedy:
        'If that lasts, check that the record is in the public zone of the domain. If the cluster sees a private zone, start cert-manager with --dns01-recursive-nameservers-only and public servers in --dns01-recursive-nameservers.',
    }),
  },
  {
    id: 'acme-rate-limit',
    patterns: [/acme:error:rateLimited/],
    explain: () => ({
      cause: 'gets no certificate, because it has reached a rate limit of its ACME server',
      remedy:
        "Wait for the limit to end, and test with the staging server. Keep the certificate's Secret between installations, and let only one Certificate write to it.",
    }),
  },
  {
    id: 'certificate-pending',
    patterns: [/Issuing certificate as Secret does not exist|Waiting for CertificateRequest "\S+" to complete/],
    canPass: true,
    isGeneral: true,
    explain: () => ({
      cause: 'waits for its issuer to sign a certificate',
      remedy:
        'If that lasts, the CertificateRequest, Order or Challenge has the reason. Usually, issuerRef has the wrong name or kind (Issuer or ClusterIssuer), or the domain does not lead to the cluster.',
      commands: ['kubectl describe certificaterequests,orders,challenges -A'],
    }),
  },
  {
    id: 'key-mismatch',
    patterns: [
      /private key (?:type )?does not match public key|key values mismatch|failed to find any PEM data|PEM routines:\w*:no start line/,
    ],
    explain: () => ({
      cause: 'has a certificate and a key that are empty, not in PEM format or not a pair',
      remedy:
        'Provide a matching pair. Create a Secret for it with "kubectl create secret tls", which checks the files and encodes them exactly once.',
    }),
  },
  {
    id: 'keystore',
    patterns: [/[Kk]eystore (?:password was incorrect|was tampered with)|Invalid keystore format|trustAnchors parameter must be non-empty/],
    explain: () => ({
      cause: 'cannot open its Java keystore or truststore',
      remedy:
        'Correct its path, its type (JKS or PKCS12) and its password, which must have no final newline. Create its Secret with --from-file, which keeps the binary file intact.',
    }),
  },
  {
    id: 'certificate-not-yet-valid',
    facts,
    patterns: [/current time (?<now>\S{1,40}) is before (?<start>[\w:+-]{1,40})|certificate is not yet valid|CertificateNotYetValid/],
    explain: (_, { now, start }) => ({
      cause: `rejects a certificate that is not valid yet by its clock${start ? `, which shows ${now} instead of ${start} or later` : ''}`,
      remedy: 'Synchronize the clocks of the nodes and of the host that issued the certificate.',
      commands: ['timedatectl'],
    }),
  },
  {
    id: 'certificate-expired',
    facts,
    patterns: [/expired|validity check failed/i],
    explain(error) {
      const cause = `cannot connect to ${serverText(error)}, because a certificate has expired`
      if (isComponent(error)) {
        const remedy = `${installationOf(error.distribution, undefined).renew} If none has expired, check the clock.`
        return { cause, remedy, commands: onNode(error, 'kubeadm certs check-expiration') }
      }
      const remedy = 'Renew the certificate, and restart the server that uses it. If it has not expired, correct the clock.'
      const isControlPlane = isApiServer(error) || (error.distribution === 'kubeadm' && error.writer !== 'application')
      if (!isControlPlane) return { cause, remedy: `${remedy} In a cluster, it is usually in a Secret of the type kubernetes.io/tls.` }
      const isKubeadm = (error.distribution ?? 'kubeadm') === 'kubeadm'
      const withKubeadm = isKubeadm
        ? ' With kubeadm, run "kubeadm certs renew all" on each control plane node, and restart the control plane.'
        : ''
      return { cause, remedy: `${remedy}${withKubeadm} ${newKubeconfig(error)}` }
    },
  },
  {
    id: 'kubelet-certificate',
    facts,
    patterns: [/:10250\b/],
    explain: () => ({
      cause: "rejects the kubelet's serving certificate, which by default is self-signed and lacks the node's IP address",
      remedy:
        "Set serverTLSBootstrap: true in each kubelet's configuration, and approve the requests. In a test cluster, the client can skip the check instead, as metrics-server does with --kubelet-insecure-tls, and the API server without --kubelet-certificate-authority.",
      commands: ['kubectl get csr'],
    }),
  },
  {
    id: 'kubelet-without-certificate',
    patterns: [/(?:error dialing backend|:10250\b).{0,400}remote error: tls: internal error/],
    explain: () => ({
      cause: 'cannot connect to a kubelet that has no serving certificate',
      remedy: "Check the node's pending CertificateSigningRequest, and approve it. With serverTLSBootstrap, Kubernetes does not do that.",
      commands: ['kubectl get csr'],
    }),
  },
  {
    id: 'certificate-name',
    facts,
    patterns: [
      /certificate is valid for .{1,600}?, not (?<name>[\w.:-]{0,200}\w)/,
      /cannot validate certificate for (?<name>[\w.:-]{1,60}) because/,
      /"(?<name>[\w.:-]{1,60})" does not match any of DNSNames/,
      /wanted to match (?<name>[\w.-]{0,200}\w)/,
      /altnames|subject (?:alternative|name)|hostname mismatch|Common Name field/i,
    ],
    explain(error, { name = 'the name that it connects to' }) {
      const elsewhere = isComponent(error)
        ? "The server's address may have changed."
        : "A Service needs NAME.NAMESPACE.svc. An ingress controller serves its default certificate if the Ingress's TLS Secret is missing or lacks the host."
      const place =
        isApiServer(error) && !isComponent(error)
          ? 'For the API server, that is apiServer.certSANs with kubeadm, and --tls-san with k3s or RKE2.'
          : elsewhere
      return {
        cause: `rejects a certificate whose subject alternative names (SANs) lack ${name}`,
        remedy: `Connect with a name that the certificate has, or issue it again with that name. ${place}`,
      }
    },
  },
  {
    id: 'unknown-ca',
    facts,
    patterns: [
      /unknown authority|self.signed|PKIX path building|certification path|issuer cert|first cert|not trusted|verif(?:y|ication).failed|system roots/i,
    ],
    explain(error) {
      // A server logs this about a client.
      if (error.line.includes('TLS handshake error from')) return undefined
      const cause = `does not trust the CA that signed the certificate of ${serverText(error)}`
      if (isComponent(error)) {
        const remedy =
          'Compare its CA with that of the server. Its kubeconfig or CA file may be left from an earlier cluster, or a proxy may intercept the connection.'
        return { cause, remedy, commands: onNode(error, 'openssl x509 -noout -fingerprint -sha256 -in /etc/kubernetes/pki/ca.crt') }
      }
      if (isApiServer(error)) {
        const remedy = `Its CA may be left from an earlier cluster, or a proxy intercepts the connection. ${newKubeconfig(error)} A client in a pod must trust /var/run/secrets/kubernetes.io/serviceaccount/ca.crt.`
        return { cause, remedy, commands: ['kubectl config view --minify'] }
      }
      const step =
        'mount the CA from a ConfigMap, and point SSL_CERT_FILE or the setting of the application at it. For a public server, the image may lack the package ca-certificates.'
      const remedy =
        'Add that CA, or that of a proxy that inspects TLS, to its trust store, and check that the server sends its whole chain.'
      return { cause, remedy: `${remedy} ${inPod(error, step)}` }
    },
  },
  {
    id: 'other-protocol',
    facts: ['other-protocol'],
    canPass: true,
    explain: () => ({
      cause: 'has a connection on which one side uses TLS and the other does not',
      remedy:
        "Make the scheme and port in the client's URL fit the server. Also check the scheme of probes, the backend protocol of an Ingress, and the TLS mode of a service mesh.",
    }),
  },
  {
    id: 'certificate-rejected',
    patterns: [
      /remote error: tls: (?:bad certificate|unknown certificate|certificate required)|fatal alert: (?:bad_certificate|certificate_unknown|unknown_ca)|alert (?:bad certificate|unknown ca)/,
    ],
    canPass: true,
    isGeneral: true,
    explain: () => ({
      cause: 'has a certificate that the other side of a connection rejects, or sends none',
      remedy:
        'Make the other side trust the CA that signed it, or issue it again from a CA that the other side trusts, with the name that it uses. For a webhook, that CA is the caBundle of its configuration.',
    }),
  },
]
