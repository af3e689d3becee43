source: https://github.com/BookStackApp/BookStack/issues/3498
symptom: A correct password is rejected.
cause: The Secret's value was encoded with a trailing newline.
objects:
  Secret/login: { data: { password: aHVudGVyMgo= } }
  Deployment/wiki:
    {
      container: { env: [{ name: DB_PASSWORD, valueFrom: { secretKeyRef: { name: login, key: password } } }] },
      sim: { exit-code: "1", logs: "SQLSTATE[HY000] [1045] Access denied for user 'wiki'@'10.244.1.7' (using password: YES)" },
    }
expect: [login, newline|line break]
