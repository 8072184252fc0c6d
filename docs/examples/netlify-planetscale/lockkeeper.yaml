version: 1
environments:
  preview:
    http_hosts: [api.stripe.com]
  production:
    approvers: [{ github: your-github-login }]
