source: https://fluxcd.io/flux/components/kustomize/kustomizations/
symptom: A pod waits for a ConfigMap that was deleted.
cause: The Kustomization that would restore it is suspended.
objects:
  Kustomization/shop:
    spec: { suspend: true }
    status: { inventory: { entries: [{ id: $NS_settings__ConfigMap }, { id: $NS_web_apps_Deployment }] } }
  Deployment/web: { container: { envFrom: [{ configMapRef: { name: settings } }] } }
expect: ["^ConfigMap .*/settings does not exist: Kustomization .* is suspended", "/spec/suspend"]
