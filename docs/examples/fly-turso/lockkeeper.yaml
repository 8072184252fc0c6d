version: 1
environments:
  preview:
    http_hosts: [api.machines.dev, api.turso.tech]
  production:
    approvers: [{ github: your-github-login }]
