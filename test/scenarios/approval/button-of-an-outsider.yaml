name: A non-approver's click approves nothing, and the check explains why
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    as: kim
  - press: approve
    as: kim
    expect:
      writes: 0
      check: { conclusion: action_required, says: ["kim’s `", NOT_AN_APPROVER, "wrote the commit or started the run"] }
  - press: approve
    as: mallory
    expect: { writes: 0, check: { conclusion: action_required, says: ["mallory’s `", NOT_AN_APPROVER, "no access"] } }
  - press: approve
    as: release[bot]
    expect: { writes: 0, check: { conclusion: action_required, says: [APPROVER_NOT_A_PERSON] } }
  - press: reject
    as: robin
    expect: { status: rejected, check: failure, writes: 0 }
