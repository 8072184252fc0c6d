version: 1
plans:
  - { name: schema, path: release.plan.yaml, paths: [packages/db/schema] }
environments:
  preview:
    commands: {}
  production:
    approvers: [{ github: your-github-login }]
