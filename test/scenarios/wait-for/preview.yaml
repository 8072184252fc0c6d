name: A preview starts once a check run and a pinned commit status have succeeded
rules: [P18]
secrets: { LEAKED: canary-in-a-check-title-0001 }
settings: { github: { pageSize: 1 } }
policy:
  version: 1
  environments:
    preview:
      wait_for: [test, { name: image, app: buildkite }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - open: feat
    expect:
      status: preparing
      requests: 0
      check: { title: "Waiting for checks: test, image", says: "`test` has not started" }
  - ciCheck: { name: lint, state: failure }
    expect: { http: 204, runs: [] }
  - ciCheck: { name: Test, title: canary-in-a-check-title-0001 }
    expect: { http: 202, writes: 0, check: { title: "Waiting for checks: image" } }
  - ciStatus: { name: image, creator: buildkite, title: canary-in-a-check-title-0001 }
    expect: { writes: 0, check: { says: reported only by someone else } }
  - ciStatus: { name: image, creator: "buildkite[bot]" }
    twice: true
    expect: { runs: [complete], neon: [preview], check: success, runLog: checks passed }
