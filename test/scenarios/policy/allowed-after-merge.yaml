name: A denial that the pull request's own policy lifts advises to merge that policy
plan:
  - { id: migrate, adapter: command, op: run, run: ./migrate }
steps:
  - open: feat
    expect: { status: failed, problem: { code: POLICY_DENIED, says: environments.preview.commands } }
  - push: true
    files: { lockkeeper.yaml: "{ version: 1, environments: { preview: { commands: {} } } }" }
    expect:
      status: failed
      ran: []
      problem: { code: POLICY_DENIED, says: [policy on main does not allow it, "!environments.preview.commands"] }
      comment: [already allows this, Merge it into main]
