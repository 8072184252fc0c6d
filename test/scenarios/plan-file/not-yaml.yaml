name: Invalid YAML is refused with its position
plan: "version: 1\nchanges:\n  - id: [\n"
steps:
  - open: feat
    expect: { status: failed, problem: PLAN_PARSE, requests: 0, comment: release.plan.yaml, check: failure }
