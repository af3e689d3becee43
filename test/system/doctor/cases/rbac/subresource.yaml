source: https://github.com/flanksource/config-db/issues/259
symptom: A scraper cannot run commands in pods.
cause: Its Role covers pods but not pods/exec.
objects:
  ServiceAccount/scraper: {}
  Role/scraping: { rules: [{ apiGroups: [""], resources: [pods], verbs: [get, list, create] }] }
  RoleBinding/scraping: { roleRef: { kind: Role, name: scraping }, subjects: [{ kind: ServiceAccount, name: scraper, namespace: $NS }] }
  Deployment/scraper:
    {
      pod: { serviceAccountName: scraper },
      sim:
        {
          exit-code: "1",
          logs: 'failed to execute command: pods "postgresql-0" is forbidden: User "system:serviceaccount:$NS:scraper" cannot create resource "pods/exec" in API group "" in the namespace "$NS", stdout= stderr=',
        },
    }
expect: [scraping, pods/exec]
