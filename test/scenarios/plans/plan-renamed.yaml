name: A renamed plan keeps its resources, its orphans and its completed steps
rules: [I13]
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml }]
  environments:
    production:
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan:
  - &db { id: db, adapter: neon, op: branch }
  - &step { id: invite, adapter: manual, op: step, title: Invite the bot, instructions: Press Invite. }
  - { id: old, adapter: neon, op: branch, name: old }
steps:
  - open: feat
  - command: confirm invite
  - push: true
    plan: [*db, *step]
  - policy:
      version: 1
      plans: [{ name: shop, path: release.plan.yaml }]
      environments:
        production:
          approvers:
            - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
            - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
            - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
  - push: true
    expect:
      status: complete
      writes: 0
      managed: 3
      warnings: []
      lines: { invite: unchanged }
      drift: [{ kind: orphan, line: old }]
  - close: true
    expect: { neon: [] }
