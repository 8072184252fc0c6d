name: A check that never starts times out, and the sweep finds its late success
rules: [P18]
policy:
  version: 1
  environments:
    preview:
      wait_for: [test]
      wait_for_timeout: 20m
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
  - schedule: 15
    expect: { check: { title: Waiting for checks } }
  - schedule: 15
    expect:
      problem: { code: CHECKS_TIMEOUT, says: "within 20 minutes: `test` has not started" }
      comment: CHECKS_TIMEOUT
  - ciCheck: { name: test }
    unheard: true
  - schedule: 15
    expect: { status: complete, neon: [preview], comment: "!CHECKS_TIMEOUT" }
