name: A skipped check is decided when its commit's CI has finished, and the names found explain a missing one
rules: [P18]
secrets: { LEAKED: canary-in-a-check-title-0002 }
policy:
  version: 1
  events: { pull_request: [], push: [staging] }
  environments:
    staging:
      wait_for: [{ name: "e2e (chrome)", allow_skipped: true }]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}", environments: [staging] }
steps:
  - main: true
  - ciCheck: { name: "`<img src=x> @acme/all", title: canary-in-a-check-title-0002 }
  - schedule: 15
  - command: status
    expect: { says: ["has not started", "Checks found"] }
  - ciSuite: { workflowRun: 2, status: in_progress }
  - ciCheck: { workflowRun: 2, name: build, state: in_progress }
  - ciCheck: { name: e2e, state: skipped }
  - ciSuite: { status: completed }
    expect: { status: preparing, writes: 0 }
  - command: status
    expect: { says: ["has no final result while CI is running `build`"] }
  - ciCheck: { workflowRun: 2, name: build }
  - schedule: 15
    expect: { status: preparing, writes: 0 }
  - ciSuite: { workflowRun: 2, status: completed }
    twice: true
    expect: { status: complete, neon: [staging] }
