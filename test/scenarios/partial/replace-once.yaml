name: A run that waits after it replaced a resource does not replace it again
policy:
  version: 1
  environments:
    preview: { stacks: {} }
    production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
plan:
  - { id: env, adapter: vercel, op: env, values: { A: "1" } }
  - { id: net, adapter: terraform, op: root, path: infra/net, variables: { a: "1" }, depends_on: [env] }
settings: { vercel: { outcome: READY } }
steps:
  - open: feat
  - edit: [{ vercel.set: { key: A, branch: feat, value: theirs } }]
  - command: apply --only net --replace thing.a --reconcile
    chaos: [{ provider: vercel, on: POST /v13/deployments, fail: { status: 429, retryAfter: 7200 } }]
    expect: { status: partial, lines: { net: applied }, says: [lockkeeper run retry, "!same command"] }
  - schedule: 125
    expect: { status: complete, round: 2, lines: { net: unchanged } }
