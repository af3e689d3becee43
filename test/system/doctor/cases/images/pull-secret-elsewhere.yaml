source: https://github.com/kubernetes/kubernetes/issues/20786
symptom: A private image cannot be pulled.
cause: The pull Secret is in another namespace.
objects:
  Namespace/$NS-ci: {}
  Secret/$NS-ci/regcred:
    { type: kubernetes.io/dockerconfigjson, stringData: { .dockerconfigjson: '{"auths":{"registry.example.com":{"auth":"YTpi"}}}' } }
  Deployment/api:
    {
      pod: { imagePullSecrets: [{ name: regcred }] },
      sim: { image-pull-error: "failed to authorize: failed to fetch anonymous token: unexpected status: 401 Unauthorized" },
    }
expect: [regcred, not exist|missing|$NS-ci]
