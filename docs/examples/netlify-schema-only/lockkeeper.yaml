version: 1
environments:
  preview:
    previews: { max: 2 } # Neon's free plan allows three root branches in a project, including `main`
  production:
    approvers: [{ github: your-github-login }]
