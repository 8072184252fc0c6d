name: An App that may not read commit statuses releases nothing and names the permission
rules: [P18]
policy:
  version: 1
  environments:
    preview:
      wait_for: [test]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
    chaos: [{ provider: github, on: GET /repos/*/*/commits/*/statuses, fail: { status: 403 } }]
    expect: { writes: 0, problem: { code: CHECKS_UNKNOWN, hint: Commit statuses } }
