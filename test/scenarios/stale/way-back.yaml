name: An apply of yesterday’s commit changes nothing, and names a way back that needs no force push
rules: [P6]
plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: good } }]
steps:
  - main: true
  - command: approve $digest
    as: robin
  - main: true
    plan: [{ id: env, adapter: vercel, op: env, target: production, values: { MODE: bad } }]
  - command: approve $digest
    as: robin
  - command: apply --env production --branch main --sha $commit1
    expect:
      exit: 0
      status: stale
      says: [lockkeeper rollback --to 75f7d82 --env production --plan main, "!No action needed", "!as the tip"]
      vercel: { MODE@production: bad }
