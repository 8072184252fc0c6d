name: Each project is promoted after its own variables, and only then
rules: [P7, P8]
settings: { vercel: { outcome: READY } }
world:
  - vercel.project: { autoAssignCustomDomains: false }
  - vercel.addProject: { name: admin, autoAssignCustomDomains: false }
plan:
  version: 1
  changes:
    - &web { id: web, adapter: vercel, op: env, provider: { project: storefront }, values: { MODE: a } }
    - &admin
      id: admin
      adapter: vercel
      op: env
      provider: { project: admin, team: team_7GhJk2LmNp4QrSt6UvWx8YzA }
      values: { MODE: a }
    - &release { id: release-web, adapter: vercel, op: promote, provider: { project: storefront } }
    - id: release-admin
      adapter: vercel
      op: promote
      provider: { team: team_7GhJk2LmNp4QrSt6UvWx8YzA, project: admin }
steps:
  - main: true
    expect: { status: awaiting, writes: 0, warnings: [] }
  - command: approve $digest
    as: robin
    expect:
      status: complete
      lines: { release-web: applied, release-admin: applied }
      live: { code: tip, hasValues: true }
  - main: true
    plan: { version: 1, changes: [*web, *release, *admin] }
    expect:
      { status: awaiting, warnings: [{ code: NOT_PROMOTED, says: project admin, hint: the `provider` of line admin }] }
  - main: true
    plan:
      version: 1
      changes: [*admin, { id: release-admin, adapter: vercel, op: promote, provider: { project: prj_admin } }]
    expect: { writes: 0, lines: { release-admin: { code: PLAN_INVALID, says: name the same project } } }
