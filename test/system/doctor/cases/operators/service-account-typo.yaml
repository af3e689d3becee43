source: https://fluxcd.io/flux/components/kustomize/kustomizations/
symptom: A Kustomization is forbidden to apply its objects.
cause: It misspells the name of its ServiceAccount.
objects:
  ServiceAccount/deployer: {}
  Kustomization/shop:
    spec: { serviceAccountName: deploier }
    status: { conditions: [{ type: Ready, status: "False", message: 'User "system:serviceaccount:$NS:deploier" cannot patch services' }] }
expect: ["spec.serviceAccountName refers to ServiceAccount .*/deploier", '"/spec/serviceAccountName","value":"deployer"']
