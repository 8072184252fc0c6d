name: A resource keeps its default name when a pull request takes over its branch
rules: [I13, P4]
plan: [{ id: db, adapter: neon, op: branch }]
steps:
  - open: feat
    unheard: true
  - command: apply --branch feat --sha $commit1
    expect: { status: complete, scope: branch-feat, neon: [lockkeeper/preview/branch-feat] }
  - command: plan
    expect: { scope: pr-1, lines: { db: unchanged } }
  - push: true
    expect: { status: complete, scope: pr-1, writes: 0, drift: [], managed: 1 }
  - push: true
    plan: [{ id: database, adapter: neon, op: branch }]
    expect: { status: complete, writes: 0, drift: [], neon: [lockkeeper/preview/branch-feat] }
  - close: true
    expect: { status: complete, neon: [] }
