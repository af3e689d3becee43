/** The ingress controllers and proxies that do not get requests to their backends. */
import type { Rule } from './failure-kind.js'

const showEndpoints = 'kubectl get endpointslices -A'

export const ingressRules: readonly Rule[] = [
  {
    id: 'ingress-class',
    patterns: [/ingress does not contain a valid IngressClass|ingress class annotation is not equal/],
    // A cluster can have several controllers.
    canPass: true,
    explain: () => ({
      cause: 'ignores an Ingress that does not have its class',
      remedy: "Set spec.ingressClassName of the Ingress to this controller's IngressClass.",
      commands: ['kubectl get ingressclasses'],
    }),
  },
  {
    id: 'backend-missing',
    patterns: [
      /Error obtaining Endpoints for Service .{0,300}no object matching key|Cannot create service.{0,40}service (?:port )?not found|could not find (?:service|port) "/,
      /<error: (?:endpoints|services) "(?!default-http-backend")[\w-]{1,63}" not found>/,
    ],
    canPass: true,
    explain: () => ({
      cause: 'has an Ingress whose backend names a Service or port that does not exist',
      remedy: "Set the backend to the name and port of a Service in the Ingress's own namespace.",
      commands: ['kubectl get ingresses,services -A'],
    }),
  },
  {
    id: 'no-default-backend',
    patterns: [/<error: endpoints "default-http-backend" not found>/],
    canPass: true,
    isGeneral: true,
    explain: () => ({
      cause: 'has an Ingress without a default backend, which is harmless, although an older kubectl prints an error for it',
      remedy: 'If the Ingress does not work, check that an ingress controller runs, and that ingressClassName names its class.',
      commands: ['kubectl get ingressclasses'],
    }),
  },
  {
    id: 'ingress-certificate',
    patterns: [/local SSL certificate \S+ was not found|Error configuring TLS.{0,40}secret \S+ does not exist/],
    canPass: true,
    explain: () => ({
      cause: 'serves its default certificate, because the TLS Secret of an Ingress is missing or invalid',
      remedy:
        "Create the Secret with tls.crt and tls.key in the Ingress's own namespace. If cert-manager should issue it, fix the error of its Certificate.",
    }),
  },
  {
    id: 'proxy-protocol',
    patterns: [/broken header.{0,1000}while reading PROXY protocol/],
    canPass: true,
    explain: () => ({
      cause: 'expects the PROXY protocol from a client that does not send it',
      remedy:
        'Turn the PROXY protocol on or off at both the load balancer and the proxy. Clients in the cluster must then also go through the load balancer.',
    }),
  },
  {
    id: 'header-too-large',
    patterns: [/upstream sent too big header/],
    canPass: true,
    explain: () => ({
      cause: "has a backend whose response headers, often cookies, exceed the proxy's buffer",
      remedy:
        'Raise proxy_buffer_size. For ingress-nginx, set the annotation nginx.ingress.kubernetes.io/proxy-buffer-size to 16k or more.',
    }),
  },
  {
    id: 'host-not-allowed',
    patterns: [/Invalid HTTP_HOST header|Blocked hosts?: |Access through untrusted domain/],
    canPass: true,
    isGeneral: true,
    isForPods: true,
    explain: () => ({
      cause: 'rejects a request whose Host header is not in its list of allowed hosts',
      remedy: "If the name is yours, add it to that list. A probe sends the pod's IP address, so set an allowed Host in its httpHeaders.",
    }),
  },
  {
    id: 'no-backend',
    facts: ['no-backend'],
    canPass: true,
    explain: () => ({
      cause: 'has no working backend for its requests',
      remedy: "Check that the backend's pods are ready, and that the selector and targetPort of its Service match them.",
      commands: [showEndpoints],
    }),
  },
  {
    id: 'backend-closes',
    patterns: [/upstream prematurely closed|reset by peer\) while reading response header|upstream connect error or disconnect\/reset/],
    canPass: true,
    explain: () => ({
      cause: 'has a backend that closes the connection before it responds',
      remedy:
        "Check the backend's pods for restarts. The Service's targetPort and the protocol (HTTP, HTTPS, gRPC or a mesh's mutual TLS) must fit the backend, and its keep-alive timeout must be longer than the proxy's.",
      commands: ['kubectl get pods -A', showEndpoints],
    }),
  },
  {
    id: 'backend-slow',
    patterns: [/upstream timed out.{0,60}while reading/],
    canPass: true,
    explain: () => ({
      cause: "has a backend that responds later than the proxy's timeout",
      remedy:
        'Make the backend faster, or raise the timeout. For ingress-nginx, set the annotation nginx.ingress.kubernetes.io/proxy-read-timeout on the Ingress.',
    }),
  },
  {
    id: 'request-too-large',
    patterns: [/413 (?:Request Entity|Payload) Too Large|client intended to send too large body/i],
    canPass: true,
    explain: () => ({
      cause: "has a request that exceeds a proxy's limit on the size of bodies",
      remedy:
        'Raise that limit in the proxy. For ingress-nginx, set the annotation nginx.ingress.kubernetes.io/proxy-body-size on the Ingress.',
      commands: ['kubectl get ingresses -A'],
    }),
  },
]
