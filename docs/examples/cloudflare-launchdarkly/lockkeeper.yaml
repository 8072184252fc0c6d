version: 1
environments:
  preview:
    http_hosts: [sentry.io]
  production:
    approvers: [{ github: your-github-login }]
