name: What was edited outside is removed with its pull request, and named
rules: [R1.68]
plan: [{ id: variables, adapter: vercel, op: env, branch: feat, values: { CHECKOUT_MODE: classic } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: CHECKOUT_MODE, branch: feat, value: debug } }]
  - command: destroy --pr 1 --stack lockkeeper
    expect: { exit: 0, vercel: {} }
