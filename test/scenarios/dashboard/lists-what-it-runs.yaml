name: After a failed release, the dashboard lists the command that its checkbox would run
policy:
  version: 1
  environments:
    production:
      commands: {}
      drift: { enabled: true, schedule: 1h }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
      slack: { channel: C0RELEASES }
plan:
  - &env { id: env, adapter: vercel, op: env, target: production, values: { MODE: a }, environments: [production] }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - jobs: [apply-failed]
  - main: true
    plan:
      - { <<: *env, values: { MODE: b, NEW: one } }
      - { id: deploy, adapter: command, op: run, run: ./deploy, depends_on: [env], environments: [production] }
  - command: approve $digest
    as: robin
    expect:
      says: [rolled back in part, changes not undone]
      card: ["not undone: update `Vercel variable MODE", "rolled back: create `Vercel variable NEW"]
  - schedule: 60
    expect: { dashboard: ["1 to run", "runs 1", "run `command.run`, line `deploy`"] }
