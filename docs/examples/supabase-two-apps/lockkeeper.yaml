version: 1
plans:
  # A pull request that changes nothing under supabase/ gets no branch, and its builds keep the projects' own values.
  - { name: database, path: release.plan.yaml, paths: [supabase] }
environments:
  preview:
    commands: {}
  production:
    approvers: [{ github: your-github-login }]
