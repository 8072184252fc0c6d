name: Two projects in one plan get their own variables, redeploys, drift and removal
rules: [P8]
settings: { vercel: { outcome: READY } }
world: [{ vercel.addProject: { name: admin } }]
plan:
  - { id: web, adapter: vercel, op: env, values: { MODE: shop } }
  - { id: admin, adapter: vercel, op: env, provider: { project: admin }, values: { MODE: staff } }
steps:
  - open: feat
    expect:
      status: complete
      comment: "vercel.env (project: admin)"
      vercel: { MODE@preview/feat: shop, admin:MODE@preview/feat: staff }
      writes: [POST /**/env, POST /**/env, POST /**/deployments, POST /**/deployments]
  - push: true
    plan:
      - { id: web, adapter: vercel, op: env, values: { MODE: shop } }
      - { id: staff, adapter: vercel, op: env, provider: { project: admin }, values: { MODE: audit } }
    expect:
      lines: { web: unchanged, staff: applied }
      drift: []
      writes: ["* /*/projects/prj_admin/env**", POST /**/deployments]
  - edit: [{ vercel.set: { project: admin, key: MODE, value: edited } }]
  - command: plan
    expect: { drift: [{ kind: changed, line: staff }] }
  - edit: [{ vercel.set: { project: admin, key: MODE, value: audit } }]
  - push: true
    plan: none
  - close: true
    expect: { vercel: { MODE@preview/feat: null, admin:MODE@preview/feat: null } }
