name: A promotion does not go ahead when its own project's variables fail
rules: [P8]
settings: { vercel: { outcome: READY } }
world: [{ vercel.addProject: { name: admin, autoAssignCustomDomains: false } }]
plan:
  - { id: release, adapter: vercel, op: promote, provider: { project: admin } }
  - { id: admin, adapter: vercel, op: env, provider: { project: admin }, values: { MODE: a } }
steps:
  - main: true
  - command: approve $digest
    as: robin
    chaos: [{ provider: vercel, on: POST /*/projects/prj_admin/env, fail: { status: 400 } }]
    expect: { status: failed, lines: { admin: failed, release: skipped } }
