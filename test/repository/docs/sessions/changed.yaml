name: An edit outside is refused with three ways on; one is accepted, another put back
rules: [R0.4, R0.8, R0.9]
plan: [{ id: variables, adapter: vercel, op: env, branch: feat, values: { CHECKOUT_MODE: classic } }]
steps:
  - open: feat
  - edit: [{ vercel.set: { key: CHECKOUT_MODE, branch: feat, value: debug } }]
  - command: apply --pr 1 --stack lockkeeper
    expect: { exit: 1, code: DRIFT_CHANGED }
  - command: accept variables --until 7d --reason "the vendor measures" --pr 1 --stack lockkeeper
    expect: { exit: 0, vercel: { CHECKOUT_MODE@preview/feat: debug } }
  - command: reconcile variables --pr 1 --stack lockkeeper
    expect: { exit: 0, vercel: { CHECKOUT_MODE@preview/feat: classic } }
