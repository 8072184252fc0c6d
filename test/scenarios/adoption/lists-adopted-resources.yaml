name: Adopted resources are listed and counted, even for a waiting line
plan:
  - { id: db, adapter: neon, op: branch, name: rel }
  - { id: env, adapter: vercel, op: env, values: { MODE: ours, OTHER: { from: db.host } } }
steps:
  - edit: [{ vercel.add: { key: MODE, target: production, value: theirs } }]
  - main: true
    expect:
      status: awaiting
      lines: { env: { status: pending, changes: ['"adopts":true'], notes: { adopts: "~MODE" } } }
      check:
        title: ["1 to adopt, 2 to create"]
        says: ["waiting for db.host, adopt `Vercel variable MODE (production)`"]
      writes: 0
  - command: plan --env production --branch main
    expect:
      { exit: 0, lines: { env: pending }, says: [adopt Vercel variable MODE, "1 to adopt, 2 to create"], writes: 0 }
