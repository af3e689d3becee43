module quorate.dev/versions/kubectl

go 1.26.0
