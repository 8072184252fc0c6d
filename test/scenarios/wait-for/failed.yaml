name: A failed check stops the commit, and a successful re-run continues it
rules: [P18]
secrets: { LEAKED: canary-in-a-check-title-0001 }
policy:
  version: 1
  environments:
    production:
      wait_for: [test, image]
      approvers:
        - { github: kim, aws: "arn:aws:iam::111122223333:user/kim" }
        - { github: robin, aws: "arn:aws:iam::111122223333:user/robin" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - main: { author: kim, message: Add the database }
  - command: status
    expect: { says: [“Add the database”, Waits for checks, "`test` has not started"] }
  - ciCheck: { name: test, state: failure, title: canary-in-a-check-title-0001 }
    expect:
      status: failed
      problem: { code: CHECKS_FAILED, says: "`test` failed", hint: starts again by itself }
      check: { conclusion: failure, title: Checks did not pass, says: “Add the database” }
  - command: status
    expect: { says: [Stopped, "`test` failed", starts again by itself] }
  - ciCheck: { name: image }
    expect: { check: failure }
  - ciCheck: { name: test }
    twice: true
    expect: { status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    expect: { status: complete, neon: [production] }
