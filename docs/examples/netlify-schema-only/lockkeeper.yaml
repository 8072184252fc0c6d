version: 1
environments:
  production:
    approvers: [{ github: your-github-login }]
