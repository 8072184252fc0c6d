name: A button from before a replan decides nothing, and the check explains why
rules: [I7, I12]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - main: true
  - press: approve
    as: robin
    expect: { status: complete }
  - main: true
    plan:
      - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
      - { id: two, adapter: clerk, op: redirect_allow, url: https://two.acme.example/ }
    expect: { status: awaiting }
  - edit: [{ clerk.delete: { url: https://one.acme.example/ } }]
  - press: approve
    as: robin
    expect: { status: awaiting, stops: [{ cause: drift, differs: true }], writes: 0 }
  - press: { verb: approve, first: true }
    as: alex
    expect:
      writes: 0
      clerk: []
      check:
        conclusion: action_required
        says: ["alex’s `approve", QUESTION_UNKNOWN, "became stale and was planned again as"]
  - press: approve
    as: robin
    expect: { status: complete, check: success, clerk: [https://one.acme.example/, https://two.acme.example/] }
