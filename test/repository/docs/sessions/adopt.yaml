name: What was there before is taken over once a person says so, and given back by a destroy
rules: [R1.69, R1.77]
plan: [{ id: variables, adapter: vercel, op: env, branch: feat, values: { CHECKOUT_MODE: classic } }]
steps:
  - edit: [{ vercel.add: { key: CHECKOUT_MODE, branch: feat, value: theirs, type: plain } }]
  - open: feat
  - command: apply --pr 1 --stack lockkeeper
    expect: { exit: 1, code: ADOPT_REQUIRED }
  - command: adopt variables --pr 1 --stack lockkeeper
    expect: { exit: 0, vercel: { CHECKOUT_MODE@preview/feat: classic } }
  - command: destroy --pr 1 --stack lockkeeper
    expect: { exit: 0, vercel: { CHECKOUT_MODE@preview/feat: theirs } }
