version: 1
environments:
  preview:
    commands: {}
    http_hosts: [api.machines.dev]
  production:
    approvers: [{ github: your-github-login }]
