source: https://fluxcd.io/flux/cheatsheets/troubleshooting/
symptom: No Kustomization is applied.
cause: The GitRepository misspells the name of its Secret.
objects:
  Secret/git-login: {}
  GitRepository/platform:
    spec: { secretRef: { name: git-logni } }
    status: { conditions: [{ type: Ready, status: "False", message: 'secrets "git-logni" not found' }] }
  Kustomization/storage:
    spec: { sourceRef: { kind: GitRepository, name: platform } }
    status: { conditions: [{ type: Ready, status: "False", message: source is not ready }] }
  Kustomization/shop:
    spec: { dependsOn: [{ name: storage }] }
    status: { conditions: [{ type: Ready, status: "False", message: dependency is not ready }] }
expect: ["^GitRepository", "git-logni", "but git-login does"]
