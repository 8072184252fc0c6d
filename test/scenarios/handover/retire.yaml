name: An administrator destroys a deleted repository's resources, after a listing and only while it is gone
rules: [I7, I6]
plan:
  - { id: db, adapter: neon, op: branch }
  - { id: reports, adapter: neon, op: branch, name: reports }
steps:
  - main: true
  - command: approve $digest
    as: robin
  - open: feat
  - command: freeze production --until 7d --reason audit
    as: robin
  - command: retire acme/storefront --yes
    as: admin
    expect: { code: USAGE, says: GitHub still has repository, writes: 0 }
  - command: retire acme/storefront --yes
    as: admin
    chaos: [{ provider: github, on: GET /repos/*/*, fail: { status: 401 }, times: 100 }]
    expect: { code: PROVIDER_AUTH, writes: 0 }
  - command: retire acme/shop
    as: admin
    expect: { code: NOT_FOUND }
  - command: retire acme/storefront --env preview --yes
    as: admin
    expect: { code: USAGE, says: covers every plan }
  - night: true
    chaos: &deleted [{ provider: github, on: GET /repos/*/*, fail: { status: 404 }, times: 1000 }]
    expect: { log: lockkeeper aws retire, writes: 0 }
  - command: retire Acme/Storefront
    as: admin
    chaos: *deleted
    expect: { exit: 0, writes: 0, says: ["production, scope main", "preview, scope pr-1", 4 resources left, --yes] }
  - command: retire acme/storefront --yes
    as: admin
    chaos: *deleted
    twice: true
    expect: { exit: 0, runs: [complete, complete], kind: destroy, neon: [], says: 0 resources left }
  - command: retry $run
    as: kim
    expect: { code: USAGE, says: GitHub still has repository }
