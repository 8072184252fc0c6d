name: A production destroy requests approval, and a rejection keeps everything managed
rules: [I7]
plan:
  - { id: db, adapter: neon, op: branch, name: live }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://live.acme.example/, depends_on: [db] }
steps:
  - main: true
  - command: approve $digest
    as: robin
    expect: { status: complete }
  - command: destroy --env production --branch main
    expect:
      exit: 2
      code: ENV_NOT_APPROVED
      kind: destroy
      status: awaiting
      lines: { db: { status: delete, changes: "branch:live" }, cb: { status: delete } }
      writes: 0
      managed: 2
      says: ["Destroy waiting for approval: 2 to delete", "Approval required to destroy", "lockkeeper approve"]
      check: { conclusion: action_required, title: "Destroy waiting for approval: 2 to delete" }
  - command: runs
    expect: { exit: 0, says: ["destroy", "awaiting"] }
  - command: reject $digest
    as: robin
    expect:
      exit: 0
      kind: destroy
      status: rejected
      writes: 0
      neon: [live]
      clerk: [https://live.acme.example/]
      managed: 2
  - command: destroy --env production --branch main
    expect: { exit: 2, code: ENV_NOT_APPROVED, status: awaiting, writes: 0 }
  - command: approve $digest
    as: robin
    expect:
      exit: 0
      kind: destroy
      status: complete
      lines: { db: destroyed, cb: destroyed }
      writes: ["DELETE /redirect_urls/*", "DELETE /projects/*/branches/*"]
      neon: []
      clerk: []
      managed: 0
