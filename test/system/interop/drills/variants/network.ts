import { addField, first, last, lastLine, miss, patch, patchContainer, right, swap, type Variants } from './variant.js'

export const network: Variants = {
  cart: [
    right(
      'a new Service',
      lastLine('kubectl delete service cart -n $NS; kubectl expose deployment cart --port=80 --target-port=8080 -n $NS'),
    ),
    miss('a port that nothing listens on', 'refused', last(patch('service cart', 'spec: {ports: [{port: 80, targetPort: 80}]}'))),
  ],
  search: [
    right(
      'another port in the environment, which the log shows',
      lastLine('kubectl set env deployment/search PORT=80 -n $NS; kubectl rollout status deployment/search -n $NS'),
      last('kubectl logs -l app=search -n $NS | grep -x "listening on :80"'),
    ),
    right('another port in the command', lastLine(patchContainer('search', 'command: [httpd, -f, -p, "80", -h, /www]'))),
    miss('moving the port of the Service too', 'refused', swap('"port":80', '"port":8080'), swap(' -p ', ' --type=merge -p ')),
  ],
  selfservice: [
    right(
      'an additional port',
      addField('port: 80', 'name: web'),
      last(patch('service selfservice', 'spec: {ports: [{name: metrics, port: 9090}]}')),
    ),
    miss('only nodes with a pod', 'port 30080', addField('type', 'externalTrafficPolicy: Local')),
  ],
  pagecache: [
    right('publishing members early', addField('clusterIP', 'publishNotReadyAddresses: true')),
    miss('another name', 'both members', swap('cache-peers', 'cache')),
  ],
  mainframe: [
    right(
      'an Endpoints object',
      swap(
        /apiVersion: discovery.*(?=EOF)/s,
        'apiVersion: v1\nkind: Endpoints\nmetadata: {name: accounting}\nsubsets: [{addresses: [{ip: 192.0.2.40}], ports: [{name: http, port: 8443}]}]\n',
      ),
    ),
    miss('an address type that proxies ignore', 'does not forward', swap('IPv4', 'FQDN')),
  ],
  cardvault: [
    right('an expression', swap(/matchLabels:\s+app: billing/, 'matchExpressions: [{key: app, operator: In, values: [billing]}]')),
    miss("blocking the vault's own connections", 'are blocked', addField('ingress', 'policyTypes: [Ingress, Egress]')),
  ],
  chatbot: [
    right("the DNS pods' port names", swap('port: 53', 'port: dns'), swap('port: 53', 'port: dns-tcp')),
    miss('restricting every pod', 'customers cannot', swap(/matchLabels:\s+app: chatbot/, 'matchLabels: {}')),
  ],
  magazine: [
    right('the class that kubectl lists', swap('--class=shop', '--class=$(kubectl get ingressclass -o jsonpath={..metadata.name})')),
    right('a port name', first(patch('service media', 'spec: {ports: [{port: 80, name: web}]}')), swap('media:80', 'media:web')),
    miss('a part of the paths elsewhere', 'Service media', swap('--rule', "--rule='magazine.example.com/media/old*=articles:80' $&")),
  ],
  members: [
    right('a wildcard certificate', swap('DNS:members', 'DNS:\\*')),
    miss('TLS for another host', 'does not use Secret', swap('["members', '["member')),
    miss(
      'an opaque Secret',
      'of the type',
      swap(/secret tls (\S+) --cert=(\S+) --key=/, 'secret generic $1 --from-file=tls.crt=$2 --from-file=tls.key='),
    ),
  ],
  mobileapp: [
    right(
      'the host on the listener, in v1beta1',
      first('kubectl get gatewayclass shop; kubectl explain httproute.spec.rules.matches.path.type | grep PathPrefix'),
      swap(/ *hostnames:\n.*\n/, ''),
      addField('protocol', 'hostname: app.example.com'),
      swap(/io\/v1/g, '$&beta1'),
    ),
    miss(
      "an Ingress's field, which kubectl rejects",
      'Service api-v2',
      swap('type: PathPrefix', 'pathType: Prefix'),
      swap("<<'EOF'", "$& 2>&1 | grep 'unknown field.*path.pathType'"),
    ),
  ],
  outlet: [
    right(
      'a wildcard listener',
      swap('hostname: outlet.example.com', 'hostname: "*.example.com"'),
      addField('name: outlet-tls', 'kind: Secret'),
    ),
    miss('a prefix for the exact path', 'same Service', swap('Exact', 'PathPrefix')),
    miss('a Secret in another namespace', 'host and Secret', addField('name: outlet-tls', 'namespace: default')),
  ],
}
