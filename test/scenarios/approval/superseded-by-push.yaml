name: A newer push supersedes an approval request
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
    expect: { status: awaiting }
  - main: { author: mona, message: Rename the branch }
    plan:
      - { id: db, adapter: neon, op: branch, name: live-2 }
    expect:
      runs: [superseded, awaiting]
      writes: 0
      summaries: { lockkeeper / production: [[Superseded by run, of “Rename the branch”], [Approval required]] }
