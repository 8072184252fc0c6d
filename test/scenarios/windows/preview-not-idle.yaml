# The clock starts on Monday at 08:00 UTC.
name: A preview that waits for the window does not idle, even if the opening is postponed
rules: [P13]
policy:
  version: 1
  environments:
    preview: { previews: { idle: 2h }, windows: [{ allow: "Mon 12:00-23:00", zone: UTC }] }
plan: [{ id: db, adapter: neon, op: branch, name: feat, environments: [preview] }]
steps:
  - open: feat
    expect: { status: awaiting, comment: does not expire meanwhile }
  - schedule: 130
    expect: { runs: [awaiting], comment: "!removed after" }
  - policy:
      version: 1
      environments:
        preview: { previews: { idle: 2h }, windows: [{ allow: "Mon 16:00-23:00", zone: UTC }] }
  - schedule: 60
  - schedule: 180
    expect: { runs: [awaiting], comment: "!/lockkeeper retry" }
  - schedule: 115
    on: feat
    expect: { status: complete, neon: [feat], comment: "!14:00 UTC" }
  - schedule: 100
    expect: { neon: [feat], comment: 18:00 UTC }
  - schedule: 20
    expect: { neon: [], comment: [had been idle since, 16:00 UTC] }
