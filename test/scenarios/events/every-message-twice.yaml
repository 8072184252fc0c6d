name: Duplicate messages in reverse order create each resource once
rules: [I10]
plan:
  - { id: db, adapter: neon, op: branch, name: feat }
  - { id: env, adapter: vercel, op: env, branch: feat, values: { URL: { from: db.connection_string } } }
  - { id: cb, adapter: clerk, op: redirect_allow, url: https://feat.acme.example/, depends_on: [env] }
steps:
  - open: feat
    twice: true
    expect:
      status: complete
      writes:
        - "POST /projects/*/branches"
        - POST /**/reset_password
        - "POST /**/env"
        - "POST /redirect_urls"
        - "POST /**/deployments"
  - close: true
    twice: true
    expect: { kind: destroy, status: complete, neon: [], clerk: [], vercel: {} }
