name: A colleague's merge does not let an author release their rejected change alone, and the request shows the rejection
rules: [I7]
policy:
  version: 1
  environments:
    production:
      approvers:
        - { github: kim, slack: U00000KIM }
        - { github: robin, slack: U0000ROBIN }
        - { github: alex, slack: U0000ALEX }
      slack: { channel: C0RELEASES }
plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: one } }]
steps:
  - main: true
  - { click: Approve, as: robin, expect: { status: complete } }
  - { open: risky, plan: [{ id: vars, adapter: vercel, op: env, values: { MODE: risky } }] }
  - merge: true
  - { click: Reject, as: robin, expect: { status: rejected } }
  - main: { author: alex, message: Fix a typo }
    as: alex
    files: { README.md: by alex }
    expect:
      status: awaiting
      card:
        - With 1 earlier commit
        - robin rejected the release of
        - "“Fix a typo” (alex,"
        - (kim; plan change)
      check:
        says:
          [
            2 commits since the last release,
            "by alex, kim",
            "Rejected before:",
            robin rejected the release of,
            (kim; plan change),
          ]
  - click: Approve
    as: kim
    expect: { writes: 0, vercel: { MODE@production: one }, card: "Approved: 1 of 2 (kim)" }
  - click: Approve
    as: alex
    expect: { status: complete, vercel: { MODE@production: risky } }
