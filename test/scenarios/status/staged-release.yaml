name: Status and the dashboard show what a release has written while it waits for its next approval
policy:
  version: 1
  environments:
    production:
      stacks: {}
      drift: { enabled: true }
      approvers: [{ github: robin, aws: "arn:aws:iam::111122223333:user/robin" }]
plan:
  - { id: db, adapter: neon, op: branch, name: live, environments: [production] }
  - { id: env, adapter: vercel, op: env, target: production, values: { MODE: live }, environments: [production] }
  - {
      id: app,
      adapter: terraform,
      op: root,
      path: infra/app,
      variables: { a: { from: db.branch_id } },
      environments: [production],
    }
steps:
  - main: true
    expect:
      {
        status: awaiting,
        dashboard: [Before you approve run, Release of, promotes main automatically, "!It has already written"],
      }
  - command: approve $digest
    as: robin
    expect: { status: awaiting, neon: [live] }
  - command: status
    expect: { says: ["It has already written to `db`", Needs 1 approval] }
  - command: approve $digest
    as: robin
    expect: { status: complete, dashboard: "!Before you approve" }
