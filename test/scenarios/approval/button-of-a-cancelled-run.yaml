name: A cancelled run's button does not decide a new request for the same plan
rules: [I7]
plan:
  - { id: one, adapter: clerk, op: redirect_allow, url: https://one.acme.example/ }
steps:
  - main: true
    expect: { status: awaiting }
  - command: cancel $run
    expect: { status: cancelled, writes: 0 }
  - rerun: check
    as: kim
    expect: { status: awaiting }
  - press: { verb: approve, first: true }
    as: robin
    expect:
      writes: 0
      check: { conclusion: action_required, says: ["robin’s `approve", QUESTION_UNKNOWN, "has a new request"] }
  - press: { verb: approve, first: true, of: 1 }
    as: robin
    expect: { writes: 0, checks: { lockkeeper / production: [cancelled, action_required] } }
  - press: approve
    as: robin
    expect: { status: complete, check: success, clerk: [https://one.acme.example/] }
