version: 1
environments:
  preview:
    http_hosts: [shop.us.auth0.com]
  production:
    approvers: [{ github: your-github-login }]
