name: A stacked pull request branches from the database of the pull request below it
plan: [{ id: db, adapter: neon, op: branch, name: "${ctx.git.branch}", parent: "${ctx.git.base_branch}" }]
steps:
  - open: lower
    expect: { status: complete, lines: { db: { changes: '"value":"main"' } } }
  - open: { branch: upper, base: lower }
    expect: { status: complete, warnings: [], lines: { db: { changes: '"value":"lower"' } } }
  - close: true
    expect: { status: complete, neon: [lower] }
