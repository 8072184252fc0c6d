name: reset_on leaves the default branch, a protected one and an adopted one as they are
rules: [I5]
world: [{ neon.create: { name: staging } }, { neon.rotate: { branch: staging } }]
plan:
  - { id: main, adapter: neon, op: branch, name: main, reset_on: "${ctx.git.sha}" }
  - { id: staging, adapter: neon, op: branch, name: staging, reset_on: "${ctx.git.sha}" }
  - { id: db, adapter: neon, op: branch, name: feat, reset_on: "${ctx.git.sha}" }
steps:
  - open: feat
  - edit: [{ neon.protect: { branch: feat } }]
  - push: true
    expect:
      status: complete
      writes: []
      comment: [because it is the root branch, because Lockkeeper did not create it, because it is protected]
