version: 1
environments:
  production:
    approvers: [{ github: your-github-login }]
    http_hosts: [api.render.com, api.cloudflare.com, api.datadoghq.com]
