name: After a lost create response, the resource is found and rolled back without resending
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
steps:
  - open: feat
    chaos: [{ provider: neon, on: POST /projects/*/branches, drop: true }]
    expect:
      {
        status: failed,
        lines: { db: { code: PROVIDER_TRANSIENT } },
        writes: ["POST /projects/*/branches", "DELETE /projects/*/branches/*"],
        neon: [],
        managed: 0,
      }
