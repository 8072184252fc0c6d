name: A retirement deletes nothing if the repository is back when its run starts
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - command: retire acme/storefront --yes
    chaos: [{ provider: github, on: GET /repos/*/*, fail: { status: 404 }, times: 1 }]
    expect: { code: USAGE, says: GitHub still has repository, status: failed, writes: 0, neon: [live] }
