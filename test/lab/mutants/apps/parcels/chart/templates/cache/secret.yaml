apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-cache-auth
type: Opaque
data:
  password: {{ .Values.cache.password | b64enc }}
  authfile: {{ printf "%s:%s\n" .Values.cache.username .Values.cache.password | b64enc }}
