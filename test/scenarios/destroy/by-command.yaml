name: The destroy command removes an open pull request's resources
plan:
  - { id: env, adapter: vercel, op: env, branch: feat, values: { K: { secret: env://STRIPE_KEY } } }
steps:
  - open: feat
  - command: destroy
    expect: { exit: 0, kind: destroy, status: complete, vercel: {} }
