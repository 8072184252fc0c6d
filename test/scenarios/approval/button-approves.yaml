name: A check button approves the displayed plan as the user who clicked
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect:
      {
        status: awaiting,
        check: { conclusion: action_required, says: "press Approve or Reject on the check" },
        writes: 0,
      }
  - press: approve
    as: robin
    expect:
      status: complete
      neon: [live]
      check: success
      report: { decisions: [{ verdict: approve, person: robin, standing: verified }] }
