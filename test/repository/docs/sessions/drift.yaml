name: What was edited and deleted outside, as a list of records
rules: [R3.1, R3.8]
policy: { version: 1, events: { push: [preview] } }
plan:
  - { id: web, adapter: vercel, op: env, branch: feat, values: { MODE: classic, REGION: fra1 } }
  - { id: callback, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/sign-in }
steps:
  - main: true
  - edit: [{ vercel.set: { key: MODE, branch: feat, value: debug } }, { clerk.delete: { url: https://feat.acme.example/sign-in } }]
  - command: drift --env preview --stack lockkeeper --text
    expect: { exit: 0 }
