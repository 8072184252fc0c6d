name: A resource in use passes to a remaining user, and the last one deletes it
rules: [I13, I8]
plan:
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - open: one
    expect: { status: complete, managed: 1 }
  - open: two
    expect:
      status: complete
      managed: 0
      writes: 0
      lines: { reports: { status: unchanged, notes: { uses: "~owned by pr-1 (preview)" } } }
  - open: three
  - close: true
    on: one
    expect: { status: complete, writes: 0, neon: [reports], kept: ["~still used by pr-2 (preview), pr-3 (preview)"] }
  - close: true
    on: three
    expect: { status: complete, writes: 0, neon: [reports], kept: ["~owned by pr-2 (preview)"] }
  - close: true
    on: two
    expect: { status: complete, neon: [], kept: [] }
