source: https://github.com/kubernetes/kubernetes/issues/57801
symptom: A private image cannot be pulled despite a pull Secret.
cause: The Secret's server lacks the registry's port.
objects:
  Secret/regcred:
    {
      type: kubernetes.io/dockerconfigjson,
      stringData: { .dockerconfigjson: '{"auths":{"https://private.example.com/":{"auth":"YTpi"}}}' },
    }
  Deployment/api:
    {
      container: { image: "private.example.com:5000/api:1" },
      pod: { imagePullSecrets: [{ name: regcred }] },
      sim:
        {
          image-pull-error: "pull access denied, repository does not exist or may require authorization: authorization failed: no basic auth credentials",
        },
    }
expect: [regcred, "private.example.com:5000"]
