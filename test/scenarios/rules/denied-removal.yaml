name: A rule denies a prune and a destroy, also when it was added after the request
rules: [I7]
policy:
  version: 1
  environments:
    production: &production
      approvers:
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
        - { github: alex, aws: "arn:aws:iam::111122223333:user/alex" }
plan: [{ id: db, adapter: neon, op: branch, name: live }]
steps:
  - main: true
  - command: approve $digest
    as: robin
  - command: destroy --env production --branch main
    as: alex
    expect: { status: awaiting }
  - policy:
      version: 1
      environments:
        production:
          <<: *production
          rules: [{ name: keep data, match: { op: neon.branch, action: [delete, replace] }, then: deny }]
  - command: approve $digest
    as: robin
    expect: { code: RULE_DENIED, kind: destroy, status: failed, writes: 0, neon: [live] }
  - command: destroy --env production --branch main
    as: alex
    expect: { exit: 1, code: RULE_DENIED, says: [keep data, live, first edit the rule], writes: 0, managed: 1 }
  - main: true
    plan: []
  - command: prune db --env production --branch main
    as: alex
    expect: { exit: 1, code: RULE_DENIED, kind: prune, writes: 0, neon: [live] }
