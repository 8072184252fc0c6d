name: An input that the provider never returns is written when it changes, or else causes a warning
rules: [I1, I3]
policy:
  version: 1
  environments:
    preview: { http_hosts: [api.machines.dev] }
secrets: { FLY_API_TOKEN: FlyV1 fm2_canary5d1e9c07ab, SESSION: canary-session-first-5d1e }
plan:
  - &app { id: app, recipe: fly_machines.app, app_name: shop, org_slug: meadow }
  - &secret
    id: session
    recipe: fly.secret
    app: { from: app.name }
    name: SESSION_SECRET
    value: { secret: env://SESSION }
steps:
  - open: feat
    expect: { status: complete, writes: 2 }
  - secrets: { SESSION: canary-session-second-9c07 }
  - push: true
    chaos: [{ provider: rest, on: POST /**/SESSION_SECRET, drop: true, times: 1 }]
  - secrets: { SESSION: canary-session-first-5d1e }
  - push: true
    expect: { status: complete, lines: { session: applied }, writes: 1 }
  - secrets: { SESSION: canary-session-third-ab12 }
  - push: true
    expect: { status: complete, lines: { session: applied }, writes: 1, drift: [] }
  - push: true
    plan: [{ <<: *app, org_slug: forest }, *secret]
    expect: { status: complete, writes: 0, warnings: [{ code: PARAM_IGNORED, says: ["`org_slug`", only a create] }] }
  - push: true
    plan: [*app, *secret]
    expect: { status: complete, writes: 0, warnings: [] }
