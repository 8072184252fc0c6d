name: Previews, a plan that a pull request does not concern gets no merge preview either
rules: [P13]
policy:
  version: 1
  plans: [{ name: main, path: release.plan.yaml, paths: [web] }]
  environments:
    production: { read_credentials: { NEON_API_KEY: NEON_READ_KEY } }
secrets: { NEON_READ_KEY: "napi_read_only_key_of_production_0001" }
plan:
  - { id: db, adapter: neon, op: branch, name: "${ctx.env}" }
steps:
  - { main: true, expect: { runs: [awaiting] } }
  - open: feat
    files: { README.md: new }
    expect:
      runs: [skipped]
      requests: 0
      checks: { lockkeeper / preview: [neutral], lockkeeper / production after merge: [neutral] }
  - { push: true, files: { web/a.ts: a }, expect: { runs: [complete, complete], kind: plan } }
