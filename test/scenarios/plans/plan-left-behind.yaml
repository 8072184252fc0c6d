name: A plan that leaves the policy with resources is named in a warning
rules: [I13]
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }, { name: data, path: data.plan.yaml }]
  environments: &environments
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - open: feat
    files:
      data.plan.yaml: |
        version: 1
        providers: { neon: { project: calm-river-12345678 }, vercel: { project: storefront, team: team_7GhJk2LmNp4QrSt6UvWx8YzA } }
        changes: [{ id: db, adapter: neon, op: branch }]
  - policy:
      version: 1
      plans: [{ name: main, path: release.plan.yaml }, { name: renamed, path: data.plan.yaml }]
      environments: *environments
  - command: apply --pr 1 --plan release.plan.yaml
    expect: { warnings: [{ code: PLAN_LEFT_BEHIND, hint: Plan renamed has its file }] }
  - policy:
      version: 1
      plans: [{ name: main, path: release.plan.yaml }]
      environments:
        production:
          approvers:
            - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
            - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
            - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
  - push: true
    expect:
      status: complete
      warnings: [{ code: PLAN_LEFT_BEHIND, says: Plan data, hint: lockkeeper resource move --all --to main }]
  - command: move db --to main --plan data --as Not.An.Id
    expect: { code: USAGE, says: is not a line id }
  - command: move --all --to main --plan data
    expect: { status: complete, requests: 0 }
  - push: true
    expect: { warnings: [], drift: [{ kind: orphan, line: db }] }
