{{/* The labels of a component, in flow style. The argument is (list $ COMPONENT). */}}
{{- define "parcels.labels" -}}
{ release: {{ (first .).Release.Name }}, component: {{ last . }} }
{{- end }}

{{/* The full DNS name of a component's Service. The argument is (list $ COMPONENT). */}}
{{- define "parcels.host" -}}
{{ (first .).Release.Name }}-{{ last . }}.{{ (first .).Release.Namespace }}.svc.cluster.local
{{- end }}
