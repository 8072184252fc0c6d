version: 1
environments:
  preview:
    http_hosts: [api.resend.com]
  production:
    approvers: [{ github: your-github-login }]
