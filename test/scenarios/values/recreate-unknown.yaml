name: A line that is not in the plan cannot be recreated
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { APP_MODE: preview } }
steps:
  - open: feat
    expect: { status: complete }
  - command: apply --recreate evn
    expect: { exit: 2, code: USAGE, says: "There is no line", writes: 0 }
