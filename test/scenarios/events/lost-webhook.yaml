name: An open pull request whose webhook never came is found by the schedule
rules: [P6]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.git.branch}" }
steps:
  - open: known
  - open: feat
    unheard: true
  - schedule: 15
    expect: { status: complete, neon: [feat, known] }
