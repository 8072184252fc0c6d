name: Previews, pull requests over the limit wait in order of arrival
rules: [P13]
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.scope}" }
policy: { version: 1 }
steps:
  - open: one
  - policy:
      version: 1
      environments:
        preview: { previews: { max: 1 } }
        production: { approvers: [{ github: kim, aws: "arn:aws:iam::111122223333:user/kim" }] }
  - open: two
    expect:
      {
        runs: [skipped],
        neon: [pr-1],
        comment: "starts by itself",
        check: { conclusion: neutral, title: Waiting for a free place },
      }
  - open: three
  - open: four
  - open: five
  - { push: true, on: two, expect: { runs: [skipped] } }
  - command: show --pr 4
    expect: { says: "Preview: queued, number 3 in line" }
  - command: apply --pr 4
    on: four
    expect: { exit: 0, status: skipped, says: "starts by itself" }
  - { push: true, on: one, expect: { runs: [complete], neon: [pr-1] } }
  - { close: true, on: three, expect: { neon: [pr-1], comment: "No preview: pull request closed" } }
  - { close: true, on: one, expect: { neon: [pr-2], check: success } }
  - { reopen: true, on: one, expect: { runs: [skipped] } }
  # A preview that cannot start does not hold up the others.
  - { push: true, on: four, plan: "version: 1\nchanges: nonsense", expect: { runs: [failed] } }
  - { close: true, on: two, expect: { runs: [complete, failed, complete], neon: [pr-5] } }
  - policy: { version: 1, environments: { preview: { previews: { max: 2 } } } }
  - schedule: 15
    expect: { neon: [pr-1, pr-5] }
